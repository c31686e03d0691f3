package adminserver

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// maxName is how many bytes the name of a group or a member may have.
const maxName = 256

// raftAPI answers gendac.admin.v1.Raft.
type raftAPI struct{ backend Backend }

// Groups implements the procedure of that name.
func (a *raftAPI) Groups(ctx context.Context, _ *adminv1.GroupsRequest) (*adminv1.GroupsResponse, error) {
	all := &adminv1.GroupsResponse{}
	for _, g := range a.backend.RaftGroups(ctx) {
		all.Groups = append(all.Groups, raftGroupOut(g))
	}
	return all, nil
}

// Group implements the procedure of that name.
func (a *raftAPI) Group(ctx context.Context, r *adminv1.GroupRequest) (*adminv1.RaftGroup, error) {
	if err := checkName("name", r.GetName()); err != nil {
		return nil, err
	}
	g, err := a.backend.RaftGroup(ctx, r.GetName())
	return raftGroupOut(g), err
}

// Transfer implements the procedure of that name.
func (a *raftAPI) Transfer(ctx context.Context, r *adminv1.TransferRequest) (*adminv1.Transferred, error) {
	if err := errors.Join(checkName("group", r.GetGroup()), checkName("to", r.GetTo())); err != nil {
		return nil, err
	}
	t, err := a.backend.TransferLeadership(ctx, r.GetGroup(), r.GetTo())
	if err != nil {
		return nil, transferError(err)
	}
	return &adminv1.Transferred{Group: t.Group, From: t.From, Leader: t.Leader, Term: t.Term}, nil
}

// transferError makes an error of a transfer uncertain unless it says that nothing was changed.
func transferError(err error) error {
	if code := admin.CodeOf(err); code != "internal" && code != "uncertain" && !errors.Is(err, genleader.ErrStopped) || errors.Is(err, admin.ErrUncertain) {
		return err
	}
	return fmt.Errorf("%w: %w; it may still be done: see who leads before you go on", admin.ErrUncertain, err)
}

// checkName refuses what can be no name of a group or member.
func checkName(field, name string) error {
	if name == "" || len(name) > maxName {
		return fmt.Errorf("%w: %s: has %d bytes, a name has 1 to %d", admin.ErrBadRequest, field, len(name), maxName)
	}
	return nil
}

// raftGroupOut is a group as it travels. A name that is no text is shown, and cannot be asked for.
func raftGroupOut(g admin.RaftGroup) *adminv1.RaftGroup {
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

// agoOut is how many milliseconds ago something was as it travels; never is absent.
func agoOut(n *int64) *durationpb.Duration {
	if n == nil {
		return nil
	}
	return durationpb.New(time.Duration(*n) * time.Millisecond)
}
