package vacancy

import (
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// Claims is the index of what units hold beyond their shares. It follows from stored orders and reports alone, so a new leader finds
// the same claims.
type Claims struct {
	of     map[model.Unit][]Resource
	groups map[Resource]map[string]int // how many units of each group hold the resource
}

// NewClaims returns an empty index.
func NewClaims() *Claims {
	return &Claims{of: map[model.Unit][]Resource{}, groups: map[Resource]map[string]int{}}
}

// Empty reports whether no unit has a claim.
func (c *Claims) Empty() bool { return len(c.of) == 0 }

// Has reports whether a unit has a claim.
func (c *Claims) Has(unit model.Unit) bool { return len(c.of[unit]) > 0 }

// Dropped reports whether a unit holds a removed application. Only then does Demand.Grows matter.
func (c *Claims) Dropped() bool { return len(c.groups[dropped]) > 0 }

// Put replaces the claims of a unit, and reports whether its group has gained or lost a resource by that.
func (c *Claims) Put(unit model.Unit, held []Resource) (gained, lost bool) {
	for _, r := range held {
		if c.groups[r] == nil {
			c.groups[r] = map[string]int{}
		}
		c.groups[r][unit.Group]++
		gained = gained || c.groups[r][unit.Group] == 1
	}
	for _, r := range c.of[unit] {
		c.groups[r][unit.Group]--
		if c.groups[r][unit.Group] == 0 {
			delete(c.groups[r], unit.Group)
			lost = true
		}
		if len(c.groups[r]) == 0 {
			delete(c.groups, r)
		}
	}
	if len(held) == 0 {
		delete(c.of, unit)
	} else {
		c.of[unit] = held
	}
	return gained, lost
}

func (c *Claims) holders(r Resource) []string { return slices.Sorted(maps.Keys(c.groups[r])) }

// A Claim is a resource that a group has yet to give up.
type Claim struct {
	Group    string
	Resource Resource
}

// Blocker returns a claim that keeps a unit from its activation after last, if there is one.
func (c *Claims) Blocker(s Share, o *record.Order, last *record.Activation) (Claim, bool) {
	if c.Empty() {
		return Claim{}, false
	}
	wanted := s.Gains(last, o.Completed)
	if len(wanted) > 0 && (last != nil || o.Epoch == 0) {
		wanted = append(wanted, renamed)
	}
	for _, r := range wanted {
		if holders := c.holders(r); len(holders) > 0 {
			return Claim{holders[0], r}, true
		}
	}
	if s.Newcomers(o) > 0 {
		for _, holder := range c.holders(dropped) {
			if holder != s.Rules.Group {
				return Claim{holder, dropped}, true
			}
		}
	}
	return Claim{}, false
}

// A Demand is what a group may wait for.
type Demand struct {
	Share
	Grows bool // one of its units has newcomers
}

// AwaitedBy returns the groups for whose claims a group may wait, directly or not. The group is among them if the waiting is circular,
// as after a swap of addresses. demand returns false for a group that the specification does not have.
func (c *Claims) AwaitedBy(group string, demand func(group string) (Demand, bool)) map[string]bool {
	found := map[string]bool{}
	for open := []string{group}; len(open) > 0; open = open[1:] {
		d, known := demand(open[0])
		if !known {
			continue
		}
		wanted := resources(d.Rules.Run, d.Addresses)
		if d.Grows {
			wanted = append(wanted, dropped)
		}
		for _, r := range wanted {
			for holder := range c.groups[r] {
				if holder != open[0] && !found[holder] {
					found[holder] = true
					open = append(open, holder)
				}
			}
		}
	}
	return found
}
