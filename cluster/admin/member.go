package admin

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// memberAPI answers gendac.admin.v1.Member.
type memberAPI struct{ backend Backend }

// Status implements the procedure of that name.
func (a *memberAPI) Status(context.Context, *adminv1.StatusRequest) (*adminv1.Status, error) {
	return statusOut(a.backend.Status()), nil
}

// Ready implements the procedure of that name.
func (a *memberAPI) Ready(ctx context.Context, r *adminv1.ReadyRequest) (*adminv1.Readiness, error) {
	if err := readiness(ctx, a.backend, r.GetProven()); err != nil {
		return &adminv1.Readiness{Member: a.backend.Name(), Reason: err.Error()}, nil
	}
	return &adminv1.Readiness{Member: a.backend.Name(), Ready: true}, nil
}

// Stop implements the procedure of that name.
func (a *memberAPI) Stop(ctx context.Context, r *adminv1.StopRequest) (*adminv1.Stopping, error) {
	return &adminv1.Stopping{Member: a.backend.Name()}, a.backend.Shutdown(ctx, r.GetForce())
}

// Status asks for the member's status. It fails with ErrUnreachable if nobody answers at the address, with ErrBadReply if
// the answer is not one of this API, and with the context's error if that ends first.
func (c Client) Status(ctx context.Context) (Status, error) {
	s, err := question(ctx, c, adminv1.NewMemberClient(c.rpc()).Status, &adminv1.StatusRequest{})
	return statusIn(s), err
}

// Ready asks whether the member is ready. If it is not, the answer says so, and the error is nil.
func (c Client) Ready(ctx context.Context) (Readiness, error) {
	r, err := question(ctx, c, adminv1.NewMemberClient(c.rpc()).Ready, &adminv1.ReadyRequest{})
	return Readiness{Member: r.GetMember(), Ready: r.GetReady(), Reason: r.GetReason()}, err
}

// Stop stops the member, and returns its name when the stop no longer waits for other members; the member ends soon
// after. ErrHeld means that the others did not have all of its state in time, and that it goes on running.
func (c Client) Stop(ctx context.Context, force bool) (string, error) {
	s, err := order(ctx, c, adminv1.NewMemberClient(c.rpc()).Stop, &adminv1.StopRequest{Force: force})
	return s.GetMember(), err
}

// statusOut is a status as it travels.
func statusOut(s Status) *adminv1.Status {
	out := &adminv1.Status{
		Cluster: s.Cluster, Spec: s.Spec, Member: s.Member, Incarnation: s.Incarnation,
		Leader: s.Leader, Term: s.Term, Role: s.Role, Lease: millisOut(s.Lease), AsOf: moment(s.AsOf), Changing: s.Changing,
		Commit: s.Commit, Applied: s.Applied, Alarms: s.Alarms,
		Discovery: &adminv1.DiscoveryStatus{Kind: s.Discovery.Kind, Source: s.Discovery.Source, Error: s.Discovery.Err},
	}
	for _, m := range s.Members {
		out.Members = append(out.Members, &adminv1.MemberStatus{
			Name: m.Name, Addr: m.Addr, Incarnation: m.Incarnation, State: m.State, Last: m.Last, Voter: m.Voter, Learner: m.Learner,
			Witness: m.Witness, Unlisted: m.Unlisted, Spec: m.Spec, Log: m.Log, Sending: m.Sending, Heard: millisOut(m.Heard),
			Program: m.Program, Since: moment(m.Since), Linked: m.Linked, Type: m.Type, Labels: m.Labels,
		})
	}
	for _, g := range s.Groups {
		out.Groups = append(out.Groups, groupOut(g))
	}
	out.Instances = instancesOut(s.Instances)
	return out
}

func groupOut(g Group) *adminv1.GroupStatus {
	return &adminv1.GroupStatus{
		Name: g.Name, Active: g.Active, Lost: g.Lost, ActiveSince: moment(g.ActiveSince), Epoch: g.Epoch, Start: g.Start,
		Standby: g.Standby, Phase: g.Phase,
	}
}

func instancesOut(all []Instance) (out []*adminv1.InstanceStatus) {
	for _, i := range all {
		out = append(out, &adminv1.InstanceStatus{
			Name: i.Name, Member: i.Member, Role: i.Role, Phase: i.Phase, Last: i.Last, Epoch: i.Epoch, Start: i.Start, Error: i.Err, Lag: millisOut(i.Lag),
			Found: i.Found, Position: i.Position, Objection: i.Objection, Replayed: i.Replayed, Sync: i.Sync, Note: i.Note,
		})
	}
	return out
}

// statusIn reads one. Its lists are never nil.
func statusIn(s *adminv1.Status) Status {
	in := Status{
		Cluster: s.GetCluster(), Spec: s.GetSpec(), Member: s.GetMember(), Incarnation: s.GetIncarnation(),
		Leader: s.GetLeader(), Term: s.GetTerm(), Role: s.GetRole(), Lease: s.GetLease().AsDuration().Milliseconds(),
		AsOf: timeOf(s.GetAsOf()), Changing: s.GetChanging(), Commit: s.GetCommit(), Applied: s.GetApplied(),
		Discovery: Discovery{Kind: s.GetDiscovery().GetKind(), Source: s.GetDiscovery().GetSource(), Err: s.GetDiscovery().GetError()},
		Members:   []Member{}, Groups: []Group{}, Instances: instancesIn(s.GetInstances()), Alarms: append([]string{}, s.GetAlarms()...),
	}
	for _, m := range s.GetMembers() {
		in.Members = append(in.Members, Member{
			Name: m.GetName(), Addr: m.GetAddr(), Incarnation: m.GetIncarnation(), State: m.GetState(), Last: m.GetLast(),
			Voter: m.GetVoter(), Learner: m.GetLearner(), Witness: m.GetWitness(), Unlisted: m.GetUnlisted(), Spec: m.GetSpec(),
			Log: m.GetLog(), Sending: m.GetSending(), Heard: m.GetHeard().AsDuration().Milliseconds(),
			Program: m.GetProgram(), Since: timeOf(m.GetSince()), Linked: m.GetLinked(), Type: m.GetType(), Labels: m.GetLabels(),
		})
	}
	for _, g := range s.GetGroups() {
		in.Groups = append(in.Groups, groupIn(g))
	}
	return in
}

func groupIn(g *adminv1.GroupStatus) Group {
	return Group{
		Name: g.GetName(), Active: g.GetActive(), Lost: g.GetLost(), ActiveSince: timeOf(g.GetActiveSince()), Epoch: g.GetEpoch(),
		Start: g.GetStart(), Standby: g.GetStandby(), Phase: g.GetPhase(),
	}
}

func instancesIn(all []*adminv1.InstanceStatus) []Instance {
	in := []Instance{}
	for _, i := range all {
		in = append(in, Instance{
			Name: i.GetName(), Member: i.GetMember(), Role: i.GetRole(), Phase: i.GetPhase(), Last: i.GetLast(),
			Epoch: i.GetEpoch(), Start: i.GetStart(), Err: i.GetError(), Lag: i.GetLag().AsDuration().Milliseconds(),
			Found: i.GetFound(), Position: i.GetPosition(), Objection: i.GetObjection(), Replayed: i.GetReplayed(), Sync: i.GetSync(), Note: i.GetNote(),
		})
	}
	return in
}

// millisOut is a number of milliseconds as it travels; none is absent.
func millisOut(n int64) *durationpb.Duration {
	if n == 0 {
		return nil
	}
	return durationpb.New(time.Duration(n) * time.Millisecond)
}
