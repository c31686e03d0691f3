package admin

import (
	"context"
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

// Fail injects a fault into a member other than the one at Addr. After a nil error the fault follows in a moment.
func (c Client) Fail(ctx context.Context, f Failure) error {
	r := &adminv1.FailRequest{Member: f.Member, Unit: f.Unit, Epoch: f.Epoch}
	if f.Pause != 0 {
		r.Pause = durationpb.New(f.Pause)
	}
	_, err := order(ctx, c, adminv1.NewDrillClient(c.rpc()).Fail, r)
	return err
}
