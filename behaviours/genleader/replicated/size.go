package replicated

import (
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/memory"
)

// ErrFull means that the state is larger than Kind.MaxState. Nothing was done.
var ErrFull = errors.New("replicated: the state is full")

// A gauge has the size of the state, with its timers and waiters, as of the latest checkpoint. Only a leader refuses requests by it, before
// they are in the log. So replicas with different limits or checkpoints still agree.
type gauge struct {
	limit    int // zero or less: none
	size     atomic.Int64
	hasTimer bool // a measureNow is on its way
}

func (g *gauge) measure(e encoded) { g.size.Store(int64(len(e.state) + len(e.appendix))) }

func (g *gauge) isFull() bool       { return g.limit > 0 && int(g.size.Load()) > g.limit }
func (g *gauge) isNearlyFull() bool { return g.limit > 0 && int(g.size.Load()) > g.limit-g.limit/5 }

// trouble has no size in its text, so that the alarm stays the same.
func (g *gauge) trouble() error {
	if !g.isNearlyFull() {
		return nil
	}
	return fmt.Errorf("its state %w of %d KiB, beyond which requests are refused", memory.ErrNearlyFull, g.limit>>10)
}

// measureNow is the local cast of a gauge's timer.
type measureNow struct{}

// watchSize follows each entry. It measures once the entries could have filled the state. A state that is nearly full is also measured a
// while after any entry, which may have made room and be the last.
func (b *behaviour[S, Req, Reply]) watchSize() {
	g, h := &b.gauge, &b.history
	if g.limit > 0 && h.size > max(g.limit-int(g.size.Load()), g.limit/8) {
		b.tryCheckpoint()
	}
	if g.isNearlyFull() && h.size > 0 && !g.hasTimer {
		g.hasTimer = true
		time.AfterFunc(max(time.Second, workPerCheckpoint*h.checkpointTook), func() { b.group.Cast(measureNow{}) })
	}
}

func (b *behaviour[S, Req, Reply]) HandleCast(_ *genleader.Election, msg any) {
	if _, is := msg.(measureNow); !is {
		return
	}
	b.gauge.hasTimer = false
	if b.history.size > 0 {
		b.tryCheckpoint()
	}
}

// checkRoom returns why a leader keeps a caller's request or command out of the log.
func (b *behaviour[S, Req, Reply]) checkRoom(body []byte) error {
	if _, _, isCommand := parseCommand(body); isCommand || !b.gauge.isFull() {
		return nil
	}
	var request Req
	if b.whenFull != nil && decode(body, &request) == nil && b.whenFull(request) {
		return nil
	}
	return fmt.Errorf("%w: it has %d KiB as JSON, and MaxState is %d KiB", ErrFull, b.gauge.size.Load()>>10, b.gauge.limit>>10)
}

// Trouble implements ledger.Typed.
func (b *behaviour[S, Req, Reply]) Trouble(version int) error {
	if err := b.panics.trouble(version); err != nil {
		return err
	}
	return b.gauge.trouble()
}
