package entity

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/gendac/gendac/behaviours/plumbing/shape"
)

const (
	driftBytes   = 64 << 10 // a member examines so much of a group's state each second
	leastCharged = 2 << 10  // bytes that a smaller state counts as
)

// A driftWatch examines samples of a group's states for parts that would behave differently once they are loaded.
type driftWatch struct {
	spent atomic.Int64 // the bytes that were examined and not yet refilled
	sighting
}

// refill is called each second.
func (w *driftWatch) refill() { w.spent.Store(max(0, w.spent.Load()-driftBytes)) }

// examine is called in the turn of an entity whose state has just been encoded.
func (w *driftWatch) examine(e *Entity) {
	a := e.slot.unit.app
	if a.rehearsal == nil && w.spent.Load() >= driftBytes {
		return
	}
	w.spent.Add(int64(max(leastCharged, len(e.encoded))))
	for _, d := range shape.Drifts(shape.StateName(1), e.state.Variable()) {
		mayBeRemade := a.contract.Types == nil && strings.HasSuffix(d.Consent, " nil") // by the constructor of an actor
		if mayBeRemade || slices.Contains(a.contract.Accept, d.Consent) {
			continue
		}
		why := fmt.Sprintf("in %.64q, %v", e.Key(), d)
		if w.note(e.Key(), why) {
			e.Role().Logger().Warn("a state changes its meaning when it is loaded", slog.String("reason", why))
		}
		if a.rehearsal != nil {
			a.rehearsal.drifted(why)
		}
	}
}
