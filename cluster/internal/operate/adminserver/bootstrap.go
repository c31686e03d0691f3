package adminserver

import (
	"context"

	"connectrpc.com/connect/v2"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// A founderBackend is a Backend whose member can found a cluster on command.
type founderBackend interface {
	Bootstrap(ctx context.Context) error
}

// founderAPI answers gendac.admin.v1.Founder.
type founderAPI struct{ backend Backend }

// Bootstrap implements the procedure of that name.
func (a *founderAPI) Bootstrap(ctx context.Context, _ *adminv1.BootstrapRequest) (*adminv1.BootstrapResponse, error) {
	b, can := a.backend.(founderBackend)
	if !can {
		return nil, connect.Errorf(connect.CodeUnimplemented, "this member cannot found a cluster")
	}
	return &adminv1.BootstrapResponse{Member: a.backend.Name()}, b.Bootstrap(ctx)
}
