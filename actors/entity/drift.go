package entity

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/internal/shape"
)

const (
	driftBytes   = 64 << 10         // a member examines so much of a group's state each second
	leastCharged = 2 << 10          // bytes that a smaller state counts as
	driftLasts   = 10 * time.Minute // a finding is reported for so long
)

// A driftWatch examines samples of a group's states for parts that would behave differently once they are loaded.
type driftWatch struct {
	spent  atomic.Int64 // the bytes that were examined and not yet refilled
	latest atomic.Pointer[driftFinding]
}

type driftFinding struct {
	Trouble
	at time.Time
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
		found := &driftFinding{Trouble{Key: e.Key(), Since: w.trouble().Since, Why: fmt.Sprintf("in %.64q, %v", e.Key(), d)}, time.Now()}
		if found.Since.IsZero() {
			found.Since = found.at
			e.Role().Logger().Warn("a state changes its meaning when it is loaded", slog.String("reason", found.Why))
		}
		w.latest.Store(found)
		if a.rehearsal != nil {
			a.rehearsal.drifted(found.Why)
		}
	}
}

func (w *driftWatch) trouble() Trouble {
	if found := w.latest.Load(); found != nil && time.Since(found.at) < driftLasts {
		return found.Trouble
	}
	return Trouble{}
}
