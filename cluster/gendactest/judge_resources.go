package gendactest

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// admit tells the judge of a version that may be stored.
func (j *judge) admit(s *spec.Spec) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.versions = append(j.versions, s.Units())
}

// coexist says whether any version runs both instances.
func (j *judge) coexist(a, b model.Instance) bool {
	return slices.ContainsFunc(j.versions, func(units *spec.Units) bool {
		return runsApp(units, a.Unit, a.App) && runsApp(units, b.Unit, b.App)
	})
}

// runsApp says whether a unit runs an application in a version.
func runsApp(version *spec.Units, unit model.Unit, application string) bool {
	u, has := version.Find(unit)
	return has && slices.Contains(u.Run, application)
}

// contested names what two active roles cannot hold at the same time; empty if there is nothing.
func (j *judge) contested(a, b *stay) string {
	switch sameUnit := a.name.Unit == b.name.Unit; {
	case sameUnit && a.member == b.member && a.start.Epoch == b.start.Epoch:
		return "" // one activation
	case a.address != "" && a.address == b.address:
		return "the address " + a.address
	case sameUnit && (a.member != b.member || !j.coexist(a.name, b.name)):
		return "the unit " + a.name.Unit.String()
	case a.name.App == b.name.App && a.name.Unit.Group != b.name.Unit.Group && !j.coexist(a.name, b.name):
		return "the application " + a.name.App
	}
	return ""
}

// heldFor returns how long an active role may still hold its resources: until it has stopped, its lease is over or its death is proven.
func (s *stay) heldFor() time.Duration {
	switch dead := s.member.dead.Load(); {
	case s.over && !s.stuck(), !s.runs && s.ctx.Err() != nil, dead && (s.fast || s.member.proven.Load()):
		return 0
	case dead:
		return time.Until(s.leaseAtDeath)
	default:
		return time.Until(s.ctx.HeldUntil())
	}
}

// dies notes the leases of a process that is about to end.
func (j *judge) dies(m *Member) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if m.dead.Load() {
		return
	}
	for _, was := range j.active {
		if was.lost > 0 && was.member.Name() == m.Name() { // the process has not come to start that unit
			was.diedAgain = true
		}
	}
	for _, s := range j.stays {
		if s.member == m && !s.over {
			if s.leaseAtDeath = s.ctx.HeldUntil(); s.runs && s.ctx.Active() {
				isUnknown := !isKnownToRun(s, j.run.leader())
				s.lost, s.diedAgain, s.undone = j.run.now(), s.resumes && isUnknown, s.start.Kind == app.Takeover && isUnknown
			}
		}
	}
}

// activated holds a new activation against the former holders of its resources.
func (j *judge) activated(s *stay) {
	for _, was := range j.holders {
		switch what := j.contested(s, was); {
		case what == "":
		case s.start.Epoch < was.start.Epoch:
			j.blame("epoch", "%v acts after %v: the epoch of %s has fallen", s, was, what)
			return
		case was.heldFor() > 0:
			j.blame("two", "%v is active, and %v holds %s: its lease runs for %v more", s, was, what, was.heldFor().Round(time.Millisecond))
		}
	}
	j.succeeds(s)
	j.holders = append(slices.DeleteFunc(j.holders, func(was *stay) bool { return was.name == s.name && was.address == s.address }), s)
	j.newest[s.instance] = s
}

// oneCluster finds members that have founded different clusters.
func (r *run) oneCluster() {
	for _, m := range (&Cluster{run: r}).Members() {
		switch founded := m.view().Bootstrapped; {
		case founded.IsZero():
		case r.founded.IsZero():
			r.founded = founded
		case !founded.Equal(r.founded):
			r.judge.find("second cluster", "%s belongs to a second cluster, founded %v after the first", m.Name(), founded.Sub(r.founded))
		}
	}
}
