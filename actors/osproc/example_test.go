//go:build linux

package osproc_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"time"

	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
)

// A shell script is the application "till". It learns its role from its environment.
func Example() {
	dir, err := os.MkdirTemp("", "till")
	if err != nil {
		log.Fatal(err)
	}
	till := osproc.App(osproc.Config{
		Command: []string{"sh", "-c", `printf "$GENDAC_MEMBER is $GENDAC_ROLE" > said; exec sleep 600`}, Dir: dir,
		Ready: &osproc.Check{Command: []string{"test", "-s", "said"}},
	})
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	demo := program.Program{Cluster: "demo", Groups: []program.Group{program.Singleton("till", till)}}

	// A main function calls demo.Main() instead, and Program.Run gets n.
	cfg, err := demo.Config(ctx)
	if err != nil {
		log.Fatal(err)
	}
	cfg.Name, cfg.Type = "solo", "server"
	cfg.Bind = "127.0.0.1:0"
	cfg.InMemory, cfg.Bootstrap = true, true
	n, err := node.Start(cfg)
	if err != nil {
		log.Fatal(err)
	}
	if err := n.Control().AwaitActive(ctx, model.Unit{Group: "till"}); err != nil {
		log.Fatal(err)
	}
	said, err := os.ReadFile(filepath.Join(dir, "said"))
	fmt.Printf("%q %v\n", said, errors.Join(err, os.RemoveAll(dir)))
	if err := n.Stop(ctx, node.Force()); err != nil {
		log.Fatal(err)
	}
	// Output:
	// "solo is active" <nil>
}
