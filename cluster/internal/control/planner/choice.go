package planner

import (
	"iter"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/selection"
	"github.com/gendac/gendac/cluster/model"
)

// This file gathers the facts for package selection, and asks it for the next active.

// able yields the members that could be activated, best first, whatever their probes and the group's way of failing over say.
func (t *turn) able() iter.Seq[model.Member] {
	return t.choice.Successors(t.reserves(), t.unstarted())
}

// allowed yields those to which the unit may go without a further command.
func (t *turn) allowed() iter.Seq[model.Member] {
	if !t.rules.Manual {
		return t.able()
	}
	return func(yield func(model.Member) bool) {
		for member := range t.able() {
			if t.choice.MayFollow(member) && !yield(member) {
				return
			}
		}
	}
}

// successors yields those that the probes allow, too. Failover, drain, stop and preemption all take the first.
func (t *turn) successors() iter.Seq[model.Member] {
	if len(t.probed()) > 0 {
		return t.promotable(t.allowed())
	}
	return t.allowed()
}

// successor returns the first of them.
func (t *turn) successor() (model.Member, bool) { return t.instead(model.Member{}) }

// another says whether somebody else could be active.
func (t *turn) another(than model.Member) bool {
	_, found := t.instead(than)
	return found
}

// instead returns the first who could be active in the place of a member.
func (t *turn) instead(of model.Member) (model.Member, bool) {
	if len(t.probed()) > 0 {
		return firstBut(t.successors(), of.Name)
	}
	return t.choice.Successor(t.reserves(), t.unstarted(), of.Name)
}

// firstBut returns the first of some members that does not have a name.
func firstBut(members iter.Seq[model.Member], name string) (model.Member, bool) {
	for member := range members {
		if member.Name != name {
			return member, true
		}
	}
	return model.Member{}, false
}

// dismissal says why a process has to give back what it holds; Fit if it may keep it.
func (t *turn) dismissal(member model.Member) selection.Verdict {
	if code := t.choice.Dismissal(member); code != selection.Fit || !t.mayLack(member) {
		return selection.Verdict{Code: code}
	}
	name, lacks := t.lacks(member, t.rules.Run)
	if a := t.order.Active; a != nil && a.Member == member {
		name, lacks = t.unstartable(a)
	}
	if lacks && t.another(member) {
		return selection.Verdict{Code: selection.Lacks, Subject: name}
	}
	return selection.Verdict{}
}

func (t *turn) sentAway(member model.Member) bool { return t.dismissal(member).Code != selection.Fit }

// whySentAway says why a process has to give back what it holds.
func (t *turn) whySentAway(member model.Member) string {
	return t.say.obstacle(t.dismissal(member), member).Why
}
