package gendactest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// startWithin is how long a unit that can run may stay down, beyond the aftermath of a fault.
const startWithin = 5 * time.Second

// startAfter is the longest start_after that the run may have.
func (r *run) startAfter() time.Duration {
	if slices.ContainsFunc(r.script.faults, func(f fault) bool { return f.what == "retime" }) {
		return 2 * r.first.Timing.StartAfter.Std()
	}
	return r.first.Timing.StartAfter.Std()
}

// aftermath is how long after its end a cause may take effect: a stall ends, a leader is elected, a lease runs out.
func (r *run) aftermath() time.Duration { return longestStall + 2*r.startAfter() }

// independent says that a unit needs nothing but one of its candidates, and yields to no other unit.
func independent(u spec.Unit) bool {
	return len(prerequisites(u)) == 0 && !competes(u)
}

// judgeStops finds a healthy active that was stopped without a cause of its own. It runs last, because failures are reported after the stop.
func (j *judge) judgeStops() {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, s := range j.needlessStops() {
		how := given(s.lapsed, " by the end of its lease")
		j.blameAt(s.left, "needless stop", fmt.Sprintf("%v is stopped%s, although it is healthy and nothing calls for that", s, how))
	}
}

// needlessStops returns the stays whose stop has no excuse. It is called with mu held.
func (j *judge) needlessStops() (found []*stay) {
	clear(j.spent)
	j.renewed = nil
	for _, s := range j.stopped {
		stop := j.stopAt(s, s.left)
		stop.lapsed, stop.next = s.lapsed, j.successor(s)
		why, used := stop.excuse()
		j.spent[used] = s.left
		if used.cause.kind == redefined {
			j.renewed = append(j.renewed, s)
		}
		if why == noExcuse {
			found = append(found, s)
		}
	}
	return found
}

// starts says whether the Start of a stay has yet to return.
func (j *judge) starts(s *stay) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return !s.runs
}

// judgeOutages finds a unit that stays down although it could run. It is called at least once a second.
func (r *run) judgeOutages() {
	r.countLosses()
	running := map[model.Unit]bool{}
	incomplete := map[string]bool{} // groups with a unit that does not run yet
	for _, s := range r.judge.present() {
		if s.start.Role == app.Active && s.heldFor() > 0 {
			running[s.name.Unit] = true
			incomplete[s.name.Unit.Group] = incomplete[s.name.Unit.Group] || r.judge.starts(s)
		}
	}
	for _, u := range r.units.All {
		incomplete[u.Group] = incomplete[u.Group] || !running[u.Name]
	}
	r.judge.mu.Lock()
	defer r.judge.mu.Unlock()
	downSince := map[model.Unit]time.Duration{}
	for _, u := range r.units.All {
		if running[u.Name] || slices.ContainsFunc(prerequisites(u), func(group string) bool { return incomplete[group] }) {
			continue
		}
		o := r.judge.outageOf(u)
		if able := o.ableMember(); able != "" {
			downSince[u.Name] = max(cmp.Or(r.downSince[u.Name], r.now()), o.lastRelease())
			if d := r.now() - downSince[u.Name]; d > o.allowed() {
				r.judge.blame("outage", "%v has been down for %v, although %s could run it", u.Name, d, able)
			}
		}
	}
	r.downSince = downSince
}

// succeeds finds a unit that goes to another member although it has to wait for a command, or for failover_delay. A rollout is a
// command: it switches over to the standby.
func (j *judge) succeeds(s *stay) {
	r, was := j.run, j.active[s.name.Unit]
	j.active[s.name.Unit] = s
	s.resumes = was != nil && was.lost > 0 && was.member.Name() == s.member.Name()
	if !r.operations || was == nil || s.unit.Rules == nil || was.member.Name() == s.member.Name() {
		return
	}
	now := r.now()
	if !s.unit.Manual && s.unit.FailoverDelay == 0 {
		return
	}
	stop := j.stopAt(was, min(was.until(), now))
	stop.next = s
	isCommanded := r.causes.has(stop.concerning(sentAway|moved, r.earliestOrder(was.member, stop.at-was.drained), now))
	isUpdated := r.causes.has(stop.concerning(redefined|replaced, r.earliestOrder(was.member, was.origin.began), now))
	if isCommanded || isUpdated || stop.returns() || stop.rebalances() {
		return
	}
	if s.unit.Manual {
		j.blame("manual", "%v follows %v without a command", s, was)
	}
	isEarly := s.start.Kind == app.Failover && now-was.lost < s.unit.FailoverDelay.Std()-r.startAfter()
	goesBack := was.undone && was.start.From == s.member.Name() // the target of a switchover is lost
	hasToWait := !goesBack && isOwedDelay(was, s.unit.FailoverDelay)
	if isEarly && hasToWait && !r.causes.has(stop.concerning(failed|impaired, stop.from, now)) {
		j.blame("delay", "%v follows %v after %v, and failover_delay is %v", s, was, (now - was.lost).Round(time.Millisecond), s.unit.FailoverDelay)
	}
}

// isOwedDelay reports whether failover_delay holds for a stay. By docs/reference/spec.md, a finite one does not if the member has returned
// from a loss, and dies again before the leader knows that the unit runs.
func isOwedDelay(was *stay, delay spec.Duration) bool {
	return was.lost > 0 && (!was.diedAgain || delay >= spec.Never)
}

// isKnownToRun reports whether the replica of the leader, which may be nil, has the start of all applications of a stay's unit.
func isKnownToRun(s *stay, leader *Member) bool {
	if leader == nil || s.unit.Rules == nil {
		return false
	}
	started := 0
	for _, r := range leader.core.Records().View(s.name.Unit).Reports {
		if r.Member.Name == s.member.Name() && r.Epoch == s.start.Epoch && r.Phase != record.Starting {
			started++
		}
	}
	return started >= len(s.unit.Run)
}

// judgeFence finds a fence that hits a member which has been back for long enough for the leader to know.
func (r *run) judgeFence(by, target *Member) {
	const noticed = time.Second
	term, _ := target.core.Lease().Current()
	calm := func(m *Member) bool {
		return !r.causes.has(cause{troubled | unstopped, m.Name(), "", r.now() - noticed, r.now()})
	}
	if r.operations && target.well() && target.core.Lease().Holds(term) && calm(target) && calm(by) &&
		!r.majorityAtRisk(r.now()-r.aftermath(), r.now()) {
		r.judge.find("fence", "a fence hits %s, which has been back for more than %v", target.Name(), noticed)
	}
}

// judgeExit finds a removed member that is about to take the majority with it, unasked.
func (r *run) judgeExit(m *Member) {
	voters, votes, left := m.view().Voters, false, 0
	for _, v := range voters {
		if v.Name == m.Name() {
			votes = true
		} else if !r.member(v.Name).dead.Load() {
			left++
		}
	}
	_, listed := m.core.Specification().Spec.Members[m.Name()]
	if !listed && votes && 2*left <= len(voters) && !m.leaving.Load() && !m.condemned.Load() {
		r.judge.find("majority", "%s leaves because it was removed, and only %d of %d voters remain", m.Name(), left, len(voters))
	}
}
