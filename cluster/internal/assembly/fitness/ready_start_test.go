package fitness

import (
	"context"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

func TestAStartWaitsOnlyForLostActives(t *testing.T) {
	const long = 12 * time.Second
	active, at := &record.Activation{Member: model.Member{Name: "other"}}, time.Unix(100, 0)
	lostCopyOf := func(member string) record.Order {
		return record.Order{Unit: model.Unit{Group: "fans", Copy: member}, Active: &record.Activation{Member: model.Member{Name: member}}, LostAt: at}
	}
	for name, c := range map[string]struct {
		isListed bool
		order    record.Order
		err      error
		want     Code
	}{
		"a first start that is put off":    {true, record.Order{LostAt: at}, nil, Ready},
		"an active in contact":             {true, record.Order{Active: active}, nil, Ready},
		"a lost active":                    {true, record.Order{Active: active, LostAt: at}, nil, AwaitsLeases},
		"a former leader's order":          {false, record.Order{Active: active}, nil, AwaitsLeases},
		"an active that was lost long ago": {true, record.Order{Active: active, LostAt: at.Add(-2 * long)}, nil, Ready},
		"the copy of a lost member":        {true, lostCopyOf("other"), nil, Ready},
		"the member's own copy":            {true, lostCopyOf("self"), nil, AwaitsLeases},
		"no answer":                        {true, record.Order{}, context.DeadlineExceeded, Behind},
	} {
		start := Start{Member: "self", IsListed: c.isListed, Now: at, StartAfter: long}
		if got := JudgeStart(start, []record.Order{c.order}, c.err); got.Code != c.want {
			t.Errorf("%s: %v, want code %d", name, got, c.want)
		}
	}
	old, young := genleader.Member{Incarnation: genleader.NewIncarnation(at.Add(-time.Minute))}, genleader.Member{Incarnation: genleader.NewIncarnation(at)}
	for want, voters := range map[Code][]genleader.Member{Ready: {old, old, young}, AwaitsLeases: {old, young, young}} {
		start := Start{Member: "self", IsListed: true, Now: at, StartAfter: long, Voters: voters}
		if got := JudgeStart(start, []record.Order{{Previous: active}}, nil); got.Code != want {
			t.Errorf("a unit that was told to stop, with the voters %v: %v, want code %d", voters, got, want)
		}
	}
	if !MayAwaitLeases(long, time.Second) || MayAwaitLeases(long, 2*long) || MayAwaitLeases(2*time.Second, 0) {
		t.Error("the wait is not limited to twice a long start_after")
	}
}
