package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/behaviours/genserver"
)

const (
	callers = 64
	// batch is how many messages are sent, or children spawned, before their results are waited for.
	batch = 1000
)

// A row is one kind of operation.
type row struct {
	name       string
	operations int // the number of operations in a round
	play       func(s side, n int) error
	// release is set if the row measures the heap that play leaves in use, and not its time.
	release func(side) error
}

var rows = []row{
	{name: "a message between two children", operations: 1_000_000, play: func(s side, n int) error { return s.near.order(stream(n)) }},
	{name: "spawn and stop of a child", operations: 40_000, play: func(s side, n int) error {
		return inBatches(n, func(n int) error { return errors.Join(s.near.order(grow(n)), s.near.order(prune{})) })
	}},
	{
		name: "heap of an idle child", operations: 20_000,
		play: func(s side, n int) error { return s.near.order(grow(n)) },
		release: func(s side) error { // Proto.Actor keeps a stopped child in memory until another takes its place
			return errors.Join(s.near.order(prune{}), s.near.order(grow(1)), s.near.order(prune{}))
		},
	},
	{name: "`Send` to `Router()` on the same member", operations: 600_000, play: func(s side, n int) error { return inBatches(n, s.near.send) }},
	{name: "`Send` to `Router()` from another member", operations: 100_000, play: func(s side, n int) error { return inBatches(n, s.far.send) }},
	{name: "`RequestFuture` on the same member, 64 callers", operations: 100_000, play: func(s side, n int) error { return together(n, s.near.request) }},
	{name: "`active.Call` on the same member, 64 callers", operations: 100_000, play: func(s side, n int) error { return together(n, s.near.call) }},
	{name: "a call to a server at the top, 64 callers", operations: 100_000, play: func(s side, n int) error { return together(n, s.server.callServer) }},
	{name: "`RequestFuture` to a pool at the top, 64 callers", operations: 100_000, play: func(s side, n int) error { return together(n, s.pool.request) }},
	{name: "`active.Call` from another member, 64 callers", operations: 30_000, play: func(s side, n int) error { return together(n, s.far.call) }},
	{name: "the same with a Go struct, beside bare protobuf", operations: 30_000, play: func(s side, n int) error { return together(n, s.far.callWithStruct) }},
	echoRow("4 kB", 4000, 6000), echoRow("100 kB", 100_000, 1000), echoRow("1 MB", 1_000_000, 128),
}

// echoRow has one caller, since Proto.Actor's remote loses its connection when a batch has over 4 MiB.
func echoRow(name string, size, operations int) row {
	large := wrapperspb.String(strings.Repeat("x", size))
	return row{name: "a call and reply of " + name + " between members, 1 caller", operations: operations, play: func(s side, n int) (err error) {
		for ; n > 0 && err == nil; n-- {
			err = s.far.callWith(large)
		}
		return err
	}}
}

func inBatches(n int, play func(n int) error) (err error) {
	for ; n > 0 && err == nil; n -= batch {
		err = play(min(n, batch))
	}
	return err
}

// together shares n calls among the callers.
func together(n int, call func() error) error {
	failures := make([]error, callers)
	var all sync.WaitGroup
	for i := range callers {
		all.Go(func() {
			for left := n / callers; left > 0 && failures[i] == nil; left-- {
				failures[i] = call()
			}
		})
	}
	all.Wait()
	return errors.Join(failures...)
}

var question, note = wrapperspb.String("hello"), wrapperspb.Int64(1)

func (c client) order(msg any) error { return c.root.RequestFuture(c.to, msg, patience).Wait() }

func (c client) request() error { return c.order(question) }

func (c client) call() error { return c.callWith(question) }

// callWith is a RequestFuture on the bare side.
func (c client) callWith(text *wrapperspb.StringValue) error {
	if c.target == nil {
		return c.order(text)
	}
	_, err := active.Call[*wrapperspb.StringValue](context.Background(), c.target, text)
	return err
}

// callServer is a genserver.Call on the bare side.
func (c client) callServer() error {
	if c.target != nil {
		return c.call()
	}
	_, err := genserver.Call[*wrapperspb.StringValue](context.Background(), c.root.ActorSystem(), c.to, question)
	return err
}

// callWithStruct is call on the bare side, where only protobuf crosses processes.
func (c client) callWithStruct() error {
	if c.target == nil {
		return c.request()
	}
	_, err := active.Call[greeting](context.Background(), c.target, greeting{Text: question.GetValue()})
	return err
}

// send returns when n messages have been handled.
func (c client) send(n int) error {
	for range n {
		c.root.Send(c.to, note)
	}
	reply, err := c.root.RequestFuture(c.to, &emptypb.Empty{}, patience).Result()
	if count, _ := reply.(*wrapperspb.Int64Value); err == nil && count.GetValue() != int64(n) {
		return fmt.Errorf("%d of %d messages have arrived", count.GetValue(), n)
	}
	return err
}
