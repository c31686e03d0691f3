package leader

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

const (
	// maxHandovers is how many bytes the applications of one unit may hand over together: as text they take a third more, and the
	// order that carries them has to stay below gdict.DefaultMaxValue.
	maxHandovers = 512 << 10
	// maxRetryRefused bounds how rarely a record is tried again that was refused as too large.
	maxRetryRefused = 30 * time.Second
)

// A refusal is what the dictionary did not take of a key, and when the same is tried again. Its size does not change, but if the
// dictionary is full there may be room later.
type refusal struct {
	value string
	count int
	until time.Time
}

func (l *leader) refuseRecord(r store.Record, now time.Time) {
	again := refusal{value: r.Value, count: 1}
	if was := l.refused[r.Key]; was.value == r.Value {
		again.count = was.count + 1
	}
	pause := retryWrite
	for n := again.count; n > 1 && pause < maxRetryRefused; n-- {
		pause *= 2
	}
	again.until = now.Add(min(pause, maxRetryRefused))
	l.refused[r.Key] = again
}

// waits says whether a record was refused as it is, and is not due again, or would replace one that is not readable.
func (l *leader) waits(r store.Record, now time.Time) bool {
	was, refused := l.refused[r.Key]
	return refused && was.value == r.Value && now.Before(was.until) || l.unreadable.Blocks(r)
}

// unpark has a unit planned again whose order was refused.
func (l *leader) unpark(unit model.Unit) {
	if _, parked := l.parked[unit]; parked {
		delete(l.parked, unit)
		l.plan.Order(l.known(unit))
	}
}

// requeue lets changes be written again whose time has come.
func (l *leader) requeue(now time.Time) {
	for unit, c := range l.parked {
		if !now.Before(l.refused[c.key].until) {
			delete(l.parked, unit)
			l.queue.put(c)
		}
	}
}

// fitting is the order with handovers that fit into one record together, and what was left out of it: the largest.
func fitting(o record.Order) (record.Order, []model.Step) {
	total := 0
	for _, left := range o.NextHandover() {
		total += len(left)
	}
	if total <= maxHandovers {
		return o, nil
	}
	handovers := maps.Clone(o.NextHandover())
	if o.Active != nil {
		o.Active = new(*o.Active)
		o.Active.Handover = handovers
	} else {
		o.Kept = &record.Kept{Handover: handovers, Loss: o.Kept.Loss}
	}
	largest := slices.SortedFunc(maps.Keys(handovers), func(x, y string) int {
		return cmp.Or(cmp.Compare(len(handovers[y]), len(handovers[x])), cmp.Compare(x, y))
	})
	var steps []model.Step
	for _, name := range largest {
		if total <= maxHandovers {
			break
		}
		size := len(handovers[name])
		delete(handovers, name)
		steps = append(steps, model.Step{
			Unit: o.Unit, What: fmt.Sprintf("drop the handover of %s, %d bytes", name, size),
			Why: fmt.Sprintf("all handovers together have %d bytes, and the limit is %d", total, maxHandovers),
		})
		total -= size
	}
	return o, steps
}
