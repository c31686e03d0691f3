package planner

import (
	"cmp"
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// After an apply, a unit may still hold an application or an address that the specification no longer gives it. That is a claim. Claims
// follow from stored orders and reports alone, so a new leader finds the same ones. gate_claims.go has who waits for them.

// A resource is an application or an address.
type resource struct {
	application, address string
	dropped              bool
}

// renamed stands for an application that was removed together with its unit: any new one may be the same under another name.
var renamed = resource{}

// dropped stands for an application that was removed from a unit in which no other takes its place: a new one of another group may be the same.
var dropped = resource{dropped: true}

func (r resource) String() string { return cmp.Or(r.application, r.address, "a removed application") }

// claims is the index of all claims.
type claims struct {
	of      map[*unit][]resource
	groups  map[resource]map[string]int // how many units of each group hold it
	waiting set                         // units whose latest turn depended on claims
}

func newClaims(units int) claims {
	return claims{of: map[*unit][]resource{}, groups: map[resource]map[string]int{}, waiting: newSet(units)}
}

// put replaces the claims of a unit, and says whether its group has gained or lost a resource by that.
func (c *claims) put(u *unit, held []resource) (gained, lost bool) {
	group := u.name.Group
	for _, r := range held {
		if c.groups[r] == nil {
			c.groups[r] = map[string]int{}
		}
		c.groups[r][group]++
		gained = gained || c.groups[r][group] == 1
	}
	for _, r := range c.of[u] {
		if c.groups[r][group]--; c.groups[r][group] == 0 {
			delete(c.groups[r], group)
			lost = true
		}
	}
	if len(held) == 0 {
		delete(c.of, u)
	} else {
		c.of[u] = held
	}
	return gained, lost
}

// holders are the groups that claim a resource, by name.
func (c *claims) holders(r resource) []string { return slices.Sorted(maps.Keys(c.groups[r])) }

// surveyClaims updates the claims of the touched units, before any is planned. A claim ends only when the order without it is stored:
// the order of the unit that waits could otherwise be stored alone.
func (p *Planner) surveyClaims() {
	var gained, lost bool
	for i := p.touched.from(0); i >= 0; i = p.touched.from(i + 1) {
		u := p.units[i]
		held := p.claimed(u, &u.order)
		if u.before != nil {
			held = append(held, p.claimed(u, u.before)...)
		}
		more, fewer := p.claims.put(u, held)
		gained, lost = gained || more, lost || fewer
	}
	if gained {
		p.touchAll()
	} else if lost {
		p.touched.add(p.claims.waiting)
	}
}

// claimed are the claims of a unit by one order.
func (p *Planner) claimed(u *unit, o *model.Order) (held []resource) {
	switch a := cmp.Or(o.Active, o.Previous); {
	case a != nil && !a.Released:
		held = u.surplus(a)
	case a == nil && u.removed && !o.Empty():
		for _, name := range p.stillRuns(u, o) {
			held = append(held, resource{application: name})
		}
	}
	unknown := 0
	for _, r := range held {
		if _, known := p.spec.Applications[r.application]; r.application != "" && !known {
			unknown++
		}
	}
	switch {
	case unknown == 0:
	case u.removed:
		held = append(held, renamed)
	case unknown > u.newcomers(o):
		held = append(held, dropped)
	}
	return held
}

// newcomers counts the applications that the specification has given to a unit since its latest activation.
func (u *unit) newcomers(o *model.Order) (n int) {
	a := cmp.Or(o.Active, o.Previous)
	if a == nil && o.Epoch == 0 {
		return len(u.rules.Run)
	}
	if a == nil || a.Definition == u.rules.Definition || len(a.Apps) == 0 {
		return 0
	}
	for _, name := range u.rules.Run {
		if !slices.Contains(a.Apps, name) && !slices.Contains(o.Completed, name) {
			n++
		}
	}
	return n
}

// surplus is what an activation was given and the specification no longer gives its unit.
func (u *unit) surplus(a *model.Activation) []resource {
	if u.removed {
		return resources(a.Apps, a.Addresses)
	}
	if a.Definition == u.rules.Definition {
		return nil
	}
	return slices.DeleteFunc(resources(a.Apps, a.Addresses), func(r resource) bool {
		return slices.Contains(u.rules.Run, r.application) || slices.Contains(u.rules.addresses, r.address)
	})
}

func resources(applications, addresses []string) (all []resource) {
	for _, name := range applications {
		all = append(all, resource{application: name})
	}
	for _, address := range addresses {
		all = append(all, resource{address: address})
	}
	return all
}

// addressesOf are the virtual IP addresses of some applications, in canonical form.
func addressesOf(s *spec.Spec, applications []string) (addresses []string) {
	for _, name := range applications {
		if vip := s.Applications[name].VIP; vip != nil {
			prefix, _ := vip.Prefix() // the specification is valid
			addresses = append(addresses, prefix.Addr().String())
		}
	}
	return addresses
}

// updateClaims releases what an activation held once it has ended, if the unit does not go on at once. It also adds the addresses to an
// activation that a leader of an earlier release has stored without them.
func (t *turn) updateClaims() {
	o := &t.order
	a := cmp.Or(o.Active, o.Previous)
	if a == nil || a.Released || t.removed {
		return
	}
	if len(a.Addresses) == 0 && len(t.rules.addresses) > 0 && a.Definition.Starts() == t.rules.Definition.Starts() {
		t.amend().Addresses = t.rules.addresses
		t.step("record the addresses of "+a.Member.String(), "its order does not name them")
	}
	if held := t.surplus(a); len(held) > 0 && (t.ended(a) || t.gone(a.Member)) {
		waits := t.waits
		if why, safe := t.safe(a); safe {
			t.amend().Released = true
			t.step("give up "+held[0].String(), why)
		}
		t.waits = waits
	}
}

// amend replaces the latest activation by a copy that may be changed.
func (t *turn) amend() *model.Activation {
	at := &t.order.Active
	if *at == nil {
		at = &t.order.Previous
	}
	*at = new(**at)
	return *at
}
