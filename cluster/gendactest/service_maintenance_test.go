package gendactest

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

var maintainDB = model.Wish{What: model.Maintain, Unit: model.Unit{Group: "db"}}

func TestAUnitCanMoveAsSoonAsUnmaintainReturns(t *testing.T) {
	ask := func(w model.Wish) func(context.Context, *Member) error {
		return func(ctx context.Context, m *Member) error {
			_, err := m.core.Control().Do(ctx, w)
			return err
		}
	}
	for name, next := range map[string]func(context.Context, *Member) error{
		"move":       ask(model.Wish{What: model.Move, Unit: maintainDB.Unit, Member: "m2"}),
		"switchover": ask(model.Wish{What: model.Move, Unit: maintainDB.Unit}),
		"removal": func(ctx context.Context, m *Member) error {
			empty := parse(t, bankSite)
			empty.Groups = nil
			_, err := m.core.Control().Apply(ctx, empty, admin.ApplyOptions{DryRun: true})
			return err
		},
	} {
		for _, via := range []string{"m1", "m4"} {
			t.Run(name+" through "+via, func(t *testing.T) {
				b := &bank{rearms: 300 * time.Millisecond}
				b.tell(t, bankSite, "", false, Latency(20*time.Millisecond), once(t, afterFaults, func(ctx context.Context, c *Cluster) error {
					m := c.named(via)
					if _, err := m.core.Control().Do(ctx, maintainDB); err != nil {
						return err
					}
					if err := unmaintainWithin(ctx, m, time.Second); err != nil {
						return err
					}
					return next(ctx, m)
				}))
			})
		}
	}
}

func TestUnmaintainReturnsWhileTheMemberIsDown(t *testing.T) {
	isDown := func(c *Cluster) bool { return c.Now() > c.run.opened+10*time.Second }
	new(bank).tell(t, bankSite, "1s maintain db for 30s\n3s leave m1 for 25s", false, once(t, isDown, func(ctx context.Context, c *Cluster) error {
		return unmaintainWithin(ctx, c.named("m2"), 4*time.Second)
	})).wants(t, "m1", "unguarded")
}

func unmaintainWithin(ctx context.Context, m *Member, limit time.Duration) error {
	began := time.Now()
	err := m.core.Control().End(ctx, maintainDB)
	if took := time.Since(began); took > limit {
		return fmt.Errorf("unmaintain took %v, want at most %v", took, limit)
	}
	return err
}
