package adminserver

import (
	"context"
	"errors"
	"fmt"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// drillAPI answers gendac.admin.v1.Drill.
type drillAPI struct{ backend Backend }

// Fail implements the procedure of that name.
func (a *drillAPI) Fail(ctx context.Context, r *adminv1.FailRequest) (*adminv1.Failing, error) {
	f := failureIn(r)
	err := errors.Join(checkName("member", f.Member), checkName("unit", f.Unit))
	switch {
	case err != nil:
	case r.GetPause() != nil && (f.Pause <= 0 || f.Pause > admin.MaxPause):
		err = fmt.Errorf("%w: pause: %s: want more than 0s and at most %s", admin.ErrBadRequest, f.Pause, admin.MaxPause)
	case f.Member == a.backend.Name():
		err = fmt.Errorf("%w: member: %s is the one that was asked, and could not tell what became of the order: ask another one", admin.ErrBadRequest, f.Member)
	default:
		err = a.backend.Drill(ctx, f)
	}
	return &adminv1.Failing{}, err
}

func failureIn(r *adminv1.FailRequest) admin.Failure {
	return admin.Failure{Member: r.GetMember(), Unit: r.GetUnit(), Epoch: r.GetEpoch(), Pause: r.GetPause().AsDuration()}
}
