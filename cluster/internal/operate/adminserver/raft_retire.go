package adminserver

import (
	"context"

	"connectrpc.com/connect/v2"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// A retiringBackend is a Backend whose cluster lists the Raft groups of its programs.
type retiringBackend interface {
	RetireGroup(ctx context.Context, name string) error
}

// raftListAPI answers gendac.admin.v1.RaftList.
type raftListAPI struct{ backend Backend }

// Retire implements the procedure of that name.
func (a *raftListAPI) Retire(ctx context.Context, r *adminv1.RetireRequest) (*adminv1.RetireResponse, error) {
	b, can := a.backend.(retiringBackend)
	if !can {
		return nil, connect.Errorf(connect.CodeUnimplemented, "this member cannot retire groups")
	}
	if err := checkName("group", r.GetGroup()); err != nil {
		return nil, err
	}
	return &adminv1.RetireResponse{}, b.RetireGroup(ctx, r.GetGroup())
}
