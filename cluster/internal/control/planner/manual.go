package planner

import "github.com/gendac/gendac/cluster/model"

// command begins the Move by which a unit without an active goes on at a member where it would not by itself, or not yet. It returns
// who asked for that, for a reason.
func (t *turn) command(to model.Member) string {
	needed := t.rules.Manual || t.rules.FailoverDelay > 0 || t.forces(to)
	if !needed || !t.choice.CalledTo(to.Name) {
		return ""
	}
	w := t.asked.Command
	t.order.Wish = w.ID
	for s := range t.choice.Preferred(to.Name) {
		if t.rules.Returns && t.choice.Fit(s.Up) { // the command overrules the tiers
			t.order.Chosen = to.Name
		}
	}
	if w.Force {
		return ", and a move was forced" + asker(w)
	}
	return ", and a move was asked for" + asker(w)
}

// awaitsCommand returns the member to which a command could take a unit that has lost its active, if it needs one.
func (t *turn) awaitsCommand() (model.Member, bool) {
	started := t.last() != nil || t.order.Last != ""
	if !t.rules.Manual || !started || t.asked.Halted != nil {
		return model.Member{}, false
	}
	if _, found := t.successor(); found {
		return model.Member{}, false
	}
	return firstBut(t.promotable(t.able()), "")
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
	if name := was.stored(t.who).holder(); t.choice.IsCandidate(name) {
		o.Last = name
		t.step("keep it for "+name, "it replaces "+was.name.String()+", and fails over by command only")
	}
}
