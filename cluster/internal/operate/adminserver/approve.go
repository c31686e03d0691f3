package adminserver

import (
	"context"
	"fmt"
	"time"

	"connectrpc.com/connect/v2"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// maxApproval keeps a forgotten approval from switching the gates off for good.
const maxApproval = 24 * time.Hour

// An approvingBackend is a Backend whose cluster has gates for releases.
type approvingBackend interface {
	Approve(ctx context.Context, revision string, lasts time.Duration) error
}

// releasesAPI answers gendac.admin.v1.Releases.
type releasesAPI struct{ backend Backend }

// Approve implements the procedure of that name.
func (a *releasesAPI) Approve(ctx context.Context, r *adminv1.ApproveRequest) (*adminv1.ApproveResponse, error) {
	b, can := a.backend.(approvingBackend)
	if !can {
		return nil, connect.Errorf(connect.CodeUnimplemented, "this member cannot approve a revision")
	}
	if err := checkName("revision", r.GetRevision()); err != nil {
		return nil, err
	}
	lasts := r.GetLasts().AsDuration()
	if lasts < 0 || lasts > maxApproval {
		return nil, fmt.Errorf("%w: lasts: %v: must be from 0s to %v", admin.ErrBadRequest, lasts, maxApproval)
	}
	return &adminv1.ApproveResponse{}, b.Approve(ctx, r.GetRevision(), lasts)
}
