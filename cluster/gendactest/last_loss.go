package gendactest

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/cluster/spec"
)

// loseMinority is the verb that ends a run: the cluster comes to rest, and loses a minority for good. Other faults heal, and so hide a
// failover that is late or never comes. After this one, only the specification decides what is due, and none of the excuses applies.
const loseMinority = "lose-minority"

// failoverMargin is added to the manual's time of a failover, for the messages and disk writes of its order.
const failoverMargin = 250 * time.Millisecond

// probation is the longest time for which a member has to be healthy before it gets a vote, by docs/operate/open-membership.md.
const probation = 5 * time.Second

// A loss is the members that are lost for good.
type loss struct {
	members   []string
	hasLeader bool
}

// failsOver says whether a unit is promised a successor on any candidate that survives.
func failsOver(u spec.Unit) bool {
	return !u.Manual && u.FailoverDelay != spec.Never && !u.FenceRequired && !competes(u) && u.Placement == ""
}

// spares says whether a candidate of a unit survives.
func (l loss) spares(u spec.Unit) bool {
	return slices.ContainsFunc(slices.Concat(u.Tiers...), func(name string) bool { return !slices.Contains(l.members, name) })
}

// failoverTime is how long after the loss the successor of a unit has to start, by docs/reference/failure.md.
func (l loss) failoverTime(u spec.Unit, timing spec.Timing) time.Duration {
	within := timing.StartAfter.Std() + u.FailoverDelay.Std()
	if l.hasLeader {
		within += 2 * timing.Election.Std()
	}
	return within
}

// endWithLoss carries out the line lose-minority, if the script has it.
func (r *run) endWithLoss() {
	i := slices.IndexFunc(r.script.faults, func(f fault) bool { return f.what == loseMinority })
	if i < 0 || !r.comeToRest() {
		return
	}
	d := chance(r.seed, numberOf(loseMinority))
	actorstest.Sleep(d.between(0, r.spec.Timing.Heartbeat.Std(), time.Millisecond))
	actives := slices.DeleteFunc(r.judge.present(), func(s *stay) bool { return !s.acts() })
	l, err := r.drawLoss(&d, actives)
	r.judge.count(r.script.faults[i], err)
	if err != nil {
		return
	}
	for _, name := range l.members {
		r.loseForGood(&d, r.members[name])
	}
	r.awaitSuccessors(l, slices.DeleteFunc(actives, func(s *stay) bool {
		u, _ := r.units.Find(s.name.Unit)
		return !slices.Contains(l.members, s.member.Name()) || !failsOver(u) || !l.spares(u)
	}))
	r.demandService(l)
}

// comeToRest clears the failures for which units avoid members. It then waits until a changed timing has its full effect, and all votes are
// with living members.
func (r *run) comeToRest() bool {
	for _, u := range r.units.All {
		if slices.ContainsFunc(r.names, func(name string) bool { return r.isAvoided(u, name) }) {
			r.operate(fault{what: "clear", on: []string{u.Name.String()}})
		}
	}
	if former := r.startAfter(); former > r.spec.Timing.StartAfter.Std() {
		actorstest.Sleep(former)
	}
	awaitVoters := func() {
		for deadline := r.now() + r.patience; !r.judge.failed() && (r.missing() != "" || !r.complete()); {
			if r.settle("before the last loss") && r.now() > deadline {
				r.judge.find("unsettled", "all is well, and the voters do not come to rest")
			}
		}
	}
	awaitVoters()
	if len(r.spec.OpenTypes()) > 0 && r.spec.Voters() < len(r.spec.Candidates()) { // a vote that moves could make a majority of the minority
		actorstest.Sleep(probation + orderTime)
		awaitVoters()
	}
	return !r.judge.failed()
}

// drawLoss chooses a member with an active that has to fail over, and then as many further voters as the cluster has to bear.
func (r *run) drawLoss(d *dice, actives []*stay) (loss, error) {
	leader := r.leader()
	if leader == nil {
		return loss{}, errors.New("no member leads")
	}
	var hosts []string
	for _, s := range actives {
		u, _ := r.units.Find(s.name.Unit)
		alone := loss{members: []string{s.member.Name()}}
		if failsOver(u) && alone.spares(u) && r.bears(leader, alone.members) {
			hosts = append(hosts, s.member.Name())
		}
	}
	if len(hosts) == 0 {
		return loss{}, errors.New("no minority has an active that fails over by itself")
	}
	slices.Sort(hosts)
	lost := []string{pick(d, hosts)}
	for voters := leader.view().Voters; d.roll(3) > 0; {
		name := pick(d, voters).Name
		if more := append(without(lost, name), name); r.bears(leader, more) {
			lost = more
		}
	}
	return loss{lost, slices.Contains(lost, leader.Name())}, nil
}

// bears says whether some members are within max_lost, and a minority of the voters of the cluster and of each declared group.
func (r *run) bears(leader *Member, lost []string) bool {
	losesMajority := slices.ContainsFunc(viewsOf(leader), func(view genleader.View) bool {
		left := slices.DeleteFunc(slices.Clone(view.Voters), func(v genleader.Member) bool { return slices.Contains(lost, v.Name) })
		return 2*len(left) <= len(view.Voters)
	})
	return !losesMajority && (r.spec.MaxLost == 0 || len(lost) <= r.spec.MaxLost)
}

// loseForGood takes a member away in one of the ways that prove nothing, so that a safe successor has to wait for the lease.
func (r *run) loseForGood(d *dice, m *Member) {
	r.causes.add(cause{kind: impaired | down, member: m.Name()}, forever)
	switch how := pick(d, []string{"kill", "power-off", "isolate", "drop-out", "drop-in"}); how {
	case "kill":
		r.judge.note("%s is killed", m.Name())
		m.die(killed)
	case "power-off":
		r.judge.note("%s loses power", m.Name())
		m.die(poweredOff)
	default:
		_, _ = r.troubleLinks(fault{what: how}, m.Name()) // only a fault with two members can fail
	}
	r.judge.note("%s is lost for good", m.Name())
}

// awaitSuccessors finds a lost active whose successor does not start in time. The time that applications take is not the cluster's, so a
// unit may be late while one of its own applications starts, or while a group that it needs does not run.
func (r *run) awaitSuccessors(l loss, orphans []*stay) {
	lostAt, heldUp := r.now(), map[*stay]time.Duration{}
	for len(orphans) > 0 && !r.judge.failed() && r.now() < lostAt+r.patience {
		actorstest.Sleep(failoverMargin / 5)
		survivors := slices.DeleteFunc(r.judge.present(), func(s *stay) bool { return slices.Contains(l.members, s.member.Name()) })
		orphans = slices.DeleteFunc(orphans, func(was *stay) bool {
			return slices.ContainsFunc(survivors, func(s *stay) bool { return s.name == was.name && s.runs && s.acts() })
		})
		for _, was := range orphans {
			u, _ := r.units.Find(was.name.Unit)
			isStarting := slices.ContainsFunc(survivors, func(s *stay) bool { return s.name.Unit == u.Name && !s.runs })
			if isStarting || lacksPrerequisite(u, r.units, survivors) {
				heldUp[was] = r.now()
			}
			within := l.failoverTime(u, r.spec.Timing)
			if r.now() > max(lostAt+within, heldUp[was])+failoverMargin+6*r.links.delay {
				r.judge.find("late failover", "%v has no successor %v after its loss, and one is due within %v", was, r.now()-lostAt, within)
			}
		}
	}
	for _, was := range orphans {
		if len(prerequisites(was.unit)) == 0 && !r.judge.failed() {
			r.judge.find("late failover", "%v has no successor that runs, %v after its loss", was, r.now()-lostAt)
		}
	}
}

// lacksPrerequisite says whether a unit needs a group with a unit that none of some stays runs.
func lacksPrerequisite(u spec.Unit, units *spec.Units, stays []*stay) bool {
	return slices.ContainsFunc(units.All, func(needed spec.Unit) bool {
		runs := func(s *stay) bool { return s.name.Unit == needed.Name && s.runs && s.acts() }
		return slices.Contains(prerequisites(u), needed.Group) && !slices.ContainsFunc(stays, runs)
	})
}

// demandService wants a write to the dictionary, and the test's own call, to succeed through each survivor.
func (r *run) demandService(l loss) {
	for _, name := range slices.Sorted(maps.Keys(r.spec.Members)) {
		if slices.Contains(l.members, name) || r.judge.failed() {
			continue
		}
		ctx, cancel := context.WithTimeout(context.Background(), callTime)
		_, err := r.members[name].Dict().Store(ctx, "gendactest/survivor", nil)
		if err == nil && r.serves != nil {
			err = r.serves(ctx, r.members[name])
		}
		cancel()
		if err != nil {
			r.judge.find("no service", "only the minority %q is lost, and a call through %s fails: %v", l.members, name, err)
		}
	}
}
