package main

import (
	"context"
	_ "embed"
	"io"
	"log/slog"
	"os"
	"strings"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/cluster/member/consul"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

//go:embed cluster.yaml
var specification []byte

type account struct {
	genserver.Defaults
	balance int64
}

func (a *account) Init(ctx *genserver.Context) error { return entity.From(ctx).Keep(&a.balance) }

func (a *account) HandleCall(_ *genserver.Context, _ genserver.From, deposit any) genserver.Return {
	a.balance += deposit.(*wrapperspb.Int64Value).GetValue()
	return genserver.Reply(wrapperspb.Int64(a.balance))
}

// options say how one process finds its cluster.
type options struct {
	cluster, name, bind string
	openType            string
	consul, join        string // one of the two
	found               bool
}

// start runs a member of an open type in this process.
func start(how options, log io.Writer) (*node.Node, error) {
	what, err := spec.Parse(specification)
	if err != nil {
		return nil, err
	}
	what.Cluster = how.cluster
	props := genserver.Props(func() genserver.Server { return &account{} })
	cfg := node.Config{
		Spec: what, Type: how.openType, Name: how.name, Bind: how.bind, Bootstrap: how.found, InMemory: true,
		Apps: app.Registry{"account": entity.App(props, entity.Config{})}, Logger: slog.New(slog.NewTextHandler(log, nil)),
	}
	if how.join != "" {
		cfg.Join = strings.Split(how.join, ",")
	}
	if how.consul != "" {
		cfg.Discovery = consul.Discovery(how.consul, consul.WithCluster(how.cluster), consul.WithLogger(cfg.Logger))
	}
	return node.Start(cfg)
}

// work is a server or a worker, which stops in order at a signal.
func work(ctx context.Context, how options) error {
	n, err := start(how, os.Stderr)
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
