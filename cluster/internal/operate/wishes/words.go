package wishes

import (
	"regexp"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// MemberState is the state of a member for people: a member that is up and has to stay empty is "blocked" or "drained".
func MemberState(m admin.Member, all []model.Wish) string {
	i := slices.IndexFunc(all, func(w model.Wish) bool { return w.Holds() && w.What.Empties() && w.Member == m.Name })
	switch {
	case i < 0 || m.State != model.Up.String():
		return m.State
	case all[i].What == model.Drain:
		return "drained"
	default:
		return "blocked"
	}
}

// UnitState is the phase of a unit for people: a unit that is idle because of a halt is "halted".
func UnitState(g admin.Group, all []model.Wish) string {
	var unit model.Unit
	halts := func(w model.Wish) bool { return w.Holds() && w.What == model.Halt && w.Covers(unit) }
	if g.Phase == record.Idle.String() && unit.UnmarshalText([]byte(g.Name)) == nil && slices.ContainsFunc(all, halts) {
		return "halted"
	}
	return g.Phase
}

// CauseOf is the cause of a foreseen move for people. It says when the move begins, unless that is at once.
func CauseOf(m model.Moved) string {
	if later := m.Later.Round(time.Second); later > 0 {
		return "in " + later.String() + ": " + m.Cause
	}
	return m.Cause
}

var startOf = regexp.MustCompile(`\b(takeover|failover)\(([^()]+)\)`)

// Spelled is a text for people. It has "takeover from a1" in the place of the API's "takeover(a1)", which reads as if it meant "to".
func Spelled(text string) string { return startOf.ReplaceAllString(text, "$1 from $2") }
