package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/member/consul"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	serverType = "server"
	workerType = "worker"
	frontType  = "front"
	group      = "counters"
)

// options describe one member, and its cluster.
type options struct {
	Cluster, Hosts   string // Hosts is the type that runs the group
	Copies           int
	Entities         bool // otherwise the units do nothing
	Type, Name, Bind string
	Unguarded        bool
	Consul           string
	Join             []string
	system           *actor.ActorSystem // nil: a new one
}

// joined is what a child says when it is ready.
type joined struct {
	Took time.Duration
	Heap uint64
}

type idler struct{ app.Defaults }

func (idler) Start(*app.Context, app.Start) error { return nil }

type counter struct {
	genserver.Defaults
	sum int64
}

func (c *counter) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(&c.sum) }

func (c *counter) HandleCall(_ *genserver.Context, _ genserver.From, add any) genserver.Return {
	c.sum += add.(*wrapperspb.Int64Value).GetValue()
	return genserver.Reply(wrapperspb.Int64(c.sum))
}

func start(o options, log io.Writer) (*node.Node, error) {
	what, err := spec.Parse(fmt.Appendf(nil, `{cluster: %s, applications: {counter: {}}, groups: [{name: %s, types: [%s], copies: %d, run: [counter]}],
		member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true}, front: {open: true, thin: true}}}`,
		o.Cluster, group, o.Hosts, o.Copies))
	if err != nil {
		return nil, err
	}
	apps := app.Registry{"counter": func() app.App { return idler{} }}
	if o.Entities {
		apps["counter"] = entity.OfProps("", genserver.Props(func() genserver.Server { return &counter{} }), entity.Config{}).App()
	}
	cfg := node.Config{
		Spec: what, Type: o.Type, Name: o.Name, Bind: o.Bind, InMemory: true, Apps: apps, Logger: slog.New(slog.NewTextHandler(log, nil)),
		Unguarded: o.Unguarded, System: o.system,
	}
	if o.Consul != "" {
		cfg.Discovery = consul.Discovery(o.Consul, consul.WithCluster(o.Cluster), consul.WithLogger(cfg.Logger))
	} else {
		cfg.Join, cfg.Bootstrap = o.Join, len(o.Join) == 0
	}
	return node.Start(cfg)
}

// serve is a child, which runs until its parent ends.
func serve() error {
	var o options
	if err := json.Unmarshal([]byte(*asMember), &o); err != nil {
		return err
	}
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		os.Exit(1)
	}()
	began := time.Now()
	n, err := start(o, os.Stderr)
	if err != nil {
		return err
	}
	for n.Ready(context.Background()) != nil && n.Err() == nil {
		time.Sleep(5 * time.Millisecond)
	}
	took, memory := time.Since(began), runtime.MemStats{}
	runtime.GC()
	runtime.ReadMemStats(&memory)
	if n.Err() == nil {
		_ = json.NewEncoder(os.Stdout).Encode(joined{took, memory.HeapAlloc}) // mostly nobody reads it
	}
	<-n.Done()
	return n.Err()
}
