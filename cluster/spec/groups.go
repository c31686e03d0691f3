package spec

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/gendac/gendac/cluster/internal/plural"
)

const (
	// maxUnits bounds the units of all groups together: each has an order in the dictionary.
	maxUnits = 100_000
	// maxAmount bounds a capacity and what is used of it, so that sums cannot overflow.
	maxAmount = 1 << 30
)

// A groupCheck rewrites the groups of a specification into the general form and checks them, one after the other.
type groupCheck struct {
	*Spec
	*roster
	units   int               // of the groups so far
	checked map[string]*Group // those groups
}

// checkGroups leaves all groups as they are written if it refuses one.
func (s *Spec) checkGroups() error {
	c := groupCheck{Spec: s, roster: s.roster(), checked: map[string]*Group{}}
	names, groups := make(map[string]int, len(s.Groups)), slices.Clone(s.Groups)
	for i := range groups {
		g := &groups[i]
		if err := checkName("name", g.Name); err != nil {
			return within(fmt.Sprintf("groups[%d].", i), err)
		}
		if j, taken := names[g.Name]; taken {
			return &Error{Field: fmt.Sprintf("groups[%d].name", i), Value: g.Name, Problem: fmt.Sprintf("duplicate name: groups[%d] has it already", j)}
		}
		names[g.Name] = i
	}
	for _, followers := range []bool{false, true} { // who follows another group takes over what that one has
		for i := range groups {
			g := &groups[i]
			if (g.AtStandby+g.AtSpares != "") != followers {
				continue
			}
			if err := c.group(g); err != nil {
				return within(fmt.Sprintf("groups[%d].", i), err)
			}
			c.checked[g.Name] = g
		}
	}
	if err := c.checkSequence(groups, names); err != nil {
		return err
	}
	s.Groups = groups
	return nil
}

// within puts the field of an error about a part behind the name of the whole.
func within(whole string, err error) error {
	if e, ok := errors.AsType[*Error](err); ok {
		e.Field = whole + e.Field
	}
	return err
}

func (c *groupCheck) group(g *Group) error {
	at, err := g.generalize()
	if err != nil {
		return err
	}
	if err := c.follows(g); err != nil {
		return err
	}
	on, err := c.candidates(g, &at)
	if err != nil {
		return err
	}
	run, err := c.applications(at.run, g.Run)
	if err != nil {
		return err
	}
	if g.Pinned {
		err = g.checkPinned(at)
	} else {
		err = c.places(g, at, on, run)
	}
	if err != nil {
		return err
	}
	if err := c.count(g, at, on); err != nil {
		return err
	}
	if err := c.uses(g); err != nil {
		return err
	}
	if err := c.configs(g); err != nil {
		return err
	}
	if err := c.phases(g); err != nil {
		return err
	}
	if g.Placement != "" {
		if err := checkName("placement", g.Placement); err != nil {
			return err
		}
	}
	if err := checkDuration("min_healthy", g.minHealthy()); err != nil {
		return err
	}
	optsOut := g.RebalanceAfter == Never && len(c.MemberTypes) > 0 // a member of 0.8 refuses it without member types
	if err := checkDuration("rebalance_after", g.RebalanceAfter); err != nil && !optsOut {
		return err
	}
	if err := checkDuration("max_lag", g.MaxLag); err != nil {
		return err
	}
	if err := checkDuration("return_after", g.ReturnAfter); err != nil || g.FailoverDelay == Never {
		return err
	}
	return checkDuration("failover_delay", g.FailoverDelay)
}

// candidates returns the members that On and Types mean, and leaves only On.
func (c *groupCheck) candidates(g *Group, at *fields) ([]Tier, error) {
	for i, name := range g.Types {
		problem := ""
		if _, known := c.ofType[name]; !known {
			problem = "unknown type: no member has it under type"
		} else if slices.Contains(g.Types[:i], name) {
			problem = "stands here twice"
		}
		if problem != "" {
			return nil, &Error{Field: fmt.Sprintf("types[%d]", i), Value: name, Problem: problem}
		}
	}
	types := g.Types
	g.Types = nil
	if len(g.On) == 0 && len(types) > 0 {
		g.On = []Tier{types}
		return c.tiers(g.On)
	}
	on, err := c.tiers(g.On)
	if err != nil || len(types) == 0 {
		return on, within(at.on, err)
	}
	for _, name := range slices.Concat(g.On...) {
		if c.open[name] && !slices.Contains(types, name) {
			return nil, &Error{Field: at.on, Value: name, Problem: "is none of the types that the group has under types: take it out, or leave types out"}
		}
	}
	for _, tier := range on {
		for _, name := range tier {
			if !slices.Contains(types, c.members[name].Type) {
				return nil, &Error{Field: at.on, Value: name, Problem: "is of none of the types that the group has under types: take it out, or leave types out"}
			}
		}
	}
	return on, nil
}

// applications resolves what a place runs, and refuses what is unknown or comes twice.
func (c *groupCheck) applications(field string, names []string) (map[string]bool, error) {
	if len(names) == 0 && field == "run" {
		return nil, &Error{Field: field, Problem: "names no application: give the group run, or one of pair, singleton, pool and each_member"}
	}
	if len(names) == 0 {
		return nil, &Error{Field: field, Problem: "names no application"}
	}
	seen := make(map[string]bool, len(names))
	for i, name := range names {
		role, isRole := c.Roles[name]
		if _, isApp := c.Applications[name]; !isApp && !isRole {
			problem := "unknown application or role: it is under neither applications nor roles"
			if name == "" {
				problem = "the name is empty"
			}
			return nil, &Error{Field: fmt.Sprintf("%s[%d]", field, i), Value: name, Problem: problem}
		}
		if !isRole {
			role = names[i : i+1]
		}
		for _, app := range role {
			if seen[app] {
				return nil, &Error{Field: fmt.Sprintf("%s[%d]", field, i), Value: app, Problem: "duplicate slot: the application is in this list already"}
			}
			seen[app] = true
		}
	}
	return seen, nil
}

// checkPinned refuses what says where units go that go nowhere.
func (g *Group) checkPinned(at fields) error {
	const instead = "it has one unit on each member, which stays there"
	if err := refuse("does not go with "+at.pinned,
		clash{"copies", g.Copies != 0, instead},
		clash{"standby", g.Standby != 0, instead},
		clash{"standby_run", len(g.StandbyRun) > 0, instead},
		clash{"standby_on", len(g.StandbyOn) > 0, instead},
		clash{"packed", g.Packed != nil, instead},
		clash{"exclusive", g.Exclusive, instead},
		clash{"one_role", g.OneRole, instead},
		clash{"spares", g.Spares != Spares{}, instead},
		clash{"max_lag", g.MaxLag != 0, instead},
		clash{"return_after", g.ReturnAfter != 0, instead},
		clash{"rebalance_after", g.RebalanceAfter != 0, instead},
		clash{"placement", g.Placement != "", instead},
		clash{"spread", g.Spread != "", instead},
		clash{"replace_after", g.ReplaceAfter != 0, instead},
		clash{"floor", g.Floor != 0, instead},
		clash{"failover", g.Failover != "", instead},
		clash{"fence", len(g.Fence) > 0, instead},
		clash{"fence_required", g.FenceRequired, instead},
		clash{"fence_timeout", g.FenceTimeout != 0, instead},
		clash{"failover_delay", g.FailoverDelay != 0 && g.FailoverDelay != Never, instead},
	); err != nil {
		return err
	}
	g.FailoverDelay = Never
	return nil
}

// places checks how many places units have and who may hold them, and fills the defaults.
func (c *groupCheck) places(g *Group, at fields, on []Tier, run map[string]bool) error {
	fillZero(&g.Copies, 1)
	if g.Packed == nil {
		g.Packed = new(g.Standby > 0 || g.Placement != "" || g.Failover == Manual)
	}
	if err := g.checkManual(); err != nil {
		return err
	}
	if err := checkCommand("fence", g.Fence); err != nil {
		return err
	}
	if err := g.checkFenceOptions(); err != nil {
		return err
	}
	if len(g.Fence) > 0 && c.allFast(c.resolve(g.Run)) {
		return &Error{Field: "fence", Problem: "all applications of the group are fast, which wait for nothing: take it out, or make one of them safe"}
	}
	switch {
	case g.Copies < 0:
		return &Error{Field: at.copies, Value: strconv.Itoa(g.Copies), Problem: "must be at least 1"}
	case g.Spares.Min < 0:
		return &Error{Field: at.spares, Value: strconv.Itoa(g.Spares.Min), Problem: "may not be negative"}
	case g.Spares.Max < g.Spares.Min:
		return &Error{Field: at.spares + ".max", Value: strconv.Itoa(g.Spares.Max), Problem: "must be at least min"}
	case g.Standby < 0:
		return &Error{Field: "standby", Value: strconv.Itoa(g.Standby), Problem: "may not be negative"}
	case g.Placement != "" && !*g.Packed:
		return &Error{Field: "packed", Value: "false", Problem: "does not go with placement: what runs stays where the function has placed it"}
	case g.Placement != "" && g.RebalanceAfter != 0:
		return &Error{Field: "rebalance_after", Value: g.RebalanceAfter.String(), Problem: "does not go with placement: what runs stays where the function has placed it"}
	case g.Spread != "" && !c.labels[g.Spread] && !c.onOpenType(g):
		return &Error{Field: "spread", Value: g.Spread, Problem: "unknown label: no member has it under labels"}
	case g.Standby == 0:
		const instead = "give their number under standby too"
		return refuse("the group has no standbys",
			clash{"standby_run", len(g.StandbyRun) > 0, instead},
			clash{"standby_on", len(g.StandbyOn) > 0, instead},
			clash{"one_role", g.OneRole, instead},
			clash{"replace_after", g.ReplaceAfter != 0, instead},
			clash{"floor", g.Floor != 0, instead},
			clash{"max_lag", g.MaxLag != 0, instead},
		)
	}
	if err := g.checkReplacement(); err != nil {
		return err
	}
	return c.standbys(g, at, on, run)
}

// checkManual refuses what has a unit move by itself, for a group that does not.
func (g *Group) checkManual() error {
	switch {
	case g.Failover == "":
		return nil
	case g.Failover != Manual:
		return &Error{Field: "failover", Value: string(g.Failover), Problem: "a group may have manual here; safe and fast are for its applications"}
	}
	return refuse("does not go with failover: manual",
		clash{"packed", !*g.Packed, "the unit would go to a better member by itself"},
		clash{"failover_delay", g.FailoverDelay != 0, "the unit waits for its member, or for a command"},
		clash{"rebalance_after", g.RebalanceAfter != 0, "the unit would go to another member by itself"},
		clash{"preempt", g.Preempt, "others would make room where nobody has ordered the unit"},
	)
}

func (c *groupCheck) standbys(g *Group, at fields, on []Tier, run map[string]bool) error {
	standbyOn, field := on, at.on
	if len(g.StandbyOn) > 0 {
		var err error
		field = "standby_on"
		if standbyOn, err = c.tiers(g.StandbyOn); err != nil {
			return within(field, err)
		}
	}
	if most := min(size(standbyOn), size(c.union(on, standbyOn))-1); g.Standby > most && !c.onOpenType(g) {
		return &Error{Field: field, Problem: fmt.Sprintf(
			"too few members: beside the active one %d can stand by, and the group wants %s", most, plural.Of(g.Standby, "standby"))}
	}
	if &standbyOn[0] == &on[0] {
		g.StandbyOn = nil // it says what is so by default
	}
	if len(g.StandbyRun) == 0 {
		g.StandbyRun = g.Run
		return nil
	}
	if _, err := c.applications(at.standbyRun, g.StandbyRun); err != nil {
		return err
	}
	for i, name := range g.StandbyRun {
		for _, app := range c.resolve([]string{name}) {
			if !run[app] {
				return &Error{Field: fmt.Sprintf("%s[%d]", at.standbyRun, i), Value: app, Problem: "stands by for nothing: " + at.run + " does not name it"}
			}
		}
	}
	return nil
}

// count adds the units of the group to those before it.
func (c *groupCheck) count(g *Group, at fields, on []Tier) error {
	field, n := at.copies, g.Copies
	if g.Pinned {
		field, n = at.pinned, size(on)
	}
	if n > maxUnits-c.units {
		return &Error{Field: field, Value: strconv.Itoa(n), Problem: fmt.Sprintf(
			"too many units: the groups before it have %d, and all groups together may have %d", c.units, maxUnits)}
	}
	c.units += n
	return nil
}

func (c *groupCheck) uses(g *Group) error {
	if len(g.Uses) == 0 {
		return refuse("belongs to uses", clash{"preempt", g.Preempt, "a unit that uses no capacity finds room without it"})
	}
	for _, name := range slices.Sorted(maps.Keys(g.Uses)) {
		field, n := join("uses", name), g.Uses[name]
		if !c.capacity[name] && !c.onOpenType(g) {
			return &Error{Field: field, Value: strconv.Itoa(n), Problem: "unknown capacity: no member has it under capacity"}
		}
		if n < 1 || n > maxAmount {
			return &Error{Field: field, Value: strconv.Itoa(n), Problem: fmt.Sprintf("want 1 to %d", maxAmount)}
		}
	}
	return nil
}
