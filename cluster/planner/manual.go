package planner

import (
	"cmp"
	"fmt"

	"github.com/gendac/gendac/cluster/model"
)

// command begins the Move by which a unit goes on at a member that it would not go to by itself, and returns who asked for it, for a reason.
func (t *turn) command(to model.Member) string {
	if !t.rules.Manual && !t.forces(to) || !t.choice.CalledTo(to.Name) {
		return ""
	}
	t.order.Wish = t.asked.Command.ID
	if t.asked.Command.Force {
		return ", and a move was forced" + asker(t.asked.Command)
	}
	return ", and a move was asked for" + asker(t.asked.Command)
}

// awaitsCommand says by which command a unit can go on that has lost its active; empty if it needs none, or there is none.
func (t *turn) awaitsCommand() string {
	o := &t.order
	last := cmp.Or(o.Active, o.Previous)
	if !t.rules.Manual || last == nil && o.Last == "" || t.asked.Halted != nil {
		return ""
	}
	if _, found := t.successor(); found {
		return ""
	}
	for member := range t.promotable(t.able()) {
		return fmt.Sprintf("%s, and the group fails over by command only. To make %s active: gendac move %v %[2]s", t.say.notBack(last), member.Name, t.name)
	}
	return ""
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
	if t.choice.IsCandidate(name) {
		o.Last = name
		t.step("keep it for "+name, "it replaces "+was.name.String()+", and fails over by command only")
	}
}
