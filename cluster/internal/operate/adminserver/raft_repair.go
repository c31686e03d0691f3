package adminserver

import (
	"cmp"
	"context"

	"connectrpc.com/connect/v2"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// A repairingBackend is a Backend that can mend the Raft groups of its programs.
type repairingBackend interface {
	SetGroupVersion(ctx context.Context, name string, version int) error
	AdoptGroupState(ctx context.Context, name, from string) error
}

// raftRepairAPI answers gendac.admin.v1.RaftRepair.
type raftRepairAPI struct{ backend Backend }

func (a *raftRepairAPI) repairing(group string) (repairingBackend, error) {
	b, can := a.backend.(repairingBackend)
	if !can {
		return nil, connect.Errorf(connect.CodeUnimplemented, "this member cannot repair groups")
	}
	return b, checkName("group", group)
}

// SetVersion implements the procedure of that name.
func (a *raftRepairAPI) SetVersion(ctx context.Context, r *adminv1.SetGroupVersionRequest) (*adminv1.SetGroupVersionResponse, error) {
	b, err := a.repairing(r.GetGroup())
	if err != nil {
		return nil, err
	}
	return &adminv1.SetGroupVersionResponse{}, b.SetGroupVersion(ctx, r.GetGroup(), int(r.GetVersion()))
}

// Adopt implements the procedure of that name.
func (a *raftRepairAPI) Adopt(ctx context.Context, r *adminv1.AdoptStateRequest) (*adminv1.AdoptStateResponse, error) {
	b, err := a.repairing(r.GetGroup())
	if err := cmp.Or(err, checkName("from", r.GetFrom())); err != nil {
		return nil, err
	}
	return &adminv1.AdoptStateResponse{}, b.AdoptGroupState(ctx, r.GetGroup(), r.GetFrom())
}
