// Postgres runs a PostgreSQL pair on this machine, and puts it through a switchover, a crash, an upgrade of gendac and a stale standby.
//
// The file cluster.yaml is all the configuration. The example only moves it to loopback and to a temporary directory. It needs Linux and
// the package postgresql:
//
//	go run ./examples/postgres
package main

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	err := tell(ctx, os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "postgres:", err)
		os.Exit(1)
	}
}
