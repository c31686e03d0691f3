package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/remote"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/bench/rig/porttest"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/cluster/spec"
)

// patience bounds a start, a stop or one request.
const patience = time.Minute

// A side is the running tree, with a client on its own member and one on another.
type side struct {
	near, far client
	stop      func() error
}

type client struct {
	root   *actor.RootContext
	to     *actor.PID
	target *active.Target // nil on the bare side
}

func startBare(isPlain bool) (_ side, err error) {
	var options []remote.ConfigOption
	if !isPlain {
		if options, err = withTLS(); err != nil {
			return side{}, err
		}
	}
	var roots [2]*actor.RootContext
	var remotes [2]*remote.Remote
	for i := range roots {
		system := actor.NewActorSystem(actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }))
		roots[i], remotes[i] = system.Root, remote.NewRemote(system, remote.Configure("127.0.0.1", 0, options...))
		remotes[i].Start()
	}
	pid := roots[0].Spawn(treeProps)
	s := side{near: client{root: roots[0], to: pid}, far: client{root: roots[1], to: actor.NewPID(pid.GetAddress(), pid.GetId())}}
	s.stop = func() error {
		for _, r := range remotes {
			r.Shutdown(false)
		}
		return nil
	}
	return s, s.far.call()
}

const pairSpec = `
cluster: overhead
timing: {election: 5s, lease: 10s, start_after: 13s}
members: {a: {addr: "127.0.0.1:%d"}, b: {addr: "127.0.0.1:%d"}, w: {addr: "127.0.0.1:%d", witness: true}}
applications: {tree: {}}
groups: [{name: tree, members: [a, b], pair: {active: [tree]}}]
`

func startPair(isPlain bool) (s side, err error) {
	secret := ""
	if !isPlain {
		secret = rand.Text()
	}
	ports, err := porttest.Free(3)
	if err != nil {
		return s, err
	}
	what, err := spec.Parse(fmt.Appendf(nil, pairSpec, ports[0], ports[1], ports[2]))
	if err != nil {
		return s, err
	}
	apps := program.Program{Groups: []program.Group{program.Pair("tree", treeProps)}}.Registry()
	var members []*node.Node
	clients := map[string]client{}
	for _, name := range []string{"a", "b", "w"} {
		n, err := node.Start(node.Config{Name: name, Spec: what, Apps: apps, InMemory: true, Secret: secret})
		if err != nil {
			return s, err
		}
		target, err := n.Active("tree")
		if err != nil {
			return s, err
		}
		members, clients[name] = append(members, n), client{target.System().Root, target.Router(), target}
	}
	s.far, s.stop = clients["w"], func() error { return stopAll(members) }
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if _, err := active.Call[any](ctx, s.far.target, question); err != nil {
		return s, err
	}
	for now := range s.far.target.Follow(ctx) {
		s.near = clients[now.Member]
		break
	}
	return s, s.far.request()
}

func stopAll(members []*node.Node) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for _, n := range members {
		err = errors.Join(err, n.Stop(ctx, node.Force()))
	}
	return err
}
