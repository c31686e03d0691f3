package gendactest

import (
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/spec"
)

// Leaders gives every member declared groups, as Leaders of node.Config does. After the faults, each must have a leader, and all its
// replicas must serve. Call them with Member.System.
func Leaders(declared ...genleader.Declaration) Option {
	return func(c *settings) { c.leaders = declared }
}

// UpgradeLeaders is Upgrade for a release with other declared groups, such as one with a further version. Once that has taken
// effect, a member that is rolled back cannot run the group until it is upgraded again.
func UpgradeLeaders(next ...genleader.Declaration) Option {
	return func(c *settings) { c.nextLeaders = next }
}

// System returns the actor system of the member.
func (m *Member) System() *actor.ActorSystem { return m.system }

func (m *Member) leaders() []genleader.Declaration { return m.program.Leaders }

// withUnit completes a run that has only declared groups. Faults aim at units, so it gets one that does nothing.
func (c *settings) withUnit(s *spec.Spec, apps app.Registry) (*spec.Spec, app.Registry) {
	if s != nil && len(s.Groups) == 0 && len(c.leaders)+len(c.nextLeaders) > 0 {
		const name = "idle"
		s, apps = new(*s), app.Registry{name: func() app.App { return idleApp{} }}
		s.Applications, s.Groups = map[string]spec.Application{name: {}}, []spec.Group{{Name: name, Run: []string{name}}}
		if c.next != nil {
			c.next = apps
		}
	}
	if c.next == nil && c.nextLeaders != nil {
		c.next = apps
	}
	return s, apps
}

type idleApp struct{ app.Defaults }

func (idleApp) Start(*app.Context, app.Start) error { return nil }

// unsoundGroup says which declared group lacks a leader, a replica or a voter, or has yet to drop a former member; "" if none does.
func (r *run) unsoundGroup() string {
	if len(r.leaders)+len(r.nextLeaders) == 0 {
		return ""
	}
	servers := slices.DeleteFunc((&Cluster{run: r}).Members(), func(m *Member) bool { return m.links != nil })
	for _, m := range servers {
		for _, d := range m.leaders() {
			name := d.Declared().Name()
			if why := r.unsoundReplica(m, name); why != "" {
				return "the group " + name + " on " + m.Name() + " " + why
			}
		}
	}
	return ""
}

func (r *run) unsoundReplica(m *Member, name string) string {
	part, isOpen := m.core.Groups.Parts()[name]
	isLost := func(voter genleader.Member) bool {
		holder := r.member(voter.Name)
		return holder == nil || !holder.well() || holder.core.Groups.Find(name) == nil || holder.core.Groups.Find(name).Member() != voter
	}
	isFormer := func(learner genleader.Member) bool {
		_, belongs := r.spec.Members[learner.Name]
		return !belongs
	}
	switch view := part.View; {
	case part.Err != nil:
		return "has failed: " + part.Err.Error()
	case part.Diverged != nil:
		return "does not serve: " + part.Diverged.Error()
	case !isOpen || view.Leader.Name == "":
		return "has no leader: " + view.String()
	case view.Changing || slices.ContainsFunc(view.Voters, isLost):
		return "has a voter that is being replaced"
	case m.core.Groups.Follows(name) && len(view.Voters) < r.spec.Voters():
		return "lacks voters"
	case m.core.Groups.Follows(name) && slices.ContainsFunc(view.Learners, isFormer): // a new version waits for learners too
		return "has a learner that is no longer a member"
	}
	return ""
}

func (r *run) hasRunNextLeaders() bool {
	return r.nextLeaders != nil && slices.ContainsFunc(r.everybody, (*Member).Upgraded)
}

// mixesLeaders reports whether members run other declared groups than others have run, so that these need not work.
func (r *run) mixesLeaders() bool {
	isOld := func(m *Member) bool { return !m.upgraded }
	return r.hasRunNextLeaders() && slices.ContainsFunc((&Cluster{run: r}).Members(), isOld)
}
