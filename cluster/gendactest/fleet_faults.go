package gendactest

import (
	"context"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
)

// Faults that begin with a new process of an open type.
const (
	crashRollout    = "crash-rollout"
	forgetDiscovery = "forget-discovery"
)

// joining are the verbs whose word is the name of a new process.
var joining = []string{"join", crashRollout, forgetDiscovery}

// leastProbation is for how long no newcomer may vote in a healthy cluster, whatever the timing of a test.
const leastProbation = 2 * time.Second

// crashRollout starts a process that is lost for good a little later, as one of a bad image is when its rollout is undone.
func (r *run) crashRollout(name string) (end func(), err error) {
	if err := r.join(name); err != nil {
		return nil, err
	}
	began := r.now()
	return func() {
		m, box := r.members[name], r.machines[name]
		if m == nil || m.dead.Load() || box.down > 0 || r.standing(r.fleet[name].Type) <= r.leastOf(r.fleet[name].Type) {
			return
		}
		if r.votes(m) { // to lose a voter is the fault vanish, which waits until the others can bear it
			calm := !r.causes.has(cause{kind: troubled | sentAway, from: began - r.aftermath(), to: r.now()}) &&
				len(r.spec.Declared().Members) >= len(r.first.Declared().Members) // the seat of a removed member is filled at once
			if calm && r.now()-began < leastProbation && time.Since(m.view().Bootstrapped) > 2*r.aftermath() {
				r.judge.find("probation", "%s votes %v after its start", name, r.now()-began)
			}
			_ = r.dismiss(m, false)
			return
		}
		r.judge.note("%s crashes, and is rolled back", name)
		m.die(poweredOff)
		box.down++
		r.awaitDismissed(m, r.causes.open(cause{kind: down, member: name}), r.now()+r.patience)
	}, nil
}

// standing counts the processes of a type that are neither down nor on their way out.
func (r *run) standing(openType string) (n int) {
	for name, m := range r.fleet {
		if m.Type == openType && r.machines[name].down == 0 {
			n++
		}
	}
	return n
}

// leastOf is how many processes of a type must remain.
func (r *run) leastOf(openType string) int {
	first := 0
	for _, m := range fleetOf(r.first) {
		if m.Type == openType {
			first++
		}
	}
	return min(first, leastFleet)
}

// votes reports whether any living member counts the vote of a process.
func (r *run) votes(m *Member) bool {
	is := func(voter genleader.Member) bool { return voter.Name == m.Name() }
	return slices.ContainsFunc((&Cluster{run: r}).Members(), func(other *Member) bool { return slices.ContainsFunc(other.view().Voters, is) })
}

// forgetDiscovery makes discovery lose the claim and all members, as after a restore, and starts a process that sees only itself there.
func (r *run) forgetDiscovery(name string) (end func(), err error) {
	if !r.complete() {
		return nil, errNotYet
	}
	r.forgotten++
	if err := r.join(name); err != nil {
		r.forgotten--
		return nil, err
	}
	r.judge.note("discovery forgets the cluster")
	_ = r.arbiter.Release(context.Background())
	return func() {
		r.judge.note("discovery lists the members again")
		r.forgotten--
		r.announce(nil)
	}, nil
}
