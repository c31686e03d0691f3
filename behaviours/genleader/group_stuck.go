package genleader

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"
)

const (
	lookEvery  = time.Second
	stuckLooks = 5 // looks are counted, and not time, so that a pause of the whole process accuses no callback
)

// A pulse shows other goroutines whether a group's actor gets on.
type pulse struct {
	steps    atomic.Uint64 // odd while the actor does something that may call the behaviour
	applying atomic.Uint64 // the index of the broadcast in FromLeader; zero outside of it
	stuck    atomic.Pointer[stuckAt]

	seen  position // at the Host's latest look
	looks int      // how many in a row have seen that
}

type position struct{ steps, applying uint64 }

type stuckAt struct {
	position
	err error
}

func (p *pulse) step()              { p.steps.Add(1) }
func (p *pulse) position() position { return position{p.steps.Load(), p.applying.Load()} }

// look returns an error once for each callback that does not return.
func (p *pulse) look() error {
	if now := p.position(); now != p.seen || now.steps%2 == 0 {
		p.seen, p.looks = now, 0
		return nil
	}
	p.looks++
	if p.looks != stuckLooks {
		return nil
	}
	err := fmt.Errorf("%w: a callback that applies no entry does not return", ErrStopped)
	if p.seen.applying != 0 {
		err = fmt.Errorf("%w: the function that applies entry %d does not return", ErrStopped, p.seen.applying)
	}
	p.stuck.Store(&stuckAt{p.seen, err})
	return err
}

// Stuck returns an error that matches ErrStopped while one callback has been running for more than five seconds on this member of a cluster.
// The replica does not serve until that callback returns.
func (g *Group) Stuck() error {
	if at := g.pulse.stuck.Load(); at != nil && at.position == g.pulse.position() {
		return at.err
	}
	return nil
}

// untilStuck returns a context that also ends when the group is stuck.
func (g *Group) untilStuck(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		for g.Stuck() == nil {
			select {
			case <-time.After(lookEvery):
			case <-ctx.Done():
				return
			}
		}
		cancel(g.Stuck())
	}()
	return ctx, func() { cancel(nil) }
}

// watch looks at all groups until the host ends.
func (h *Host) watch() {
	for {
		select {
		case <-time.After(lookEvery):
		case <-h.life.Done():
			return
		}
		for _, name := range h.cfg.Groups() {
			g := h.cfg.Find(name)
			if g == nil {
				continue
			}
			if err := g.pulse.look(); err != nil {
				g.cfg.Logger.Error("group is stuck", slog.Any("err", err))
			}
		}
	}
}
