package assembly

import (
	"context"
	"slices"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/links/reach"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// cuts is what a member knows of broken links between running members. Package reach has the rules.
type cuts struct {
	voter  reach.Voter
	caller reach.Caller
}

// watchStranded returns when the member ends.
func watchStranded(n *Member) {
	by, can := n.transport.(Surveyor)
	if !can || n.thin != nil {
		return
	}
	ctx, cancel := n.lifetime()
	defer cancel()
	n.cuts.voter.Run(ctx, reach.Cluster{
		Self: n.cfg.Name, Group: n.group, Now: n.cfg.Now, Logger: n.cfg.Logger,
		Members:  func() []record.MemberStatus { return n.records.Membership().Members },
		IsLinked: func(name string) bool { return reaches(n.transport, name) },
		MayLead: func(name string) bool {
			s := n.Specification()
			return !n.stopping.Load() && !s.Spec.Members[name].Witness && slices.Contains(candidatesOf(s), name)
		},
		Ask: func(ctx context.Context, name string) (bool, error) {
			theirs, err := n.comparison().ours.exchange(ctx, by, name, n.AddressOf(name))
			return theirs.IsLed, err
		},
	})
}

func reaches(t Transport, name string) bool {
	_, is := t.AddressOf(name)
	return is
}

func cutAlarms(n *Member, s *store.Specification, view genleader.View) []admin.Alarm {
	isCut := func(r reach.Route) bool {
		order, known := n.records.Order(r.Unit)
		if !known || order.Active == nil {
			return false
		}
		isThere := order.Active.Member.Name == r.Member && order.LostAt.IsZero()
		return isThere && view.Leader.Name != "" && !reaches(n.transport, r.Member) // without a leader the order may be old
	}
	key, since := dicthost.WaitingRead(n.dict)
	return slices.Concat(
		n.cuts.voter.Alarms(), n.cuts.caller.Alarms(n.cfg.Name, isCut, s.Spec.Timing.StartAfter.Std()), fitness.ReadAlarms(n.cfg.Name, key, since),
		n.Groups.CutAlarms(),
	)
}

// Address implements active.Source.
func (s *source) Address(member string) (string, bool) {
	address, isReached := s.Locate(member)
	if !isReached {
		s.member.cuts.caller.Fail(reach.Route{Unit: s.Unit, Member: member})
	}
	return address, isReached
}

// IsLeaderless tells a target that the activation which this member knows may be old.
func (s *source) IsLeaderless() bool { return s.member.group.View().Leader.Name == "" }
