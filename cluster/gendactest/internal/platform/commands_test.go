package platform_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/program"
)

// do has a wish carried out.
func (c *cell) do(w model.Wish) model.Wish {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	w, err := c.Running()[0].Control().Do(ctx, w)
	c.want(err == nil, "%s: %v", w.Subject(), err)
	return w
}

func stands(from interface{ Wishes() []model.Wish }, w model.Wish) bool {
	return slices.ContainsFunc(from.Wishes(), func(is model.Wish) bool { return is.ID == w.ID && is.Holds() })
}

func TestAWishOutlastsTheRestartOfItsMember(t *testing.T) {
	for _, w := range []model.Wish{{What: model.Block}, {What: model.Drain}, {What: model.Bar, Unit: ledgerUnit}, {What: model.Maintain}} {
		playCell(t, besideLedger(), idle, steady, func(c *cell) {
			c.act()
			w.Member = activeOf(c, ledgerUnit)
			w = c.do(w)
			c.stop(w.Member)
			c.Kill(c.Running()[0].Status().Leader)
			c.pass(45 * time.Second)
			c.start(w.Member, former)
			c.pass(10 * time.Second)
			c.want(stands(c.Running()[0].Control(), w), "the restart has ended the %v", w.What)
			c.want((activeOf(c, ledgerUnit) == w.Member) == (w.What == model.Maintain), "the %v has no effect", w.What)
			c.stop(w.Member)
			c.pass(65 * time.Second)
			c.want(!stands(c.Running()[0].Control(), w), "the %v outlasts forget_after", w.What)
		})
	}
}

func TestOkToStopForeseesAStopDespiteWishes(t *testing.T) {
	playCell(t, besideLedger(program.Pool("lines", 3, 0, idleActor).On("server")), idle, steady, func(c *cell) {
		worker := activeOf(c, ledgerUnit)
		c.do(model.Wish{What: model.Lock})
		c.want(c.okToStop(worker) == nil, "a lock keeps no unit from leaving: %v", c.okToStop(worker))
		c.want(strings.Contains(fmt.Sprint(c.okToStop(servers[1])), "lines/"), "a lock hides that a unit has nowhere to go")
		c.do(model.Wish{What: model.Maintain, Member: worker})
		c.want(strings.Contains(fmt.Sprint(c.okToStop(worker)), "gendac unmaintain"), "in maintenance: %v", c.okToStop(worker))
	})
}

func TestADrainWhoseTargetFailsItsStart(t *testing.T) {
	for _, failing := range []int{1, 2} {
		var broken atomic.Pointer[[]string]
		var runsOn atomic.Value
		broken.Store(new([]string))
		playCell(t, wayOf(func(c *code) []program.Group {
			return []program.Group{ledgerPair(c), program.Pair("shop", actor.PropsFromFunc(func(ctx actor.Context) {
				switch _, starts := ctx.Message().(*actor.Started); {
				case starts && slices.Contains(*broken.Load(), c.member):
					panic("no start")
				case starts:
					runsOn.Store(c.member)
				}
			})).On("worker")}
		}), idle, steady, func(c *cell) {
			order, _ := c.Running()[0].Records().Order(model.Unit{Group: "shop"})
			drained, standby := order.Active.Member.Name, order.Standby[0].Name
			third := workers[slices.IndexFunc(workers, func(name string) bool { return name != drained && name != standby })]
			broken.Store(new([]string{standby, third}[:failing]))
			c.do(model.Wish{What: model.Drain, Member: drained})
			c.pass(5 * time.Second)
			if failing == 2 {
				alarms := fmt.Sprint(c.Running()[0].Status().Alarms)
				c.want(strings.Contains(alarms, "shop: no-candidate") && strings.Contains(alarms, drained+" is blocked"), "the alarms are %s", alarms)
				broken.Store(&[]string{standby})
				c.pass(8 * time.Second)
			}
			c.want(runsOn.Load() == third, "with %d failing members, the pair has last run on %v", failing, runsOn.Load())
		})
	}
}
