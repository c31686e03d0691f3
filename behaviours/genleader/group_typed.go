package genleader

import (
	"context"
	"errors"
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// typedGroup implements ledger.Group.
type typedGroup struct{ callCounter }

func (t typedGroup) Cast(msg any) { t.group.Cast(msg) }

func (t typedGroup) Time() time.Time {
	if at := t.group.clock.Time(time.Now()); !at.IsZero() {
		return at
	}
	return t.group.wallClock().Round(0) // no version takes an Entry, but one that was undone may have left timers
}

// Insist goes through the Host, which outlasts a restart of the replica.
func (t typedGroup) Insist(request []byte) {
	h := t.group.cfg.Host
	if h == nil {
		return
	}
	go func() {
		for {
			ctx, cancel := withPatience(h.life)
			_, err := h.routeTo(t.group.name).send(ctx, wire.Relay_CALL, 0, request)
			cancel()
			if err == nil || errors.Is(err, ErrUnsupported) || !sleep(h.life, doubtAfter) {
				return
			}
		}
	}()
}

// sleep returns false if ctx ends first.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
