package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// This file keeps the command line of releases 0.3 and 0.4 working. The program in main.go does not need it.
//
//	go run ./examples/accounts examples/accounts/cluster.yaml m1    # and m2, m3; then type "ann 50"
func init() {
	if len(os.Args) != 3 || strings.HasPrefix(os.Args[1], "-") {
		return
	}
	if err := runConsole(os.Args[1], os.Args[2]); err != nil {
		log.Fatal(err)
	}
	os.Exit(0)
}

// runConsole runs a named member in memory, and makes a deposit for each line of the standard input.
func runConsole(file, member string) error {
	what, err := spec.Load(file)
	if err != nil {
		return err
	}
	apps := app.Registry{"account": entity.Of("accounts", entity.OnCall(deposit)).App()}
	n, err := node.Start(node.Config{Name: member, Spec: what, InMemory: true, Apps: apps})
	if err != nil {
		return err
	}
	accounts := entity.In("accounts", n.Active)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		name, request := "", Deposit{}
		if _, err := fmt.Sscan(lines.Text(), &name, &request.Cents); err != nil {
			fmt.Println("type a name and an amount:", err)
		} else if balance, err := entity.AskOnce(context.Background(), accounts, name, rand.Text(), request); err != nil {
			fmt.Println(err)
		} else {
			fmt.Println(name, "has", balance)
		}
	}
	return n.Stop(context.Background(), node.Force())
}
