package admin

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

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

// statusIn reads one. Its lists are never nil.
func statusIn(s *adminv1.Status) Status {
	in := Status{
		Cluster: s.GetCluster(), Spec: s.GetSpec(), Member: s.GetMember(), Incarnation: s.GetIncarnation(),
		Leader: s.GetLeader(), Term: s.GetTerm(), Role: s.GetRole(), Lease: s.GetLease().AsDuration().Milliseconds(),
		AsOf: adminwire.TimeOf(s.GetAsOf()), Changing: s.GetChanging(), Commit: s.GetCommit(), Applied: s.GetApplied(),
		Discovery: Discovery{Kind: s.GetDiscovery().GetKind(), Source: s.GetDiscovery().GetSource(), Err: s.GetDiscovery().GetError()},
		Members:   []Member{}, Groups: []Group{}, Instances: instancesIn(s.GetInstances()), Alarms: append([]string{}, s.GetAlarms()...),
	}
	for _, m := range s.GetMembers() {
		in.Members = append(in.Members, Member{
			Name: m.GetName(), Addr: m.GetAddr(), Incarnation: m.GetIncarnation(), State: m.GetState(), Last: m.GetLast(),
			Voter: m.GetVoter(), Learner: m.GetLearner(), Witness: m.GetWitness(), Unlisted: m.GetUnlisted(), Spec: m.GetSpec(),
			Log: m.GetLog(), Sending: m.GetSending(), Heard: m.GetHeard().AsDuration().Milliseconds(),
			Program: m.GetProgram(), Since: adminwire.TimeOf(m.GetSince()), Linked: m.GetLinked(), Type: m.GetType(), Labels: m.GetLabels(),
		})
	}
	for _, g := range s.GetGroups() {
		in.Groups = append(in.Groups, groupIn(g))
	}
	return in
}

func groupIn(g *adminv1.GroupStatus) Group {
	return Group{
		Name: g.GetName(), Active: g.GetActive(), Lost: g.GetLost(), ActiveSince: adminwire.TimeOf(g.GetActiveSince()), Epoch: g.GetEpoch(),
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

// Proven is Ready for the probe of a rollout: the member's revision must also have passed its trial.
func (c Client) Proven(ctx context.Context) (Readiness, error) {
	r, err := question(ctx, c, adminv1.NewMemberClient(c.rpc()).Ready, &adminv1.ReadyRequest{Proven: true})
	return Readiness{Member: r.GetMember(), Ready: r.GetReady(), Reason: r.GetReason()}, err
}

// Approve lets a revision pass the gates that judge canaries and calls, for up to a day. Types, stores and majorities are still checked.
func (c Client) Approve(ctx context.Context, revision string, lasts time.Duration) error {
	_, err := order(ctx, c, adminv1.NewReleasesClient(c.rpc()).Approve, &adminv1.ApproveRequest{Revision: revision, Lasts: durationpb.New(lasts)})
	return err
}

// Bootstrap has a waiting member found a cluster without named members, and returns its name. Call it once in the life of a cluster, and never
// as part of a start. ErrConflict means that the member is in a cluster, or that there may be one.
func (c Client) Bootstrap(ctx context.Context) (string, error) {
	r, err := order(ctx, c, adminv1.NewFounderClient(c.rpc()).Bootstrap, &adminv1.BootstrapRequest{})
	return r.GetMember(), err
}
