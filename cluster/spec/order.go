package spec

import (
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
)

const (
	// leastForHook is how long a guard lets a hook run, however short stop_timeout is.
	leastForHook = time.Second
	// toKill is what an ordered unit allows each guard for killing its process and ending.
	toKill = 500 * time.Millisecond
	// toReport is what a member's guard is allowed for telling the cluster that a probe has not confirmed a stop within the lease.
	toReport = time.Second
)

func (g *Group) ordered() bool { return g.Ordered != nil && *g.Ordered }

func (g *Group) checkOrdered() error {
	if g.ordered() && len(g.Phases) > 0 {
		return &Error{Field: "ordered", Value: "true", Problem: "does not go with phases, for which all applications start together"}
	}
	return nil
}

// cleansUp says whether a hook runs when the application's process has ended. The drivers of databases need none to give up their role.
func (a Application) cleansUp() bool {
	return a.OCF != "" || a.Systemd != "" || len(a.OnStop)+len(a.OnLost) > 0
}

// OutlivesKill says whether the application holds something, such as a mount, that only its stop gives up. A command with a probe may.
func (a Application) OutlivesKill() bool {
	needsItsStop := a.cleansUp() || a.endsByProbe() || !a.Guarded()
	return a.HoldsFailedStop() && needsItsStop
}

// lastStop is how long the application's stop may go on once the lease has ended.
func (a Application) lastStop() time.Duration {
	switch {
	case !a.Guarded():
		return a.StopTimeout.Std()
	case a.cleansUp():
		return max(a.StopTimeout.Std(), leastForHook)
	}
	return 0
}

// Release returns how long after the end of its lease an active place of these rules may still hold something that outlives a kill.
// Application looks an application of Run up. The result is zero for plain commands, addresses and the drivers of databases.
func (r *Rules) Release(application func(name string) Application) time.Duration {
	var longest time.Duration
	for at, name := range r.Run {
		a := application(name)
		if !a.OutlivesKill() {
			continue
		}
		own := a.lastStop()
		if a.endsByProbe() {
			own = max(own, toReport)
		}
		if r.Ordered {
			own += r.OrderOf(at, application).Later
		}
		longest = max(longest, own)
	}
	return longest
}

// OrderOf returns the place of the application Run[at] in an ordered unit.
func (r *Rules) OrderOf(at int, application func(name string) Application) app.Order {
	order := app.Order{Rank: at + 1}
	for _, name := range r.Run[at+1:] {
		later := application(name)
		order.Later = min(order.Later+min(later.lastStop(), longestWait)+toKill, longestWait)
		order.Code = order.Code || !later.Guarded()
	}
	return order
}

// longestWait bounds sums of timeouts, so that they cannot overflow.
const longestWait = 365 * 24 * time.Hour

// Together returns how long all applications of Run take, if each takes so long: the sum in an ordered unit, else the longest.
func (r *Rules) Together(takes func(name string) time.Duration) time.Duration {
	var all time.Duration
	for _, name := range r.Run {
		if one := min(takes(name), longestWait); r.Ordered {
			all = min(all+one, longestWait)
		} else {
			all = max(all, one)
		}
	}
	return all
}

// unorderedStack warns of a unit with several agents or systemd units that does not say whether their order matters.
func (l *linter) unorderedStack(g Group, r *Rules) {
	parts := slices.DeleteFunc(slices.Clone(r.Run), func(name string) bool { return l.Applications[name].OCF+l.Applications[name].Systemd == "" })
	if g.Ordered == nil && len(parts) > 1 {
		l.warn("groups: %s: %s and %s start and stop at the same time: say ordered: true if one needs the other, or ordered: false", g.Name, parts[0], parts[1])
	}
}

// unexpandedFence warns of the placeholders that other fields have, and a fence command has not.
func (l *linter) unexpandedFence(g Group) {
	for _, name := range []string{"${unit}", "${copy}", "${host}", "${group}"} {
		if slices.ContainsFunc(g.Fence, func(arg string) bool { return strings.Contains(arg, name) }) {
			l.warn("groups: %s: fence: %s is not replaced: only %s is", g.Name, name, FenceMember)
		}
	}
}
