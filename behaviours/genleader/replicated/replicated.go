// Package replicated is a genleader behaviour with Go types: a state, requests, and one function that applies a request to the state.
//
//	func sell(roll *Roll, buyer string) (int, error) { roll.Sold++; return roll.Sold, nil }
//
//	tickets, err := replicated.Open(n.Group, "tickets", sell) // on every member
//	number, err := tickets.Call(ctx, "ann")
//
// Every member applies every request, one at a time and in one order. Snapshots and backups need no code. State, requests and replies are
// encoded as JSON. A snapshot is encoded in the group's turn, so keep the state to some megabytes; package gdict is for more.
package replicated

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"

	"github.com/gendac/gendac/behaviours/genleader"
)

// A State is this member's copy of a replicated S, which requests of type Req change. Its methods are for any goroutine.
type State[S, Req, Reply any] struct {
	apply func(*S, Req) (Reply, error)
	group *genleader.Group

	mu    sync.RWMutex
	value *S

	callers sync.Map // by callID, the chan error of a call of this member that waits
}

// maxRequest bounds the JSON of a request, since a large entry of the log holds up the leader's heartbeats.
const maxRequest = 4 << 20

// A callID begins each broadcast, and lets the caller's own member hand over an error as it is.
type callID [16]byte

// Open opens this member's part of a group. Pass the method Group of a node.Node as open. The state begins as the zero S.
//
// Apply must be deterministic: no clock, no random numbers, no dependence on the order of a map. Put such values into the request. It
// must not block. What it has changed before it returns an error, or panics, stays changed on every member.
//
// The state must hold no NaN, no infinity, no string that is not UTF-8, and no pointer, map or slice in two places. Such a state has no
// snapshot: backups fail and no member can join, with the cause in View.Problem, until a request repairs it.
//
// Open fails if JSON would lose a part of one of the three types, such as an unexported field or an interface.
func Open[S, Req, Reply any](
	open func(string, genleader.Config) (*genleader.Group, error), name string, apply func(state *S, request Req) (Reply, error),
) (*State[S, Req, Reply], error) {
	if apply == nil {
		return nil, fmt.Errorf("replicated: %s: apply is nil", name)
	}
	if err := checkTypes[S, Req, Reply](); err != nil {
		return nil, fmt.Errorf("replicated: %s: %w", name, err)
	}
	s := &State[S, Req, Reply]{apply: apply, value: new(S)}
	group, err := open(name, genleader.Config{Behaviour: behaviour[S, Req, Reply]{state: s}})
	if err != nil {
		return nil, err
	}
	s.mu.Lock() // applyOne may run already
	defer s.mu.Unlock()
	s.group = group
	return s, nil
}

// Call has every member apply a request, and returns the result of apply on this member. By then a majority has the request. A panic
// of apply is returned as a *process.PanicError, and logged. A request of more than 4 MiB as JSON is refused.
//
// Other errors are those of genleader.Group.LeaderCall: after genleader.ErrUncertain the request may have been applied, or may still be.
func (s *State[S, Req, Reply]) Call(ctx context.Context, request Req) (reply Reply, err error) {
	body, err := encode(&request)
	if err != nil {
		return reply, fmt.Errorf("replicated: the request: %w", err)
	}
	if len(body) > maxRequest {
		return reply, fmt.Errorf("replicated: the request has %d bytes as JSON, and the limit is %d; nothing was done", len(body), maxRequest)
	}
	var id callID
	rand.Read(id[:])
	failure := make(chan error, 1)
	s.callers.Store(id, failure)
	defer s.callers.Delete(id)
	encoded, err := s.group.LeaderCall(ctx, append(id[:], body...))
	if err != nil {
		return reply, err
	}
	select {
	case err = <-failure:
	default: // the leader has answered without a broadcast
		err = fmt.Errorf("replicated: the leader has refused the request: %s", encoded)
	}
	if err != nil {
		return reply, err
	}
	err = decode(encoded, &reply)
	return reply, err
}

// Read calls read with a state that has every request which was acknowledged before, on any member. It needs a majority. Read must be
// quick, and must neither change the state nor keep a part of it.
func (s *State[S, Req, Reply]) Read(ctx context.Context, read func(state *S)) error {
	index, err := s.group.ReadIndex(ctx)
	if err != nil {
		return err
	}
	if err := s.group.WaitApplied(ctx, index); err != nil {
		return err
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	read(s.value)
	return nil
}

// Group returns the group, which has the view of who leads, and Leave.
func (s *State[S, Req, Reply]) Group() *genleader.Group { return s.group }
