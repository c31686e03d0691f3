package adminserver

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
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

// statusOut is a status as it travels.
func statusOut(s admin.Status) *adminv1.Status {
	out := &adminv1.Status{
		Cluster: s.Cluster, Spec: s.Spec, Member: s.Member, Incarnation: s.Incarnation,
		Leader: s.Leader, Term: s.Term, Role: s.Role, Lease: millisOut(s.Lease), AsOf: adminwire.Moment(s.AsOf), Changing: s.Changing,
		Commit: s.Commit, Applied: s.Applied, Alarms: s.Alarms,
		Discovery: &adminv1.DiscoveryStatus{Kind: s.Discovery.Kind, Source: s.Discovery.Source, Error: s.Discovery.Err},
	}
	for _, m := range s.Members {
		out.Members = append(out.Members, &adminv1.MemberStatus{
			Name: m.Name, Addr: m.Addr, Incarnation: m.Incarnation, State: m.State, Last: m.Last, Voter: m.Voter, Learner: m.Learner,
			Witness: m.Witness, Unlisted: m.Unlisted, Spec: m.Spec, Log: m.Log, Sending: m.Sending, Heard: millisOut(m.Heard),
			Program: m.Program, Since: adminwire.Moment(m.Since), Linked: m.Linked, Type: m.Type, Labels: m.Labels,
		})
	}
	for _, g := range s.Groups {
		out.Groups = append(out.Groups, groupOut(g))
	}
	out.Instances = instancesOut(s.Instances)
	return out
}

func groupOut(g admin.Group) *adminv1.GroupStatus {
	return &adminv1.GroupStatus{
		Name: g.Name, Active: g.Active, Lost: g.Lost, ActiveSince: adminwire.Moment(g.ActiveSince), Epoch: g.Epoch, Start: g.Start,
		Standby: g.Standby, Phase: g.Phase,
	}
}

func instancesOut(all []admin.Instance) (out []*adminv1.InstanceStatus) {
	for _, i := range all {
		out = append(out, &adminv1.InstanceStatus{
			Name: i.Name, Member: i.Member, Role: i.Role, Phase: i.Phase, Last: i.Last, Epoch: i.Epoch, Start: i.Start, Error: i.Err, Lag: millisOut(i.Lag),
			Found: i.Found, Position: i.Position, Objection: i.Objection, Replayed: i.Replayed, Sync: i.Sync, Note: i.Note,
		})
	}
	return out
}

// millisOut is a number of milliseconds as it travels; none is absent.
func millisOut(n int64) *durationpb.Duration {
	if n == 0 {
		return nil
	}
	return durationpb.New(time.Duration(n) * time.Millisecond)
}
