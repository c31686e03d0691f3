package admin

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// RaftGroups asks for all groups that elect a leader and are open on the member: the cluster's own first, then the others
// by name.
func (c Client) RaftGroups(ctx context.Context) ([]RaftGroup, error) {
	r, err := question(ctx, c, adminv1.NewRaftClient(c.rpc()).Groups, &adminv1.GroupsRequest{})
	var all []RaftGroup
	for _, g := range r.GetGroups() {
		all = append(all, raftGroupIn(g))
	}
	return all, err
}

// RaftGroup asks for one of them.
func (c Client) RaftGroup(ctx context.Context, name string) (RaftGroup, error) {
	g, err := question(ctx, c, adminv1.NewRaftClient(c.rpc()).Group, &adminv1.GroupRequest{Name: name})
	return raftGroupIn(g), err
}

// TransferLeadership makes a member lead a group and waits until it does, confirmed by a majority. If the error matches
// ErrUncertain, the change may have been made; a lost answer is such an error. Any other *Refusal means that nothing was
// changed.
func (c Client) TransferLeadership(ctx context.Context, group, to string) (Transfer, error) {
	t, err := order(ctx, c, adminv1.NewRaftClient(c.rpc()).Transfer, &adminv1.TransferRequest{Group: group, To: to})
	if err == nil && t.GetLeader() == "" {
		err = fmt.Errorf("%w: %s: %w: it does not say who leads", ErrUncertain, c.Addr, ErrBadReply)
	}
	return Transfer{Group: t.GetGroup(), From: t.GetFrom(), Leader: t.GetLeader(), Term: t.GetTerm()}, err
}

// raftGroupIn reads one. Its lists are never nil.
func raftGroupIn(g *adminv1.RaftGroup) RaftGroup {
	in := RaftGroup{
		Name: g.GetName(), Member: g.GetMember(), Role: g.GetRole(), Leader: g.GetLeader(), Term: g.GetTerm(), Busy: g.GetBusy(),
		Version: int(g.GetVersion()), LatestVersion: int(g.GetLatestVersion()), Waiters: int(g.GetWaiters()), Timers: int(g.GetTimers()),
		Commit: g.GetCommit(), Applied: g.GetApplied(), Last: g.GetLast(), LogEntries: int(g.GetLogEntries()), LogBytes: int(g.GetLogBytes()),
		Snapshot: g.GetSnapshot(), Hibernating: g.GetHibernating(), Calls: int(g.GetCalls()), Dropped: g.GetDropped(), Kept: g.GetKept(),
		Leases: g.GetLeases(), Lease: g.GetLease().AsDuration().Milliseconds(), LeaderHeard: agoIn(g.GetLeaderHeard()),
		Members: []RaftMember{}, Problems: append([]string{}, g.GetProblems()...),
	}
	if g.GetTime() != nil {
		in.Time = g.GetTime().AsTime()
	}
	for _, t := range g.GetNextTimers() {
		in.NextTimers = append(in.NextTimers, RaftTimer{Name: t.GetName(), At: t.GetAt().AsTime()})
	}
	for _, m := range g.GetMembers() {
		in.Members = append(in.Members, RaftMember{
			Name: m.GetName(), Incarnation: m.GetIncarnation(), Voter: m.GetVoter(), Learner: m.GetLearner(), Witness: m.GetWitness(),
			Linked: m.GetLinked(), Heard: agoIn(m.GetHeard()), Log: m.GetLog(), State: m.GetState(), Sending: m.GetSending(),
			Next: m.GetNext(), Inflight: int(m.GetInflight()), Leased: m.GetLeased(),
		})
	}
	return in
}

func agoIn(d *durationpb.Duration) *int64 {
	if d == nil {
		return nil
	}
	n := d.AsDuration().Milliseconds()
	return &n
}

// SetGroupVersion puts a version of a Raft group's behaviour into effect that has been in effect before. The group stays there until every
// replica has a version that has never been in effect.
func (c Client) SetGroupVersion(ctx context.Context, name string, version uint32) error {
	_, err := order(ctx, c, adminv1.NewRaftRepairClient(c.rpc()).SetVersion, &adminv1.SetGroupVersionRequest{Group: name, Version: version})
	return err
}

// AdoptGroupState replaces the state of every replica of a Raft group with that of one voter, which then leads.
func (c Client) AdoptGroupState(ctx context.Context, name, from string) error {
	_, err := order(ctx, c, adminv1.NewRaftRepairClient(c.rpc()).Adopt, &adminv1.AdoptStateRequest{Group: name, From: from})
	return err
}

// RetireGroup takes a Raft group of a program off the cluster's list, so that gates, forecasts and alarms no longer count it. No data is
// deleted. A member that opens the group afterwards lists it again.
func (c Client) RetireGroup(ctx context.Context, name string) error {
	_, err := order(ctx, c, adminv1.NewRaftListClient(c.rpc()).Retire, &adminv1.RetireRequest{Group: name})
	return err
}
