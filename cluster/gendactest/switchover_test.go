package gendactest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
)

type slowStandby struct{ app.Defaults }

func (slowStandby) Start(_ *app.Context, s app.Start) error {
	if s.Role == app.Standby {
		time.Sleep(4 * time.Second)
	}
	return nil
}

func TestASwitchoverThatNobodyAwaitsIsWithdrawn(t *testing.T) {
	impatient := once(t, afterFaults, func(ctx context.Context, c *Cluster) error {
		control, till := c.named("m3").core.Control(), model.Unit{Group: "till"}
		if _, err := control.Switchover(ctx, till); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, 500*time.Millisecond) // the former active needs longer to stand by
		defer cancel()
		w, err := control.Switchover(ctx, till)
		time.Sleep(10 * time.Second)
		if w.State != model.Withdrawn || !errors.Is(err, context.DeadlineExceeded) {
			return fmt.Errorf("the wish is %v: %w", w.State, err)
		}
		return nil
	})
	out := play(t, defaults([]Option{impatient}), parse(t, pair), tills(func() app.App { return slowStandby{} }), script{seed: 1})
	if len(out.problems) > 0 || strings.Count(out.timeline(), "starts as active") != 2 {
		t.Errorf("%v\n%s", out.problems, out.timeline())
	}
}
