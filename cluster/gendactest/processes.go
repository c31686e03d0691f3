package gendactest

import (
	"errors"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

// begin starts a process of a member.
func (r *run) begin(name string, file *spec.Spec) {
	r.judge.note("%s begins", name)
	if err := r.start(name, file); err != nil {
		r.judge.find("member", "%s does not start: %v", name, err)
	}
}

// packed returns a file as the first version of a cluster.
func (r *run) packed(file *spec.Spec) (s *store.Specification, err error) {
	if r.packedFiles[file] == nil {
		r.packedFiles[file], err = store.NewSpecification(file)
	}
	return r.packedFiles[file], err
}

// member returns the latest process of a name. It is for any goroutine.
func (r *run) member(name string) *Member {
	r.membersMu.Lock()
	defer r.membersMu.Unlock()
	return r.members[name]
}

// A machine is what outlives the processes of one name, besides its disk.
type machine struct {
	file      *spec.Spec    // the latest version that lists it
	listed    time.Duration // when that was last the cluster's
	down      int           // how many faults keep its member from starting
	dismissed bool          // the member was told to stop for good, and is never started again
	retired   bool          // the member was removed, and the machine is switched off
	upgraded  bool          // the new release is installed
	rejoined  func()        // ends the trouble of having no state; nil if it has some
}

// follow takes over the latest version that any member knows.
func (r *run) follow() {
	for _, m := range r.members {
		if s := m.core.Specification(); s.Number > r.version {
			r.version, r.spec, r.units = s.Number, s.Spec, s.Units
			if len(r.fleet) > 0 {
				r.staff(s.Spec)
			} else {
				r.judge.beginEra()
			}
		}
	}
	for name := range r.spec.Members {
		if r.machines[name] == nil {
			r.machines[name] = &machine{upgraded: r.hasRunNextLeaders()} // the former release may be unable to join
		}
		box := r.machines[name]
		box.file, box.listed, box.retired = r.spec, r.now(), false
	}
}

// supervise starts every member that does not run, as a service manager does, unless a fault keeps it down or it was removed.
func (r *run) supervise() {
	r.follow()
	for _, name := range r.names {
		box, m := r.machines[name], r.members[name]
		if box == nil {
			continue
		}
		if box.file != r.spec && !box.retired {
			r.retire(box, m)
		}
		if box.rejoined != nil && (box.retired || r.complete()) {
			box.rejoined()
			box.rejoined = nil
		}
		if (m == nil || m.dead.Load()) && box.down == 0 && !box.retired {
			if r.opened > 0 {
				r.causes.add(cause{kind: down, member: name}, 0)
			}
			r.begin(name, box.file)
		}
	}
}

// retireAfter is how long the operator gives a removed member to leave by itself. One that was away may never learn of its removal.
const retireAfter = 8 * time.Second

// retire switches the machine of a removed member off, once that has left or the others vote without it.
func (r *run) retire(box *machine, m *Member) {
	if m == nil || errors.Is(m.core.Err(), assembly.ErrRemoved) {
		box.retired = true
		return
	}
	leader := r.leader()
	if leader == nil || r.now() < box.listed+retireAfter {
		return
	}
	if !countsOnVote(leader, m.Name()) {
		r.judge.note("%s is switched off", m.Name())
		m.die(poweredOff)
		box.retired = true
	}
}

// viewsOf returns the leader's views of the cluster's group, and of the users' groups that follow its members.
func viewsOf(leader *Member) []genleader.View {
	views := []genleader.View{leader.view()}
	for group, replica := range leader.core.Groups.Running() {
		if leader.core.Groups.Follows(group) {
			views = append(views, replica.View())
		}
	}
	return views
}

// countsOnVote says whether the cluster's group or a user's may need the vote of a member, as the leader sees them.
func countsOnVote(leader *Member, name string) bool {
	return slices.ContainsFunc(viewsOf(leader), func(view genleader.View) bool {
		return view.Changing || slices.ContainsFunc(view.Voters, func(v genleader.Member) bool { return v.Name == name })
	})
}

// restarts are the faults that end a process and start the next.
var restarts = []string{"kill", "kill-proven", "leave", "wipe", "old-file", "reinstall", "wrong-lease"}

// takeDown ends a process, and returns what starts the next one.
func (r *run) takeDown(f fault, m *Member) (end func(), err error) {
	name, box := m.Name(), r.machines[m.Name()]
	wipes := f.what == "wipe" || f.what == "reinstall"
	if wipes || r.inMemory {
		if (wipes || r.operations) && r.spec.Voters() < 3 {
			return nil, errors.New("with fewer than three voters, none may lose its state")
		}
		if !r.complete() || r.applying.Load() > 0 {
			return nil, errNotYet
		}
		if box.rejoined == nil {
			box.rejoined = r.causes.open(cause{kind: stateless, member: name})
		}
	}
	why := cause{kind: down, member: name}
	switch f.what {
	case "leave":
		r.judge.note("%s is told to stop", name)
		why.kind |= sentAway
		m.leave()
	case "kill-proven":
		r.judge.note("%s is killed, and its guard says so", name)
		m.die(provenDead)
	default:
		r.judge.note("%s is killed%s", name, given(wipes, ", and its directory is emptied"))
		m.die(killed)
	}
	if wipes {
		delete(r.drives, name)
	}
	box.down++
	over := r.causes.open(why)
	return func() { r.again(m, f.what, over) }, nil
}

// foundWithin is how long the others get to reach a member that could found a cluster by itself.
const foundWithin = 2 * time.Second

// again starts the next process of a member, once m has ended. A member without state whose file needs nobody else cannot know of the
// cluster unless the others reach it, so it starts while there is no other fault.
func (r *run) again(m *Member, what string, over func()) {
	r.follow()
	name, box := m.Name(), r.machines[m.Name()]
	file := r.wrongFile(name, what)
	alone := file != nil && file.Electorate.Expect == 1 && r.drives[name] == nil
	if m.leaving.Load() && !m.dead.Load() || alone && (r.lasting > 0 || r.applying.Load() > 0) {
		r.plan(r.now()+100*time.Millisecond, func() { r.again(m, what, over) })
		return
	}
	over()
	if box.down--; box.down == 0 && file != nil {
		r.judge.note("%s gets a file with %d members and a lease of %v", name, len(file.Members), file.Timing.Lease)
		r.begin(name, file)
	}
	if alone {
		r.calmUntil = r.now() + foundWithin
	}
	r.supervise()
}

// wrongFile returns the file that a fault gives a member of the cluster; nil for the latest version.
func (r *run) wrongFile(name, what string) *spec.Spec {
	_, listed := r.spec.Members[name]
	switch {
	case listed && what == "wrong-lease":
		file := *r.spec
		file.Timing.Lease *= 10
		file.Timing.StartAfter *= 10
		file.Timing.ClockMargin *= 10
		return &file
	case listed && (what == "old-file" || what == "reinstall"):
		return r.everybody[slices.IndexFunc(r.everybody, func(m *Member) bool { return m.Name() == name })].file
	}
	return nil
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
	return voting == len(voters) && voting == r.spec.Voters() && r.unsoundGroup() == ""
}
