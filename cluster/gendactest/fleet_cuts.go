package gendactest

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/spec"
)

// Cuts that leave the voters linked. They hold for the thin members that are in the fleet at their start.
const (
	cutThin   = "cut-thin"
	splitThin = "split-thin"
)

// yieldWithin is for how long a member may lead that no thin member reaches.
const yieldWithin = 25 * time.Second

var errNoThin = errors.New("there is no thin member")

// thinNames returns the members of thin types in an effective specification.
func thinNames(s *spec.Spec) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(fleetOf(s))), func(name string) bool { return !s.MemberTypes[s.Members[name].Type].Thin })
}

// drawPartialCuts has dice of its own, so that the other lines of a seed stay as they are.
func drawPartialCuts(seed uint64, within time.Duration, what *spec.Spec) (faults []fault) {
	if len(thinNames(what)) == 0 {
		return nil
	}
	const step = 10 * time.Millisecond
	d := chance(seed, 4, 1)
	if d.roll(3) == 0 {
		faults = append(faults, fault{at: d.between(0, within, step), what: splitThin, last: d.between(step, 15*time.Second, step)})
	}
	if d.roll(2) == 0 {
		server := pick(&d, append(slices.Repeat([]string{theLeader}, 6), what.Candidates()...))
		faults = append(faults, fault{at: d.between(0, within, step), what: cutThin, on: []string{server}, last: d.between(step, 2*yieldWithin, step)})
	}
	return faults
}

func waysBetween(some, others []string) (ways []way) {
	for _, a := range some {
		for _, b := range without(others, a) {
			ways = append(ways, way{a, b}, way{b, a})
		}
	}
	return ways
}

// splitThin excuses nothing: no unit needs a link between thin members.
func (r *run) splitThin() (end func(), err error) {
	thin := thinNames(r.spec)
	if len(thin) == 0 {
		return nil, errNoThin
	}
	r.judge.note("the thin members lose each other")
	heal := r.net.impair(condition{cuts: 1}, waysBetween(thin, thin)...)
	return func() {
		r.judge.note("the thin members reach each other again")
		heal()
	}, nil
}

// A thinCut separates the thin members from one server. It is a fault of those members only while that server leads.
type thinCut struct {
	run      *run
	server   string
	thin     []string
	causes   []*cause      // nil unless the server leads
	ledSince time.Duration // valid with causes
	isOver   bool
}

func (r *run) cutThin(server string) (end func(), err error) {
	c := &thinCut{run: r, server: server, thin: thinNames(r.spec)}
	if len(c.thin) == 0 {
		return nil, errNoThin
	}
	r.judge.note("the thin members lose %s", server)
	heal := r.net.impair(condition{cuts: 1}, waysBetween(c.thin, []string{server})...)
	struck := r.causes.open(cause{kind: shunned, member: server})
	c.watch()
	return func() {
		r.judge.note("the thin members reach %s again", server)
		c.isOver = true
		r.causes.end(c.causes)
		struck()
		heal()
	}, nil
}

func (c *thinCut) watch() {
	if c.isOver {
		return
	}
	r := c.run
	m := r.members[c.server]
	switch leads := m != nil && !m.dead.Load() && m.view().Phase == genleader.Leading; {
	case !leads:
		r.causes.end(c.causes)
		c.causes = nil
	case c.causes == nil:
		c.ledSince = r.now()
		for _, name := range c.thin {
			c.causes = append(c.causes, r.causes.begin(cause{kind: impaired, member: name})...)
		}
	case r.now()-c.ledSince > yieldWithin && c.couldYield(m):
		r.judge.find("cut", "%s still leads, although no thin member has reached it for %v", c.server, yieldWithin)
		return
	}
	r.plan(r.now()+missEvery, c.watch)
}

// couldYield says whether another voter could have led, and this cut has been the only fault for yieldWithin.
func (c *thinCut) couldYield(leader *Member) bool {
	r := c.run
	faults := r.causes.like(cause{kind: troubled | shunned, from: r.now() - yieldWithin, to: r.now()})
	hasHeir := slices.ContainsFunc(leader.view().Voters, func(v genleader.Member) bool { return v.Name != c.server && !r.spec.Members[v.Name].Witness })
	return hasHeir && len(faults) == len(c.causes)+1
}
