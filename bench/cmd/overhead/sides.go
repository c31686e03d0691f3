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
	"github.com/gendac/gendac/bench/internal/remotetls"
	"github.com/gendac/gendac/bench/rig/porttest"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/cluster/spec"
)

// patience bounds a start, a stop or one request.
const patience = time.Minute

// A side is the running tree, with a client on its own member and one on another.
type side struct {
	near, far    client
	server, pool client // each is on the member of its own pair
	stop         func() error
}

type client struct {
	root   *actor.RootContext
	to     *actor.PID
	target *active.Target // nil on the bare side
}

func startBare(isPlain bool) (_ side, err error) {
	var options []remote.ConfigOption
	if !isPlain {
		if options, err = remotetls.Options(rand.Text()); err != nil {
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
	s.server, s.pool = client{root: roots[0], to: roots[0].Spawn(serverProps)}, client{root: roots[0], to: roots[0].Spawn(poolProps)}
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
applications: {tree: {}, server: {}, pool: {}}
groups:
  - {name: tree, members: [a, b], pair: {active: [tree]}}
  - {name: server, members: [a, b], pair: {active: [server]}}
  - {name: pool, members: [a, b], pair: {active: [pool]}}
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
	groups := []program.Group{program.Pair("tree", treeProps), program.Pair("server", serverProps), program.Pair("pool", poolProps)}
	members := map[string]*node.Node{}
	for _, name := range []string{"a", "b", "w"} {
		cfg := node.Config{Name: name, Spec: what, Apps: program.Program{Groups: groups}.Registry(), InMemory: true, Secret: secret}
		if members[name], err = node.Start(cfg); err != nil {
			return s, err
		}
	}
	s.stop = func() error { return stopAll(members) }
	for group, near := range map[string]*client{"tree": &s.near, "server": &s.server, "pool": &s.pool} {
		if *near, err = clientAtActive(members, group); err != nil {
			return s, err
		}
	}
	if s.far, err = clientOf(members["w"], "tree"); err != nil {
		return s, err
	}
	return s, s.far.request()
}

func clientOf(n *node.Node, group string) (client, error) {
	target, err := n.Active(group)
	if err != nil {
		return client{}, err
	}
	return client{target.System().Root, target.Router(), target}, nil
}

// clientAtActive waits until a group answers, and returns a client on its member.
func clientAtActive(members map[string]*node.Node, group string) (client, error) {
	far, err := clientOf(members["w"], group)
	if err != nil {
		return client{}, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if _, err := active.Call[any](ctx, far.target, question); err != nil {
		return client{}, err
	}
	return clientOf(members[far.target.Activation().Member], group)
}

func stopAll(members map[string]*node.Node) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for _, n := range members {
		err = errors.Join(err, n.Stop(ctx, node.Force()))
	}
	return err
}
