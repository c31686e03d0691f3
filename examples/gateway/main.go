// Gateway shows what a client sees when an HTTP service fails over behind HAProxy and a virtual address (VIP).
//
//	client --> 10.77.0.7, HAProxy (on a1 or b1) --> shop (on a1 or b1)        w1 only votes
//
// Each machine is a network namespace that runs "gendac node". The files cluster.yaml and haproxy.cfg are all the configuration, and the shop
// below imports nothing of gendac. Run it as root on Linux, with the packages haproxy and iproute2:
//
//	go run ./examples/gateway
package main

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"
)

func main() {
	serve := flag.String("serve", "", "be the shop, at this HOST:PORT")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	var err error
	if *serve != "" {
		err = shop(ctx, *serve)
	} else {
		err = tell(ctx)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "gateway:", err)
		os.Exit(1)
	}
}

// shop answers with its member and its epoch. When ctx ends, it finishes the requests under way.
func shop(ctx context.Context, addr string) error {
	server := &http.Server{Addr: addr, ReadHeaderTimeout: time.Second, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(w, os.Getenv("GENDAC_MEMBER"), os.Getenv("GENDAC_EPOCH"))
	})}
	failed := make(chan error, 1)
	go func() { failed <- server.ListenAndServe() }()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		return server.Shutdown(context.WithoutCancel(ctx)) // the member's stop_timeout bounds it
	}
}
