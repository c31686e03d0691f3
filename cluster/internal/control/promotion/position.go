package promotion

import (
	"cmp"
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
)

// Reach returns how far a copy has come in a history; false if it is not known to have any of it.
func Reach(p *record.Probe, history string) (position uint64, known bool) {
	if history == "" || p.History == "" || p.History == history {
		return p.Position, p.HasPosition
	}
	return forkOf(p.Forks, history)
}

func forkOf(forks []app.Point, history string) (position uint64, known bool) {
	i := slices.IndexFunc(forks, func(fork app.Point) bool { return fork.History == history })
	if i < 0 {
		return 0, false
	}
	return forks[i].Position, true
}

// Has says whether a copy has every write up to a point.
func Has(p *record.Probe, at app.Point) bool {
	position, known := Reach(p, at.History)
	return known && position >= at.Position
}

// Includes says whether a copy is known to have every write of another.
func Includes(p, other *record.Probe) bool {
	return other.HasPosition && Has(p, app.Point{History: other.History, Position: other.Position})
}

// Applied returns the probe with the position that the copy has replayed. A log may end in half a record, which no other copy needs.
func Applied(p *record.Probe) *record.Probe {
	if !p.HasReplayed {
		return p
	}
	applied := *p
	applied.Position = p.Replayed
	return &applied
}

// Final says whether the probe of an instance that has ended shows that its service has left the active role.
func Final(p *record.Probe) bool {
	return !p.Stale && (p.Role == app.FoundStandby || p.Role == app.FoundStopped)
}

// Intact says whether a copy has all that the last active was seen to have.
func Intact(m record.Mark, p *record.Probe) bool {
	return Has(p, app.Point{History: m.Peak.History, Position: m.Peak.Position})
}

// Compare is negative if the first of two copies has come further along the histories of a mark.
func Compare(m record.Mark, a, b *record.Probe) int {
	order := cmp.Or(before(!a.Empty, !b.Empty), before(a.HasPosition, b.HasPosition))
	for _, history := range []string{m.Peak.History, m.History} {
		positionA, knownA := Reach(a, history)
		positionB, knownB := Reach(b, history)
		order = cmp.Or(order, before(knownA, knownB), cmp.Compare(positionB, positionA))
		if knownA { // a copy that has gone on from there may have writes that nobody has reported
			return cmp.Or(order, before(hasLeft(a, history), hasLeft(b, history)))
		}
	}
	return order
}

func hasLeft(p *record.Probe, history string) bool {
	_, left := forkOf(p.Forks, history)
	return left
}

func before(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
