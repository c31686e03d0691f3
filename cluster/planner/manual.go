package planner

import (
	"cmp"
	"fmt"
	"iter"

	"github.com/gendac/gendac/cluster/model"
)

// successors yields those that could be activated and may be.
func (t *turn) successors() iter.Seq[model.Member] {
	if len(t.probed()) > 0 {
		return t.promotable(t.allowed())
	}
	return t.allowed()
}

// allowed yields the same, whatever their probes say.
func (t *turn) allowed() iter.Seq[model.Member] {
	if !t.rules.Manual {
		return t.able()
	}
	return func(yield func(model.Member) bool) {
		for member := range t.able() {
			if t.mayFollow(member) && !yield(member) {
				return
			}
		}
	}
}

// mayFollow says whether a unit that fails over by command only may go to a member: back to its own, where somebody wants it, and anywhere if
// somebody has sent it away from where it was.
func (t *turn) mayFollow(member model.Member) bool {
	o := &t.order
	last := cmp.Or(o.Active, o.Previous)
	if last == nil {
		return o.Last == "" || o.Last == member.Name || t.isCalledTo(member) || t.ordered(model.Member{Name: o.Last}).Code != model.NoObstacle
	}
	return last.Member.Name == member.Name || o.Quiesce && o.Target == member || t.isCalledTo(member) ||
		t.state(last.Member) == model.Left || t.ordered(last.Member).Code != model.NoObstacle
}

// isCalledTo says whether a Move to a member is open that the unit has not begun.
func (t *turn) isCalledTo(member model.Member) bool {
	w := t.asked.order
	return w != nil && w.What == model.Move && w.Member == member.Name && w.ID > t.order.Wish
}

// command begins the Move by which a unit goes on at a member that it would not go to by itself, and returns who asked for it, for a reason.
func (t *turn) command(to model.Member) string {
	if !t.rules.Manual && !t.forces(to) || !t.isCalledTo(to) {
		return ""
	}
	t.order.Wish = t.asked.order.ID
	if t.asked.order.Force {
		return ", and a move was forced" + asker(t.asked.order)
	}
	return ", and a move was asked for" + asker(t.asked.order)
}

// awaitsCommand says by which command a unit can go on that has lost its active; empty if it needs none, or there is none.
func (t *turn) awaitsCommand() string {
	o := &t.order
	last := cmp.Or(o.Active, o.Previous)
	if !t.rules.Manual || last == nil && o.Last == "" || t.halted != nil {
		return ""
	}
	if _, found := t.successor(); found {
		return ""
	}
	for member := range t.promotable(t.able()) {
		return fmt.Sprintf("%s, and the group fails over by command only. To make %s active: gendac move %v %[2]s", t.whyNotBack(last), member.Name, t.name)
	}
	return ""
}

// whyNotBack says why the unit does not go on at the member that had it last.
func (t *turn) whyNotBack(last *model.Activation) string {
	if last == nil {
		why := t.order.Last + " is not in contact"
		if member := t.up(t.order.Last); member != (model.Member{}) {
			why = t.unfit(member)
		}
		return "it was last active on " + t.order.Last + ", " + why
	}
	if f, failed := t.failure(last.Member.Name); failed && !t.gone(last.Member) {
		return f.String()
	}
	return t.describe(last.Member)
}

// inheritMember ties a new manual unit to the member of the unit that it replaces: renaming a group is no command to fail over.
func (t *turn) inheritMember() {
	o := &t.order
	if !t.rules.Manual || o.Epoch > 0 || o.Last != "" {
		return
	}
	claim, _ := t.blocker(nil)
	was := t.named[model.Unit{Group: claim.Group, Copy: t.name.Copy}]
	if was == nil {
		return
	}
	name := was.order.Last
	if a := cmp.Or(was.order.Active, was.order.Previous); a != nil {
		name = a.Member.Name
	}
	if t.isCandidate(name) {
		o.Last = name
		t.step("keep it for "+name, "it replaces "+was.name.String()+", and fails over by command only")
	}
}
