// Package replicated is a genleader behaviour with Go types: a state, requests, and one function that applies a request to the state.
//
//	func sell(roll *Roll, buyer string) (int, error) { roll.Sold++; return roll.Sold, nil }
//
//	var tickets = replicated.Of("tickets", sell)
//
//	func run(ctx context.Context, n *node.Node) error { // runs on every member
//		log.Println(tickets.Call(ctx, n.System(), "ann"))
//		return nil
//	}
//
//	func main() { program.Program{Cluster: "show", Leaders: program.Leaders{tickets}, Run: run}.Main() }
//
// Every replica applies every request, one at a time and in one order. The state begins as its zero value. Snapshots and backups need no code.
//
// The function must be deterministic: no clock, no random numbers, no dependence on the order of a map. Put such values into the request.
// A function of [OfEntries] gets the group's time, and can set timers and leave its caller waiting.
// Replicas compare digests of their states, and one that differs fails with genleader.ErrDiverged. The function must not block.
//
// A function that returns an error keeps its changes, so check before you change. After a panic, the state, timers and waiters are as before
// that request. For that, each replica applies its latest requests again, to a copy of an earlier state.
//
// State, requests and replies are types that JSON keeps whole, so without unexported fields and interfaces, and may be or hold protobuf
// messages. A snapshot keeps a pointer, map or slice that is in several places of the state. Overlapping pieces of a []byte become copies. Any
// other overlap, such as a pointer into a slice, leaves the state without a snapshot: backups fail and no member can join, with the cause in
// View.Problem, until a request repairs it. A snapshot is encoded in the group's turn, so keep the state to some megabytes; package gdict is for more.
// Kind.MaxState is its limit.
package replicated

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
)

// A handle is this member's part of a running group.
type handle[S, Req, Reply any] struct {
	replica *behaviour[S, Req, Reply]
	group   *genleader.Group
	isThin  bool
}

// call gives up when waitCtx ends, if it is left waiting.
func (s *handle[S, Req, Reply]) call(ctx, waitCtx context.Context, request Req, find func(context.Context) (*genleader.Group, error)) (reply Reply, err error) {
	id := thinCall
	if !s.isThin {
		id = s.replica.callers.begin()
		defer s.replica.callers.end(id)
	}
	msg, err := s.replica.message(id, request)
	if err != nil {
		s.replica.group.Count(ctx, err)
		return reply, err
	}
	var result []byte
	began := time.Now()
	if s.replica.TakesEntries() {
		result, err = callWithGrace(ctx, s.group, msg)
	} else {
		result, err = s.group.LeaderCall(ctx, msg)
	}
	if index, waits := parseWait(result); waits {
		w := wait{index: index, group: find}
		result, err = w.result(waitCtx)
		defer func() { w.settle(s.replica.group, err == nil || bytes.HasSuffix(result, []byte{packedErrorTag})) }()
		if errors.Is(err, ErrGaveUp) { // the group has served the call, and had nothing for it
			s.replica.group.CountAs(outcome.Rejected, err)
		}
	}
	if err != nil {
		return reply, err
	}
	reply, err = s.replica.readResult(id, result)
	s.replica.group.CountAs(kindOfResult(result, err), err)
	pauseAfterPanic(ctx, err, began)
	return reply, err
}

func (s *handle[S, Req, Reply]) Cast(request Req) error {
	msg, err := s.replica.message(callID{}, request)
	if err != nil {
		return err
	}
	if err := cmp.Or(s.group.Stuck(), s.group.Diverged()); err != nil {
		return err
	}
	s.group.LeaderCast(msg)
	return nil
}

func (s *handle[S, Req, Reply]) Read(ctx context.Context, read func(state *S)) error {
	err := s.replica.read(ctx, s.group, read)
	s.replica.group.Count(ctx, err)
	return err
}

func (b *behaviour[S, Req, Reply]) read(ctx context.Context, g *genleader.Group, read func(state *S)) error {
	if err := g.CatchUp(ctx); err != nil {
		return err
	}
	if err := b.lockForReading(ctx); err != nil {
		return err
	}
	defer b.mu.RUnlock()
	read(b.state)
	return nil
}

// lockForReading gives up when ctx ends, since the function that holds the lock may never return.
func (b *behaviour[S, Req, Reply]) lockForReading(ctx context.Context) error {
	if b.mu.TryRLock() {
		return nil
	}
	const patience = 5 * time.Second
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	locked := make(chan struct{})
	go func() {
		b.mu.RLock()
		select {
		case locked <- struct{}{}:
		case <-ctx.Done():
			b.mu.RUnlock()
		}
	}()
	select {
	case <-locked:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%w (%w)", genleader.ErrBehind, context.Cause(ctx))
	}
}
