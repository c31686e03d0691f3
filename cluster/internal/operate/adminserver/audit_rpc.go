package adminserver

import (
	"context"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// auditAPI answers gendac.admin.v1.Audit.
type auditAPI struct{ backend Backend }

// Calls implements the procedure of that name.
func (a *auditAPI) Calls(ctx context.Context, _ *adminv1.CallsRequest) (*adminv1.CallsResponse, error) {
	calls, err := a.backend.Audit().Calls(ctx)
	all := &adminv1.CallsResponse{}
	for _, c := range calls {
		all.Calls = append(all.Calls, &adminv1.Call{
			At: adminwire.Moment(c.At), Caller: adminwire.CallerOut(c.Caller), Procedure: c.Procedure, Of: c.Of, By: c.By, Why: c.Why, Result: c.Result, More: uint32(c.More),
		})
	}
	return all, err
}
