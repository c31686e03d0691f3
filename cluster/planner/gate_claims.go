package planner

import (
	"slices"

	"github.com/gendac/gendac/cluster/model"
)

// gains are the resources that the next activation has and last has not held. Many units may run one application, so a unit keeps what
// it has whoever else claims it.
func (t *turn) gains(last *model.Activation) []resource {
	if last == nil || last.Released {
		return resources(t.works(t.rules.Run), t.rules.addresses)
	}
	if last.Definition == t.rules.Definition {
		return nil
	}
	return slices.DeleteFunc(resources(t.works(t.rules.Run), t.rules.addresses), func(r resource) bool {
		return slices.Contains(t.runOf(last), r.application) || slices.Contains(last.Addresses, r.address)
	})
}

// blocker returns a group whose claim keeps the unit from its next activation; empty if there is none.
func (t *turn) blocker(last *model.Activation) (group string, claimed resource) {
	if len(t.claims.of) == 0 {
		return "", claimed
	}
	wanted := t.gains(last)
	if len(wanted) > 0 && (last != nil || t.order.Epoch == 0) {
		wanted = append(wanted, renamed)
	}
	for _, r := range wanted {
		if holders := t.claims.holders(r); len(holders) > 0 {
			t.claims.waiting.put(t.index, true)
			return holders[0], r
		}
	}
	if t.newcomers(&t.order) > 0 {
		for _, holder := range t.claims.holders(dropped) {
			if holder != t.name.Group {
				t.claims.waiting.put(t.index, true)
				return holder, dropped
			}
		}
	}
	return "", claimed
}

// whyClaimed is the same as a reason.
func (t *turn) whyClaimed(last *model.Activation) string {
	group, r := t.blocker(last)
	if group == "" {
		return ""
	}
	if _, kept := t.spans[group]; kept && group != t.name.Group {
		return group + " has yet to give up " + r.String() + ", which it holds by an earlier version of the specification"
	}
	return group + " has yet to stop " + r.String() + " in units that the specification has no more"
}

// whyQuiesced says why a unit that has quiesced is not activated yet; empty if it can be.
func (t *turn) whyQuiesced(a *model.Activation) string {
	why := t.whyClaimed(a)
	if why == "" && len(t.surplus(a)) > 0 { // see blocksItsNeeds
		why, _ = t.lacksNeeds()
	}
	return why
}

// awaitsClaim says for which claim a running unit waits before it stops for a new activation; empty if there is none. Groups that wait
// for each other, as after a swap of addresses, all have to stop first, provided that all of them may.
func (t *turn) awaitsClaim() string {
	why := t.whyClaimed(t.order.Active)
	if why == "" {
		return ""
	}
	awaited := t.awaitedBy(t.name.Group, map[string]bool{})
	if awaited[t.name.Group] && !slices.ContainsFunc(t.wishes.all, func(w model.Wish) bool {
		return (w.What == model.Lock || w.What == model.Pause) && (w.Unit.Group == "" || awaited[w.Unit.Group])
	}) {
		return ""
	}
	return why
}

// swapReady says whether all groups that have to stop together with this one have renewed and tried their standbys. A group that stopped
// earlier would be down meanwhile, and for good if another one's new definition fails.
func (p *Planner) swapReady(group string) bool {
	if len(p.claims.of) == 0 {
		return true
	}
	awaited := p.awaitedBy(group, map[string]bool{})
	if !awaited[group] {
		return true
	}
	for name := range awaited {
		if of, kept := p.spans[name]; kept && (p.aging.in(of) >= 0 || p.rearming.in(of) >= 0 || p.trials.standbys.pending(of) || p.refuted.in(of) >= 0) {
			return false
		}
	}
	return true
}

// blocksItsNeeds says whether a group that the unit needs waits for a claim of the unit. Then the unit has to stop first.
func (t *turn) blocksItsNeeds() bool {
	if len(t.claims.of[t.unit]) == 0 {
		return false
	}
	t.claims.waiting.put(t.index, true)
	return slices.ContainsFunc(t.rules.ties.chain, func(n tie) bool { return t.awaitedBy(n.group, map[string]bool{})[t.name.Group] })
}

// awaitedBy adds the groups for whose claims a group may wait, directly or not.
func (p *Planner) awaitedBy(group string, found map[string]bool) map[string]bool {
	of, kept := p.spans[group]
	if !kept {
		return found
	}
	rules := p.units[of.first].rules
	wanted := resources(rules.Run, rules.addresses)
	if len(p.claims.groups[dropped]) > 0 && slices.ContainsFunc(p.units[of.first:of.end], func(u *unit) bool { return u.newcomers(&u.order) > 0 }) {
		wanted = append(wanted, dropped)
	}
	for _, r := range wanted {
		for holder := range p.claims.groups[r] {
			if holder != group && !found[holder] {
				found[holder] = true
				p.awaitedBy(holder, found)
			}
		}
	}
	return found
}
