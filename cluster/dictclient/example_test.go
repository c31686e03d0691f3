package dictclient_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/gendac/gendac/cluster/dictclient"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/gdict"
)

// A client counts in the cluster's dictionary. It needs only an admin address, so it could as well be in another program.
func Example() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	demo := program.Program{Cluster: "demo"}

	// A main function calls demo.Main() instead, and its flag --admin gives the address.
	cfg, err := demo.Config(ctx)
	if err != nil {
		log.Fatal(err)
	}
	cfg.Name, cfg.Type = "solo", "server"
	cfg.Bind = "127.0.0.1:0"
	cfg.Admin = "127.0.0.1:0"
	cfg.InMemory, cfg.Bootstrap = true, true
	n, err := node.Start(cfg)
	if err != nil {
		log.Fatal(err)
	}
	client, err := dictclient.New(dictclient.Config{Members: []string{n.Admin()}})
	if err != nil {
		log.Fatal(err)
	}
	for range 2 {
		fmt.Println(client.UpdateCounter(ctx, "visits", 5))
	}
	client.Close()
	if err := n.Stop(ctx, node.Force()); err != nil {
		log.Fatal(err)
	}
	// Output:
	// 5 <nil>
	// 10 <nil>
}

// A program that is no member takes one apple from the stock, if there is one, and then follows the orders.
func ExampleClient_Watch() {
	shop, err := dictclient.New(dictclient.Config{Members: []string{"unix:/run/gendac/a1.sock", "unix:/run/gendac/b1.sock"}, Dict: "shop"})
	if err != nil {
		log.Fatal(err)
	}
	defer shop.Close()

	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	done, err := shop.Txn(ctx,
		gdict.If(gdict.CounterIn("stock/apple", 1, 1<<62)),
		gdict.Then(gdict.UpdateCounter("stock/apple", -1), gdict.Store("orders/7", []byte("apple"))))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("ordered:", done.Succeeded)

	orders := shop.Watch("orders/")
	defer orders.Close()
	for event := range orders.Events() {
		fmt.Println(event)
	}
	log.Print(orders.Err())
}
