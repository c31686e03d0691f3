package planner

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// A phase says who may act for a unit. It is stored in the order's Active, Previous, Quiesce, Target and LostAt, which only this file
// writes. docs/internals/planner.md has the table of transitions.
type phase uint8

const (
	vacant      phase = iota // nobody may act: the unit has not started, or was stopped
	held                     // Active may act, and its member is in contact
	handingOver              // Active is told to leave its role for Target
	lost                     // the member of Active is out of contact, and may still act. A handover goes on if the member returns
	ending                   // Previous was told to stop, and has no successor yet
)

func (p progress) phase() phase {
	switch o := p.by; {
	case o.Active == nil && o.Previous == nil:
		return vacant
	case o.Active == nil:
		return ending
	case p.who.gone(o.Active.Member):
		return lost
	case o.Quiesce:
		return handingOver
	default:
		return held
	}
}

// lacksActive reports whether the unit has no active in contact.
func (ph phase) lacksActive() bool { return ph != held && ph != handingOver }

// becomeHeld gives the unit to a new activation.
func becomeHeld(o *record.Order, next *record.Activation) {
	o.Renews = o.Renews && o.Quiesce
	becomeVacant(o, "")
	o.Epoch, o.Active = next.Epoch, next
}

// becomeHandingOver tells the active to leave its role for a member, which may be its own.
func becomeHandingOver(o *record.Order, next model.Member, why string) {
	o.Quiesce, o.Target = true, next
	o.Cause, o.Renews = record.OneLine(why), false
}

// becomeLost notes since when the active is out of contact. It returns false if the order says so already.
func becomeLost(o *record.Order, now time.Time) (isNew bool) {
	if !o.LostAt.IsZero() {
		return false
	}
	o.LostAt, o.Cause = now, ""
	return true
}

// regainContact undoes becomeLost. It returns false if there is nothing to undo.
func regainContact(o *record.Order) (wasLost bool) {
	wasLost = !o.LostAt.IsZero()
	o.LostAt = time.Time{}
	return wasLost
}

// becomeEnding takes the activation back without a successor. The order keeps it as last.
func becomeEnding(o *record.Order, last *record.Activation, why string) {
	if o.Quiesce {
		o.Quiesce, o.Target = false, model.Member{}
	}
	o.Active, o.Previous = nil, last
	o.Cause = record.OneLine(why)
}

// becomeVacant forgets the last activation, which must have ended, except for the name of its member.
func becomeVacant(o *record.Order, last string) {
	o.Active, o.Previous, o.Kept = nil, nil, nil
	o.Quiesce, o.Target = false, model.Member{}
	o.LostAt, o.Cause, o.Last = time.Time{}, "", last
}

// The functions below change no phase. They are for the second meanings that stored orders give to LostAt, Target and Previous.

// delayFirstStart returns since when a unit that has never started has waited for better candidates, and notes that at the first call.
func delayFirstStart(o *record.Order, now time.Time) (since time.Time, isNew bool) {
	isNew = o.LostAt.IsZero()
	if isNew {
		o.LostAt = now
	}
	return o.LostAt, isNew
}

// reserveRoom names the member at which other units make room for a unit that lacks an active. It ends the handover of a lost active.
func reserveRoom(o *record.Order, at model.Member) { o.Quiesce, o.Target = false, at }

// releaseRoom undoes reserveRoom, and returns the member; zero if no room was reserved.
func releaseRoom(o *record.Order) (at model.Member) {
	if selection.AwaitsRoom(o) {
		at, o.Target = o.Target, model.Member{}
	}
	return at
}

// predecessor returns the member that has quiesced for the active, and is to become its standby.
func predecessor(o *record.Order) (member model.Member, found bool) {
	if o.Active == nil || o.Previous == nil {
		return model.Member{}, false
	}
	return o.Previous.Member, true
}

func keepPredecessor(o *record.Order, last *record.Activation) { o.Previous = bare(last) }

func dropPredecessor(o *record.Order) { o.Previous = nil }

// amend replaces the latest activation of an order by a copy that may be changed.
func amend(o *record.Order) *record.Activation {
	at := &o.Active
	if *at == nil {
		at = &o.Previous
	}
	*at = new(**at)
	return *at
}

// restarts says whether the active of a unit is told to quiesce for itself, because somebody has asked for that.
func restarts(o *record.Order) bool {
	return o.Active != nil && o.Quiesce && o.Target == o.Active.Member && !o.Renews
}
