package spec

import (
	"fmt"
	"maps"
	"slices"
)

// An idle field is one that is valid and changes nothing, if the condition holds.
type idle struct {
	field string
	holds bool
	why   string
}

func (l *linter) noEffect(where string, fields ...idle) {
	for _, f := range fields {
		if f.holds {
			l.warn("%s%s has no effect: %s", where, f.field, f.why)
		}
	}
}

// usage is what the groups make use of.
type usage struct {
	units     int
	fast      bool            // a group fails over fast
	placed    bool            // a group has a function, which may read labels and capacity
	spread    map[string]bool // labels
	named     map[string]bool // applications and roles that a group or a mode names
	stands    map[string]bool // applications of standby places
	told      map[string]bool // applications with a configuration
	lowest    map[string]int  // by capacity: the lowest priority of the groups that use it
	priority  map[int]bool
	modeRoles map[[2]string]bool // a mode, and an application that runs in it
}

func (u *usage) add(g Group, r *Rules) {
	u.units += max(g.Copies, 1)
	if g.Pinned {
		u.units += size(r.Tiers) - 1
	}
	u.fast, u.placed = u.fast || r.Fast, u.placed || g.Placement != ""
	u.spread[g.Spread], u.priority[g.Priority] = true, true
	for _, name := range slices.Concat(g.Run, g.StandbyRun) {
		u.named[name] = true
	}
	for _, app := range r.Standby {
		u.stands[app] = true
	}
	for app := range r.Config {
		u.told[app] = true
	}
	for dimension := range g.Uses {
		if lowest, has := u.lowest[dimension]; !has || g.Priority < lowest {
			u.lowest[dimension] = g.Priority
		}
	}
	for _, mode := range r.Modes {
		for _, app := range r.Run {
			u.modeRoles[[2]string{mode, app}] = true
		}
	}
}

// effects warns of fields without effect. Rules are those of the groups.
func (l *linter) effects(rules []*Rules) {
	u := &usage{
		spread: map[string]bool{}, named: map[string]bool{}, stands: map[string]bool{}, told: map[string]bool{},
		lowest: map[string]int{}, priority: map[int]bool{}, modeRoles: map[[2]string]bool{},
	}
	for i, g := range l.Groups {
		u.add(g, rules[i])
	}
	l.noEffect("",
		idle{"trust_refusals", l.TrustRefusals && !u.fast, "no group fails over fast"},
		idle{"move_budget", l.MoveBudget != "" && len(l.open) == 0 && l.Moves(u.units) >= u.units, "it lets all units move at once"},
		idle{"max_lost", l.MaxLost > 0 && len(l.open) == 0 && l.MaxLost >= len(l.Members)-(l.Voters()/2+1), "no majority is left when more members are lost"},
	)
	l.memberEffects(u)
	l.roleEffects(u)
	for _, name := range slices.Sorted(maps.Keys(l.Applications)) {
		l.applicationEffects(name, u)
	}
	for i, g := range l.Groups {
		l.standbyEffects(g, rules[i])
		l.groupEffects(g, rules[i], u)
	}
}

func (l *linter) memberEffects(u *usage) {
	if u.placed {
		return
	}
	for _, label := range slices.Sorted(maps.Keys(l.labels)) {
		l.noEffect("members: ", idle{join("labels", label), !u.spread[label] && !slices.Contains(wellKnownDomains, label), "no group has it under spread"})
	}
	for _, dimension := range slices.Sorted(maps.Keys(l.capacity)) {
		_, used := u.lowest[dimension]
		l.noEffect("members: ", idle{join("capacity", dimension), !used, "no group has it under uses"})
	}
}

func (l *linter) roleEffects(u *usage) {
	for _, mode := range slices.Sorted(maps.Keys(l.Modes)) {
		for _, name := range l.Modes[mode] {
			u.named[name] = true
			apps, role := l.Roles[name]
			runs := slices.ContainsFunc(apps, func(app string) bool { return u.modeRoles[[2]string{mode, app}] })
			l.noEffect("modes: "+mode+": ", idle{name, role && !runs, "no group runs only applications of the mode's roles"})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(l.Roles)) {
		l.noEffect("roles: ", idle{name, !u.named[name], "no group and no mode names it"})
	}
}

func (l *linter) applicationEffects(name string, u *usage) {
	a := l.Applications[name]
	address := a.VIP != nil && len(a.Expanded().Command) == 0
	// A unit has its own environment. Only commands that the user has put beside it get the application's.
	deaf := a.Systemd != "" && len(a.Promote) == 0
	unasked := (a.Check == nil || len(a.Check.Command) == 0) && (a.Ready == nil || len(a.Ready.Command) == 0) && (a.Probe == nil || len(a.Probe.Command) == 0)
	const ownUnit = "the unit's file says how it runs"
	once := a.Restart == Temporary && !u.stands[name]
	const neverAgain = "with restart: temporary the first end completes it"
	l.noEffect("applications: "+name+": ",
		idle{"restarts", once && a.MaxRestarts() != defaultRestarts, neverAgain},
		idle{"within", once && a.Within != defaultWithin, neverAgain},
		idle{"on_failure", once && a.OnFailure != MoveUnit, neverAgain},
		idle{"within", !once && a.MaxRestarts() == 0 && a.Within != defaultWithin, "restarts is 0"},
		idle{"restart: transient", a.Restart == Transient && (address || a.OCF != ""), "it never finishes by itself"},
		idle{"config", u.told[name] && address && unasked, "no process reads it"},
		idle{"config", u.told[name] && deaf && unasked, ownUnit},
		idle{"dir", a.Dir != "" && deaf && unasked, ownUnit},
		idle{"env", len(a.Env) > 0 && deaf && unasked, ownUnit},
		idle{"env_from", len(a.EnvFrom) > 0 && deaf && unasked, ownUnit},
		idle{"env_files", len(a.EnvFiles) > 0 && deaf && unasked, ownUnit},
		idle{"reload_signal", a.ReloadSignal != "" && !u.told[name], "it has no config"},
		idle{"limits.nproc", a.Limits != nil && a.Limits.NProc != nil && (a.User == "root" || a.User == "0"), "the kernel does not apply it to root"},
		idle{"follow", len(a.Follow) > 0 && !u.stands[name], "no standby runs it"},
	)
}

// standbyEffects warns of what promises more of a standby than it does.
func (l *linter) standbyEffects(g Group, r *Rules) {
	if g.Standby == 0 {
		return
	}
	where, measured := "groups: "+g.Name+": ", false
	written := &g.StandbyRun[0] != &g.Run[0] // the default is that very list
	for _, name := range r.Standby {
		a := l.Applications[name]
		if written && a.Guarded() && !a.HasRoles() {
			l.warn("%sstandbys start nothing for %s: only Go code and services that are promoted and demoted run there", where, name)
		}
	}
	for _, name := range r.Run {
		a := l.Applications[name]
		measured = measured || !a.Guarded() && slices.Contains(r.Standby, name) || a.Expanded().Probe != nil
		if a.Promotable && g.MaxLag != 0 {
			l.warn("%smax_lag refuses every switchover: the agent of %s reports neither a lag nor a position", where, name)
		}
	}
	values := map[string]bool{}
	for _, tier := range r.Tiers {
		for _, name := range tier {
			values[l.Members[name].Labels[g.Spread]] = true
		}
	}
	l.noEffect(where,
		idle{"max_lag", g.MaxLag != 0 && !measured, "no standby reports a lag or a position, which takes a probe command or Go code"},
		idle{"one_role", g.OneRole && g.Copies == 1, "the group has one unit"},
		idle{"replace_after", g.ReplaceAfter != 0 && !r.Open && size(r.Tiers) == g.Standby+1, "no other candidate could replace a standby"},
		idle{"spread", g.Spread != "" && !r.Open && len(values) == 1, fmt.Sprintf("the candidates do not differ in %s", g.Spread)},
	)
}

func (l *linter) groupEffects(g Group, r *Rules, u *usage) {
	packed := g.Standby > 0 || g.Placement != "" || g.Failover == Manual
	holds := slices.ContainsFunc(r.Run, func(name string) bool { return l.Applications[name].HoldsFailedStop() })
	victims := false
	for dimension := range g.Uses {
		victims = victims || u.lowest[dimension] < g.Priority
	}
	where := "groups: " + g.Name + ": "
	l.noEffect(where,
		idle{"packed", g.Packed != nil && *g.Packed != packed && len(r.Tiers) == 1 && g.AtStandby == "", "all candidates are in one tier"},
		idle{"exclusive", g.Exclusive && g.Copies == 1 && g.Spares == Spares{}, "the group has one unit"},
		idle{"priority", g.Priority != 0 && len(u.priority) == 1, "no group has another"},
		idle{"preempt", g.Preempt && !victims, "no group of a lower priority uses the same capacity"},
		idle{"fence_timeout", g.FenceTimeout != 0 && !g.FenceRequired && !holds, "the fence is not required, and no failed stop holds the unit"},
	)
	l.unorderedStack(g, r)
	l.unexpandedFence(g)
}
