package gendactest

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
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
	if r.writes != nil {
		loads = append(slices.Clip(loads), load{200 * time.Millisecond, r.write})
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
			ctx, cancel := context.WithTimeout(context.Background(), callTime)
			defer cancel()
			l.call(ctx, members[d.roll(len(members))])
		})
	}
}

// An account is what was written by a Writes, and acknowledged.
type account struct {
	mu    sync.Mutex
	last  int
	acked []acknowledged
}

type acknowledged struct {
	key string
	at  time.Duration
}

func (r *run) write(ctx context.Context, m *Member) {
	r.kept.mu.Lock()
	r.kept.last++
	key := fmt.Sprintf("w%d", r.kept.last)
	r.kept.mu.Unlock()
	if err := r.writes.write(ctx, m, key); err != nil {
		return // it may be there or not
	}
	r.kept.mu.Lock()
	defer r.kept.mu.Unlock()
	r.kept.acked = append(r.kept.acked, acknowledged{key, r.now()})
}

// judgeWrites asks for everything that was acknowledged.
func (r *run) judgeWrites() {
	if r.writes == nil {
		return
	}
	lost := 0
	for _, a := range r.kept.acked {
		ctx, cancel := context.WithTimeout(context.Background(), callTime)
		there, err := r.writes.read(ctx, (&Cluster{run: r}).Members()[0], a.key)
		cancel()
		switch {
		case err != nil:
			r.judge.find("read", "the write %s cannot be read although all is well: %v", a.key, err)
			return
		case !there && lost == 0:
			r.judge.find("lost", "the write %s is lost. It was acknowledged at %.3fs", a.key, a.at.Seconds())
			fallthrough
		case !there:
			lost++
		}
	}
	if lost > 1 {
		r.judge.note("%d of %d acknowledged writes are lost", lost, len(r.kept.acked))
	}
}
