package admin

import (
	"context"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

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

// raftGroupOut is a group as it travels. A name that is no text is shown, and cannot be asked for.
func raftGroupOut(g RaftGroup) *adminv1.RaftGroup {
	out := &adminv1.RaftGroup{
		Name: strings.ToValidUTF8(g.Name, "\ufffd"), Member: g.Member, Role: g.Role, Leader: g.Leader, Term: g.Term, Busy: g.Busy,
		Version: uint32(g.Version), LatestVersion: uint32(g.LatestVersion), Waiters: uint64(g.Waiters), Timers: uint64(g.Timers),
		Commit: g.Commit, Applied: g.Applied, Last: g.Last, LogEntries: uint64(g.LogEntries), LogBytes: uint64(g.LogBytes),
		Snapshot: g.Snapshot, Hibernating: g.Hibernating, Calls: uint64(g.Calls), Dropped: g.Dropped, Kept: g.Kept,
		Leases: g.Leases, Lease: millisOut(g.Lease), LeaderHeard: agoOut(g.LeaderHeard), Problems: g.Problems,
	}
	if !g.Time.IsZero() {
		out.Time = timestamppb.New(g.Time)
	}
	for _, t := range g.NextTimers {
		out.NextTimers = append(out.NextTimers, &adminv1.RaftTimer{Name: t.Name, At: timestamppb.New(t.At)})
	}
	for _, m := range g.Members {
		out.Members = append(out.Members, &adminv1.RaftMember{
			Name: m.Name, Incarnation: m.Incarnation, Voter: m.Voter, Learner: m.Learner, Witness: m.Witness, Linked: m.Linked,
			Heard: agoOut(m.Heard), Log: m.Log, State: m.State, Sending: m.Sending, Next: m.Next, Inflight: uint64(m.Inflight), Leased: m.Leased,
		})
	}
	return out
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

// agoOut is how many milliseconds ago something was as it travels; never is absent.
func agoOut(n *int64) *durationpb.Duration {
	if n == nil {
		return nil
	}
	return durationpb.New(time.Duration(*n) * time.Millisecond)
}

func agoIn(d *durationpb.Duration) *int64 {
	if d == nil {
		return nil
	}
	n := d.AsDuration().Milliseconds()
	return &n
}
