package assembly

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// InspectTimeout is how long the group may take to describe itself.
const InspectTimeout = 200 * time.Millisecond

// Status implements node.Node.Status.
func (n *Member) Status() admin.Status { return n.look(admin.Selection{}).whole() }

// Overview implements adminserver.Backend.
func (n *Member) Overview(what admin.Selection) (admin.Overview, error) {
	return n.look(what).overview(what)
}

// look adds to what is known of the cluster what this member knows of itself. Of the units it has at least those that are selected.
func (n *Member) look(what admin.Selection) sight {
	var units []spec.Unit
	if what.Group != "" || what.Prefix != "" {
		all := n.Specification().Units.All
		units, _ = selected(all, what, len(all))
	}
	unobserved := n.thin.glance()
	s := n.knowledge(units...).look()
	if unobserved != nil {
		s.unobserved(unobserved)
	}
	s.status.Lease = n.leaseLeft()
	found := *n.Found()
	addDiscovery(&s.status, n.cfg.Discovery, found)
	moved := n.roster.sightings.movedTo(n.group.View(), n.Specification().Admissions)
	for i, m := range s.status.Members {
		if listed := s.listed[m.Name]; listed.Admitted {
			s.status.Members[i].Addr = cmp.Or(moved[m.Name], listed.Addr)
		}
	}
	facts := n.alarmFacts(s.specification, &s.records, s.view)
	facts.Discovery = found
	facts.File = n.files.alarms(s.specification, &s.records)
	cluster := fitness.Cluster{Admission: n.applied.alarms(), Alarms: s.alarms, Wishes: n.records.Wishes}
	entries := n.dict.View()
	cluster.Used, cluster.Limit = entries.Bytes()
	cluster.Contents = n.contents.Describe(entries, n.cfg.Now())
	s.alarms = n.exchange.WithHeard(facts.Status(cluster))
	s.alarms = append(n.roster.blanks.alarms(s.view, s.problemSince), s.alarms...)
	s.status.Alarms = adminserver.Texts(s.alarms)
	addProgress(&s.status, n.group, n.cfg.Name)
	return s
}

// Joined implements node.Node.Joined.
func (n *Member) Joined() error {
	if n.group.Applied() > 0 {
		return nil
	}
	return notJoined(n.cfg.Name, n.group.View())
}

// notJoined says what a member outside its group is doing, and what it lacks if that is known.
func notJoined(name string, view genleader.View) error {
	doing := view.Phase.String()
	if view.Problem != "" {
		doing += ": " + view.Problem
	}
	return fmt.Errorf("%w: %q is %s", admin.ErrNotJoined, name, doing)
}

// knowledge is about some units, or about all if none is named. It looks first how old what is written may be, so that it is never older than
// that.
func (n *Member) knowledge(units ...spec.Unit) knowledge {
	k := knowledge{now: n.cfg.Now(), self: n.member(), asOf: n.group.FreshAsOf(), units: units}
	n.records.CatchUp()
	names := make([]model.Unit, len(units))
	for i := range units {
		names[i] = units[i].Name
	}
	k.records, k.here, k.specification = n.records.View(names...), n.here.Reports(), n.Specification()
	k.listed = n.Specification().Spec.Members
	k.wishes, k.unadmitted = n.records.Wishes(), n.applied.waiting.Load() != nil
	k.alarmed, k.changed = n.events.Alarms(), n.events.Members()
	k.view, k.problemSince, k.leased = n.group.View(), n.onsets.group.since(), n.leaseLeft() > 0
	return k
}

// addProgress tells how far the log is, here and, on the leader, on every other member. A group that is too busy to say is
// left out.
func addProgress(status *admin.Status, group *genleader.Group, self string) {
	ctx, cancel := context.WithTimeout(context.Background(), InspectTimeout)
	defer cancel()
	in, err := group.Inspect(ctx)
	if err != nil {
		return
	}
	status.Commit, status.Applied = in.Commit, in.Applied
	for i := range status.Members {
		m := &status.Members[i]
		if m.Name == self && in.Phase == genleader.Leading {
			m.Log, m.Sending = in.LastIndex, genleader.Replicating.String()
		}
		for _, p := range in.Peers {
			if p.Name != m.Name || p.Incarnation != m.Incarnation {
				continue
			}
			if m.Linked = p.Linked; p.Progress != genleader.Unknown {
				m.Log, m.Sending, m.Heard = p.Match, p.Progress.String(), max(0, time.Since(p.LastContact).Milliseconds())
			}
		}
	}
}

// roleLeader is that of a member that leads, or is about to.
const roleLeader = "leader"

// roleOf gives the group's phase the usual word of elections.
func roleOf(p genleader.Phase) string {
	switch p {
	case genleader.Leading, genleader.Electing:
		return roleLeader
	case genleader.Following:
		return "follower"
	default:
		return p.String()
	}
}

func (n *Member) leaseLeft() int64 {
	_, until := n.group.Lease().Current()
	return max(0, time.Until(until).Milliseconds())
}

// addDiscovery adds the state of discovery, and the addresses that it knows.
func addDiscovery(status *admin.Status, kind string, found member.View) {
	status.Discovery = admin.Discovery{Kind: kind, Source: found.Source.String()}
	if found.Err != nil {
		status.Discovery.Err = found.Err.Error()
	}
	for i := range status.Members {
		if m, ok := found.Find(status.Members[i].Name); ok {
			status.Members[i].Addr = m.Addr
		}
	}
}

// Members lists the members as Status does, without asking the group.
func (n *Member) Members() []admin.Member {
	_ = n.thin.rollCall(context.Background(), followWithin) // until then, the state of the others is unknown
	return n.knowledge().members()
}
