package admin

import (
	"context"
	"errors"
	"fmt"

	"github.com/gendac/gendac/behaviours/genleader"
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
	if code := CodeOf(err); code != "internal" && code != "uncertain" && !errors.Is(err, genleader.ErrStopped) || errors.Is(err, ErrUncertain) {
		return err
	}
	return fmt.Errorf("%w: %w; it may still be done: see who leads before you go on", ErrUncertain, err)
}

// checkName refuses what can be no name of a group or member.
func checkName(field, name string) error {
	if name == "" || len(name) > maxName {
		return fmt.Errorf("%w: %s: has %d bytes, a name has 1 to %d", ErrBadRequest, field, len(name), maxName)
	}
	return nil
}
