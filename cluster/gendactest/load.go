package gendactest

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/gdict"
)

// A Cluster is the state that an Invariant can inspect. The simulation stands still meanwhile.
type Cluster struct {
	run *run
	// Rest is true once all faults are over and the cluster has recovered. Check then what only has to hold eventually.
	Rest bool
}

// Now returns the time since the run has begun.
func (c *Cluster) Now() time.Duration { return c.run.now() }

// Members returns the members whose processes are running, sorted by name.
func (c *Cluster) Members() []*Member {
	c.run.membersMu.Lock()
	members := slices.SortedFunc(maps.Values(c.run.members), byName)
	c.run.membersMu.Unlock()
	return slices.DeleteFunc(members, func(m *Member) bool { return m.dead.Load() })
}

// An Instance is one application in a role on a member.
type Instance struct {
	Name, Member string
	Role         app.Role
	Epoch        uint64
	Active       bool    // whether it may act now
	App          app.App // the value that the Registry has made
}

// Instances returns the instances on all running members, in the order in which they entered their roles.
func (c *Cluster) Instances() []Instance {
	var all []Instance
	for _, s := range c.run.judge.present() {
		if s.runs {
			all = append(all, Instance{s.instance, s.member.self.Name, s.start.Role, s.start.Epoch, s.acts(), s.app})
		}
	}
	return all
}

// Find returns an entry of the dictionary as the leader has it; false if there is none, or no leader.
func (c *Cluster) Find(key string) (gdict.Entry, bool) {
	m := c.run.leader()
	if m == nil {
		return gdict.Entry{}, false
	}
	return m.Dict().Find(key)
}

// look asks every invariant.
func (r *run) look(rest bool) {
	for _, i := range r.invariants {
		if err := i.holds(&Cluster{r, rest}); err != nil {
			r.judge.find("invariant "+i.name, "%s: %v", i.name, err)
		}
	}
}

// load begins all that calls the cluster as clients do.
func (r *run) load() {
	r.loading.Store(true)
	loads := r.loads
	for _, w := range r.writes {
		loads = append(slices.Clip(loads), load{writeInterval, func(ctx context.Context, m *Member) { _ = r.write(ctx, m, w) }})
	}
	for i, l := range loads {
		r.calls.Go(func() { r.repeat(uint64(i), l) })
	}
}

// repeat makes a call again and again, each beside the others, until the load ends.
func (r *run) repeat(which uint64, l load) {
	for r.loading.Load() {
		d := chance(r.seed, 2, which, uint64(r.now()))
		time.Sleep(l.every + d.between(0, l.every/10, time.Microsecond)) // so that not all happens at one instant
		members := (&Cluster{run: r}).Members()
		if len(members) == 0 || !r.loading.Load() {
			continue
		}
		r.calls.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), r.clientTime())
			defer cancel()
			if which < uint64(len(r.loads)) {
				r.seen.loadCalls.Add(1)
			}
			l.call(ctx, members[d.roll(len(members))])
		})
	}
}
