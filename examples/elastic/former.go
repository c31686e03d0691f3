package main

import (
	"context"
	"flag"
	"log/slog"
	"os"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/member/consul"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// withoutServers is the cluster of release 0.4, whose workers vote.
const withoutServers = `
cluster: bank
member_types: {worker: {open: true, max: 50}, teller: {open: true}}
applications: {account: {}}
groups: [{name: accounts, types: [worker], copies: 32, run: [account]}]
`

// A formerWorker has the flags with which release 0.4 ran one worker.
type formerWorker struct {
	name, bind, join string
	founds           bool
}

func (w *formerWorker) defineFlags() {
	flag.StringVar(&w.name, "worker", "", `be one worker of this name, in a cluster without servers; prefer "elastic member"`)
	flag.StringVar(&w.bind, "bind", "127.0.0.1:0", "with -worker: where it listens")
	flag.StringVar(&w.join, "join", "", "with -worker: addresses of members, with commas")
	flag.BoolVar(&w.founds, "found", false, "with -worker: found the cluster")
}

// run runs the worker, and stops it in order when ctx ends.
func (w *formerWorker) run(ctx context.Context, how options) error {
	what, err := spec.Parse([]byte(withoutServers))
	if err != nil {
		return err
	}
	what.Cluster = how.cluster
	cfg := node.Config{
		Spec: what, Type: "worker", Name: w.name, Bind: w.bind, Bootstrap: w.founds, InMemory: true,
		Apps: app.Registry{"account": accounts.App()}, Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)),
	}
	if w.join != "" {
		cfg.Join = strings.Split(w.join, ",")
	}
	if how.consul != "" {
		cfg.Discovery = consul.Discovery(how.consul, consul.WithCluster(how.cluster), consul.WithLogger(cfg.Logger))
	}
	n, err := node.Start(cfg)
	if err != nil {
		return err
	}
	select {
	case <-n.Done():
		return n.Err()
	case <-ctx.Done():
		return n.Stop(context.Background())
	}
}
