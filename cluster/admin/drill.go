package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
)

// MaxPause is for how long a member can be stopped on purpose.
const MaxPause = time.Minute

// A Failure is a fault that is injected on purpose, for a drill.
type Failure struct {
	Member string        `json:"member"`
	Unit   string        `json:"unit"`               // the member fails only if it is active for this unit
	Epoch  uint64        `json:"epoch"`              // and only under this epoch
	Pause  time.Duration `json:"pause_ns,omitempty"` // for how long its process stands still; zero: it is killed
}

// String is the failure for people.
func (f Failure) String() string {
	if f.Pause > 0 {
		return fmt.Sprintf("stop %s for %s, active for %s", f.Member, f.Pause, f.Unit)
	}
	return fmt.Sprintf("kill %s, active for %s", f.Member, f.Unit)
}

// drillAPI answers gendac.admin.v1.Drill.
type drillAPI struct{ backend Backend }

// Fail implements the procedure of that name.
func (a *drillAPI) Fail(ctx context.Context, r *adminv1.FailRequest) (*adminv1.Failing, error) {
	f := failureIn(r)
	err := errors.Join(checkName("member", f.Member), checkName("unit", f.Unit))
	switch {
	case err != nil:
	case r.GetPause() != nil && (f.Pause <= 0 || f.Pause > MaxPause):
		err = fmt.Errorf("%w: pause: %s: want more than 0s and at most %s", ErrBadRequest, f.Pause, MaxPause)
	case f.Member == a.backend.Name():
		err = fmt.Errorf("%w: member: %s is the one that was asked, and could not tell what became of the order: ask another one", ErrBadRequest, f.Member)
	default:
		err = a.backend.Drill(ctx, f)
	}
	return &adminv1.Failing{}, err
}

func failureIn(r *adminv1.FailRequest) Failure {
	return Failure{Member: r.GetMember(), Unit: r.GetUnit(), Epoch: r.GetEpoch(), Pause: r.GetPause().AsDuration()}
}

// Fail injects a fault into a member other than the one at Addr. After a nil error the fault follows in a moment.
func (c Client) Fail(ctx context.Context, f Failure) error {
	r := &adminv1.FailRequest{Member: f.Member, Unit: f.Unit, Epoch: f.Epoch}
	if f.Pause != 0 {
		r.Pause = durationpb.New(f.Pause)
	}
	_, err := order(ctx, c, adminv1.NewDrillClient(c.rpc()).Fail, r)
	return err
}
