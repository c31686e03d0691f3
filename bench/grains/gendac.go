package main

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// A counter adds up what it is sent, as a grain does.
type counter struct {
	genserver.Defaults
	sum    int64
	stored bool
}

func (c *counter) Init(ctx *genserver.Context) error {
	if live.Add(1); c.stored {
		return entity.From(ctx).Keep(&c.sum)
	}
	return nil
}

func (c *counter) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	c.sum += req.(*wrapperspb.Int64Value).GetValue()
	return genserver.Reply(wrapperspb.Int64(c.sum))
}

func (c *counter) Terminate(*genserver.Context, error) { live.Add(-1) }

func counters(stored bool) func() app.App {
	return entity.OfProps("", genserver.Props(func() genserver.Server { return &counter{stored: stored} }), entity.Config{Idle: time.Hour, Max: *idle + *keys}).App()
}

// An echoer answers calls itself. It shows what the way to a unit costs without entities.
type echoer struct{ app.Defaults }

func (echoer) Start(*app.Context, app.Start) error { return nil }

func (echoer) Receive(_ *app.Context, msg any) {
	if call, is := msg.(*process.Request); is {
		process.Respond(call.From, call.Body, nil)
	}
}

// bounded leaves a call's default timeout to the call, as the grains' callers do.
func bounded(within time.Duration) (context.Context, context.CancelFunc) {
	if within == process.DefaultTimeout {
		return context.Background(), func() {}
	}
	return context.WithTimeout(context.Background(), within)
}

// callEcho calls the unit that a key would belong to.
func callEcho(n *node.Node) operation {
	var targets sync.Map
	return func(key string, within time.Duration) error {
		unit := entity.Unit("echoes", key, *copies)
		target, known := targets.Load(unit)
		if !known {
			found, err := n.Active(unit)
			if err != nil {
				return err
			}
			target, _ = targets.LoadOrStore(unit, found)
		}
		ctx, cancel := bounded(within)
		defer cancel()
		_, err := active.Call[*wrapperspb.Int64Value](ctx, target.(*active.Target), wrapperspb.Int64(1))
		return err
	}
}

func membersAt(addrs []string) string {
	var members []string
	for i, addr := range addrs {
		members = append(members, fmt.Sprintf("m%d: {addr: %q}", i+1, addr))
	}
	return "{" + strings.Join(members, ", ") + "}"
}

func specification(addrs []string) (*spec.Spec, error) {
	text := fmt.Sprintf("cluster: bench\nmembers: %s\napplications: {counter: {}, account: {}, echo: {}}\n", membersAt(addrs))
	text += fmt.Sprintf("groups: [{name: counters, copies: %d, run: [counter]}", *copies)
	if strings.Contains(*only, "state") {
		text += fmt.Sprintf(", {name: accounts, copies: %d, run: [account]}", *copies)
	}
	if strings.Contains(*only, "units") {
		text += fmt.Sprintf(", {name: echoes, copies: %d, run: [echo]}", *copies)
	}
	if text += "]\n"; *lease > 0 {
		text += fmt.Sprintf("timing: {lease: %v, start_after: %v}\n", *lease, *lease*13/10)
	}
	return spec.Parse([]byte(text))
}

func startGendac(ctx context.Context, number int, dir string, addrs []string) (map[string]operation, error) {
	what, err := specification(addrs)
	if err != nil {
		return nil, err
	}
	name := fmt.Sprint("m", number+1)
	n, err := node.Start(node.Config{
		Name: name, Spec: what, DataDir: filepath.Join(dir, name),
		Apps: app.Registry{"counter": counters(false), "account": counters(true), "echo": func() app.App { return echoer{} }},
	})
	if err != nil {
		return nil, err
	}
	for err = n.Control().AwaitVersion(ctx, 1); err == nil; {
		if _, err = n.Control().Rebalance(ctx, model.Unit{}); err == nil {
			err = n.Control().AwaitActive(ctx, model.Unit{})
		}
		if err == nil {
			break
		}
		time.Sleep(100 * time.Millisecond) // another member has asked first
		err = ctx.Err()
	}
	call := func(group *entity.Group) operation {
		return func(key string, within time.Duration) error {
			ctx, cancel := bounded(within)
			defer cancel()
			_, err := entity.Call[*wrapperspb.Int64Value](ctx, group, key, wrapperspb.Int64(1))
			return err
		}
	}
	return map[string]operation{
		"calls": call(entity.In("counters", n.Active)), "deposits": call(entity.In("accounts", n.Active)), "echoes": callEcho(n),
		"writes": func(key string, within time.Duration) error {
			ctx, cancel := bounded(within)
			defer cancel()
			_, err := n.Dict().Store(ctx, "bare/"+key, []byte("1"))
			return err
		},
	}, err
}
