package planner

import (
	"time"

	"github.com/gendac/gendac/cluster/model"
)

// unfit says why member may not become active; empty when it may.
func (t *turn) unfit(member model.Member) string { return t.obstacle(active, member).Why }

// obstacle says what keeps a process from a place of the unit. Without one the code is empty.
func (t *turn) obstacle(place place, member model.Member) model.Elsewhere {
	seat, known := t.seatOf[member.Name]
	found := model.Elsewhere{Member: member.Name}
	say := func(code model.Obstacle, why string) model.Elsewhere {
		found.Code, found.Why = code, why
		return found
	}
	if t.removed {
		return t.sent(member)
	}
	if !known || t.candidatesFor(place).of[seat] == 0 {
		return say(model.NotCandidate, member.Name+" is no candidate")
	}
	if t.seats[seat].up != member {
		return say(model.OutOfContact, t.describe(member))
	}
	if sent := t.sent(member); sent.Code != model.NoObstacle {
		return sent
	}
	if place == active && t.pinned != "" && member.Name != t.pinned {
		return say(model.InMaintenance, t.whyPinned())
	}
	if t.paused != nil && !t.keeps(member) {
		found.Wish, found.Until = t.paused.ID, t.paused.Until
		return say(model.IsPaused, t.name.String()+" is paused"+asker(t.paused)+", and "+member.Name+" has held no place of it")
	}
	if why := t.unable(member, t.rules.Run); why != "" {
		return say(model.LacksIt, why)
	}
	if f, avoided := t.avoided(member); avoided {
		found.Until = f.Until
		return say(model.HasFailed, f.String()+", it is tried again at "+clock(f.Until))
	}
	if t.rules.limited {
		if why := t.full(place, &t.seats[seat]); why != "" {
			return say(model.NoRoom, member.Name+" "+why)
		}
	}
	return found
}

// sentAway says why a process that is in contact is to give back what it holds; empty if it may keep it.
func (t *turn) sentAway(member model.Member) string { return t.sent(member).Why }

func (t *turn) sent(member model.Member) model.Elsewhere {
	if ordered := t.ordered(member); ordered.Code != model.NoObstacle {
		return ordered
	}
	if t.mayLack(member) && t.unableAt(member) != "" && t.another(member) {
		return model.Elsewhere{Member: member.Name, Code: model.LacksIt, Why: t.unableAt(member)}
	}
	return model.Elsewhere{}
}

// ordered says the same if somebody has ordered it, be it by the specification.
func (t *turn) ordered(member model.Member) model.Elsewhere {
	asked := func(code model.Obstacle, w *model.Wish, why string) model.Elsewhere {
		return model.Elsewhere{Member: member.Name, Code: code, Why: why + asker(w), Until: w.Until, Wish: w.ID}
	}
	if t.halted != nil {
		return model.Elsewhere{Member: member.Name, Code: model.IsHalted, Why: t.whyHalted(), Until: t.halted.Until, Wish: t.halted.ID}
	}
	if seat, known := t.seatOf[member.Name]; known && t.taken(&t.seats[seat]) {
		return model.Elsewhere{Member: member.Name, Code: model.NoRoom, Why: member.Name + " has a place of " + t.rules.AtSpares}
	}
	if t.leavers[member] {
		return model.Elsewhere{Member: member.Name, Code: model.Leaving, Why: t.call(member) + " is about to leave"}
	}
	if seat, known := t.seatOf[member.Name]; !known || seat >= len(t.spec.Members) {
		return model.Elsewhere{Member: member.Name, Code: model.NotCandidate, Why: "the specification has no member " + member.Name}
	}
	if w, barred := t.barred(member.Name); barred {
		return asked(model.IsBarred, w, member.Name+" is barred from it")
	}
	if w, blocked := t.blocked(member.Name); blocked {
		found := asked(model.IsBlocked, &w, member.Name+" is blocked")
		if w.What == model.Drain {
			found.Until = time.Time{} // its time is for becoming empty
		}
		return found
	}
	return model.Elsewhere{}
}
