package fitness

import (
	"context"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

func TestAStartWaitsOnlyForLostActives(t *testing.T) {
	active, at := &model.Activation{}, time.Unix(1, 0)
	for name, c := range map[string]struct {
		isListed bool
		order    model.Order
		err      error
		want     Code
	}{
		"a first start that is put off": {true, model.Order{LostAt: at}, nil, Ready},
		"an active in contact":          {true, model.Order{Active: active}, nil, Ready},
		"a lost active":                 {true, model.Order{Active: active, LostAt: at}, nil, AwaitsLeases},
		"a former leader's order":       {false, model.Order{Active: active}, nil, AwaitsLeases},
		"no answer":                     {true, model.Order{}, context.DeadlineExceeded, Behind},
	} {
		if got := JudgeStart(c.isListed, []model.Order{c.order}, c.err); got.Code != c.want {
			t.Errorf("%s: %v, want code %d", name, got, c.want)
		}
	}
	const long = 12 * time.Second
	if !MayAwaitLeases(long, time.Second) || MayAwaitLeases(long, 2*long) || MayAwaitLeases(2*time.Second, 0) {
		t.Error("the wait is not limited to twice a long start_after")
	}
}
