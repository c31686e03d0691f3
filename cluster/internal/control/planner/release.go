package planner

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// advised returns an application with the longest timeouts that its agent advertises on any member.
func (c *census) advised(name string) spec.Application {
	a := c.spec.Applications[name]
	if a.OCF == "" {
		return a
	}
	var advice model.Timeouts
	for _, m := range c.members {
		if m.Program != nil {
			advice = advice.Longest(m.Program.Advice[a.OCF])
		}
	}
	return a.Advised(advice)
}

// advisedDelay is how much longer than by the specification an order may take, because agents advertise longer timeouts.
func (c *census) advisedDelay(u *unit) time.Duration {
	return u.rules.Together(func(name string) time.Duration {
		written := c.spec.Applications[name]
		if written.OCF == "" {
			return 0
		}
		a := c.advised(name)
		attempt := a.StartTimeout.Std() - written.StartTimeout.Std() + 3*(a.StopTimeout.Std()-written.StopTimeout.Std())
		return attempt * time.Duration(min(a.MaxRestarts(), 1000)+1)
	})
}

// releaseOf is how long after its lease an activation may hold something that outlives a kill. An earlier release of gendac has not noted that.
// A service that was left in maintenance is adopted, and not released.
func (c *census) releaseOf(u *unit, o *record.Order, a *record.Activation) time.Duration {
	if o.Maintenance != nil && o.Maintenance.Unguarded == a.Member.Name {
		return 0
	}
	return max(a.Release, c.releaseBy(u.rules))
}

// releaseBy is that time by the present specification. Most groups have none, and looking their applications up would slow each turn.
func (c *census) releaseBy(r *rules) time.Duration {
	if !r.outlives {
		return 0
	}
	return r.Release(c.advised)
}

// nextRelease is that time for the activation after last. A standby takes over by the definition that it has.
func (c *census) nextRelease(u *unit, member model.Member, last *record.Activation) time.Duration {
	release := c.releaseBy(u.rules)
	if last != nil && last.Release > release && u.standsByFormer(member) {
		return last.Release
	}
	return release
}

// seenStopped says whether a later process of an activation's member has probed all that could outlive the activation, and found it stopped.
func (c *census) seenStopped(u *unit, a *record.Activation) bool {
	latest := c.up(a.Member.Name)
	if latest == (model.Member{}) || latest == a.Member || u.startedOtherwise(a) {
		return false
	}
	return !slices.ContainsFunc(u.rules.Run, func(name string) bool {
		found := u.probe(latest, name).Role
		return c.spec.Applications[name].OutlivesKill() && found != app.FoundStopped && found != app.FoundStandby
	})
}

// Release returns how long after the member's lease the units that want a fence would wait without it.
func (p *Planner) Release(f Fence) (longest time.Duration) {
	for i := p.fencing.from(0); i >= 0; i = p.fencing.from(i + 1) {
		u := p.units[i]
		for _, a := range []*record.Activation{u.order.Active, u.order.Previous} {
			if a != nil && u.name.Group == f.Group && a.Member == f.Member {
				longest = max(longest, p.releaseOf(u, &u.order, a))
			}
		}
	}
	return longest
}
