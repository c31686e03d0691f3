package agent

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/gdict"
)

// The agent writes a record again until it is stored or out of date. Each attempt that reaches the leader is an entry that all
// members apply, also if its answer comes too late. With a fixed timeout, the attempts of all members would keep a cluster that has once been
// slower than that timeout overloaded for ever. So the timeout follows the time that the latest write took.
const (
	writeTimeout        = time.Second
	longestWriteTimeout = 16 * time.Second
	timeoutPerWait      = 4 // the dictionary repeats a write after half of its time, so twice the latest wait passes before that
)

// timeoutOf returns the time for a write, given how long the leader has kept the one before waiting. A record that needs a running lease term
// must not be stored long after that has ended, so its write gets no more time.
func timeoutOf(w write, waited time.Duration, holds func(lease.Term) bool) time.Duration {
	for _, term := range w.terms {
		if holds(term) {
			return writeTimeout
		}
	}
	return min(max(writeTimeout, timeoutPerWait*waited), longestWriteTimeout)
}

// leadersShare returns the time that a write took, or zero if it has reached no leader.
func leadersShare(took time.Duration, outcomes []store.Outcome) time.Duration {
	hasReached := func(o store.Outcome) bool { return o.Err == nil || errors.Is(o.Err, genleader.ErrUncertain) }
	if !slices.ContainsFunc(outcomes, hasReached) {
		return 0
	}
	return took
}

// write runs in a goroutine of its own; its results are events.
func (h *shell) write(w write, quiesced bool) {
	if quiesced && h.BeforeQuiesced != nil {
		h.BeforeQuiesced()
	}
	began := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), timeoutOf(w, time.Duration(h.writeTook.Load()), h.Lease.Holds))
	defer cancel()
	outcomes := w.store(ctx, h.Dict, h.Lease.Holds)
	h.writeTook.Store(int64(leadersShare(time.Since(began), outcomes)))
	if outcomes[0].Err == nil && !h.hasCaughtUp.Load() {
		h.catchUp(ctx, outcomes[0].Rev)
	}
	h.system.Root.Send(h.self, written{outcomes})
}

// catchUp tells the core which version the cluster had at a write of this member.
func (h *shell) catchUp(ctx context.Context, rev uint64) {
	if _, err := h.Dict.Read(ctx, gdict.AtLeast(rev)); err != nil {
		return // the next write tries again
	}
	h.Records.CatchUp()
	s := h.Records.Specification()
	if s == nil || h.hasCaughtUp.Swap(true) {
		return
	}
	h.system.Root.Send(h.self, caughtUp{s.Number})
	if h.CaughtUp != nil {
		h.CaughtUp(s)
	}
}
