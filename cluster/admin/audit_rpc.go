package admin

import (
	"context"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/model"
)

// auditAPI answers gendac.admin.v1.Audit.
type auditAPI struct{ backend Backend }

// Calls implements the procedure of that name.
func (a *auditAPI) Calls(ctx context.Context, _ *adminv1.CallsRequest) (*adminv1.CallsResponse, error) {
	calls, err := a.backend.Audit().Calls(ctx)
	all := &adminv1.CallsResponse{}
	for _, c := range calls {
		all.Calls = append(all.Calls, &adminv1.Call{
			At: moment(c.At), Caller: callerOut(c.Caller), Procedure: c.Procedure, Of: c.Of, By: c.By, Why: c.Why, Result: c.Result, More: uint32(c.More),
		})
	}
	return all, err
}

// Calls returns the audit: the latest calls that could change something, through any member, oldest first.
func (c Client) Calls(ctx context.Context) ([]model.Call, error) {
	all, err := question(ctx, c, adminv1.NewAuditClient(c.rpc()).Calls, &adminv1.CallsRequest{})
	if err != nil {
		return nil, err
	}
	return readAll(c, all.GetCalls(), func(c *adminv1.Call) (model.Call, error) {
		return model.Call{
			At: timeOf(c.GetAt()), Caller: callerIn(c.GetCaller()), Procedure: c.GetProcedure(), Of: c.GetOf(), By: c.GetBy(), Why: c.GetWhy(),
			Result: c.GetResult(), More: int(c.GetMore()),
		}, nil
	})
}

func callerOut(c model.Caller) *adminv1.Caller {
	if c == (model.Caller{}) {
		return nil
	}
	return &adminv1.Caller{Who: c.Who, From: c.From, Member: c.Member}
}

func callerIn(c *adminv1.Caller) model.Caller {
	return model.Caller{Who: c.GetWho(), From: c.GetFrom(), Member: c.GetMember()}
}
