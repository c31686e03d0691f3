package gendactest

import (
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/store"
)

// begin starts a process of a member.
func (r *run) begin(name string) {
	r.judge.note("%s begins", name)
	if err := r.start(name, r.spec); err != nil {
		r.judge.find("member", "%s does not start: %v", name, err)
	}
}

// packed returns a file as the first version of a cluster.
func (r *run) packed(file *spec.Spec) (s *store.Specification, err error) {
	if r.files[file] == nil {
		r.files[file], err = store.NewSpecification(file)
	}
	return r.files[file], err
}

// member returns the latest process of a name. It is for any goroutine.
func (r *run) member(name string) *Member {
	r.membersMu.Lock()
	defer r.membersMu.Unlock()
	return r.members[name]
}

// supervise starts every member that does not run, as a service manager does, unless a fault keeps it down.
func (r *run) supervise() {
	for _, name := range r.spec.Candidates() {
		if m := r.members[name]; (m == nil || m.dead.Load()) && r.down[name] == 0 {
			r.begin(name)
		}
	}
}

// takeDown ends a process, and returns what starts the next one.
func (r *run) takeDown(f fault, m *Member) (end func(), err error) {
	name := m.Name()
	if r.inMemory && !r.complete() {
		return nil, errNotYet
	}
	switch f.what {
	case "leave":
		r.judge.note("%s is told to stop", name)
		m.leave()
	case "kill-proven":
		r.judge.note("%s is killed, and its guard says so", name)
		m.die(provenDead)
	default:
		r.judge.note("%s is killed", name)
		m.die(killed)
	}
	r.down[name]++
	return func() { r.again(m) }, nil
}

// again starts the next process of a member, once m has ended.
func (r *run) again(m *Member) {
	if m.leaving.Load() && !m.dead.Load() {
		r.plan(r.now()+100*time.Millisecond, func() { r.again(m) })
		return
	}
	r.down[m.Name()]--
	r.supervise()
}

// complete says whether every member is there and every vote belongs to a living process. Only then may a member lose its state: two that
// have lost it are no minority.
func (r *run) complete() bool {
	leader := r.leader()
	if leader == nil {
		return false
	}
	voters, voting := leader.view().Voters, 0
	for name := range r.spec.Members {
		m := r.members[name]
		if m == nil || !m.well() {
			return false
		}
		if view := m.view(); view.Leader != leader.core.Self() || view.Changing || !slices.Equal(view.Voters, voters) {
			return false
		}
		if slices.Contains(voters, m.core.Self()) {
			voting++
		}
	}
	return voting == len(voters) && voting >= r.spec.Voters()
}
