package entity

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/timing"
)

// A link says whether a unit's store is open. One goroutine opens it, once for all requests that have come before that attempt began.
type link struct {
	state     atomic.Pointer[linkState]
	requested atomic.Uint64
	wanted    chan struct{} // signalled with each request
}

// A linkState is the outcome of the latest attempt. It does not change.
type linkState struct {
	confirmed uint64 // the requests that a successful attempt has met
	err       error  // an ErrUnavailable; nil before the first attempt, and after one that has succeeded
	began     time.Time
	place     string // as the record "store" of the group has it; known once confirmed is not zero
	replaced  chan struct{}
}

func (l *link) init() {
	l.state.Store(&linkState{replaced: make(chan struct{})})
	l.wanted = make(chan struct{}, 1)
	l.request()
}

// request has the store opened again.
func (l *link) request() {
	l.requested.Add(1)
	timing.Signal(l.wanted)
}

func (l *link) replace(next linkState) {
	next.replaced = make(chan struct{})
	close(l.state.Swap(&next).replaced)
}

func (l *link) failure() error { return l.state.Load().err }

func (l *link) isOpen() bool {
	s := l.state.Load()
	return s.confirmed > 0 && s.err == nil
}

// await returns when the requests so far are met, or the latest attempt has failed. No attempt follows the end of role.
func (l *link) await(ctx, role context.Context) error {
	requested := l.requested.Load()
	for {
		s := l.state.Load()
		if s.confirmed >= requested || s.err != nil {
			return s.err
		}
		select {
		case <-s.replaced:
		case <-role.Done():
			return unavailable(errNotActive)
		case <-ctx.Done():
			return causeOf{"it has not confirmed a write in time"}
		}
	}
}
