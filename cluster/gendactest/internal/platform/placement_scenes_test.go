package platform_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/program"
)

// Scenes about where units run, and when they are tried again.

func besideLedger(groups ...program.Group) way {
	return wayOf(func(c *code) []program.Group { return append([]program.Group{ledgerPair(c)}, groups...) })
}

func TestAPairRunsSoonAfterItsDatabaseIsBack(t *testing.T) {
	long.Test(t)
	playCell(t, besideLedger(), cannotStart, steady, func(c *cell) {
		first, _ := c.Running()[0].Records().Order(ledgerUnit)
		c.act()
		c.want(c.Running()[0].Switchover(context.Background(), group) == nil, "the switchover is refused")
		c.pass(3 * time.Second)
		for range 100 {
			c.pass(time.Second)
			c.want(strings.Contains(fmt.Sprint(c.alarms()), "no-candidate"), "the alarm does not stand")
		}
		order, _ := c.Running()[0].Records().Order(ledgerUnit)
		tries := order.Epoch - first.Epoch
		c.want(tries > 20 && tries < 50, "the pair was tried %d times in 100 s", tries)
		for _, f := range order.Failures {
			c.want(f.Count == 3, "the retries have changed the back-off: %+v counts %d", f, f.Count)
		}
		c.isActing.Store(false)
		c.pass(5 * time.Second)
		served, _ := c.count(0)
		c.want(served > 0, "the pair is still down")
	})
}

func TestAPoisonedRequestDoesNotShutOthersOut(t *testing.T) {
	long.Test(t)
	var lastServed atomic.Int64
	shop := program.Pair("shop", actor.PropsFromFunc(func(ctx actor.Context) {
		if isPoison, is := ctx.Message().(*wrapperspb.BoolValue); is && isPoison.GetValue() {
			panic("poison")
		} else if is {
			ctx.Respond(isPoison)
		}
	})).On("worker")
	playCell(t, besideLedger(shop), idle, steady, func(c *cell) {
		from := c.Running()[0]
		target, _ := from.Active("shop")
		call := func(isPoison bool) {
			ctx, cancel := context.WithTimeout(context.Background(), callTime)
			defer cancel()
			if _, err := active.Call[*wrapperspb.BoolValue](ctx, target, wrapperspb.Bool(isPoison)); err == nil {
				lastServed.Store(int64(time.Since(c.began)))
			}
		}
		call(false)
		for quarter := range 4 * 120 {
			c.calls.Go(func() { call(quarter%4 == 0) })
			time.Sleep(time.Second / 4)
			c.want(time.Since(c.began)-time.Duration(lastServed.Load()) < 5*time.Second, "the others are without service")
			if quarter > 4*40 && quarter%4 == 0 {
				c.want(strings.Contains(fmt.Sprint(from.Status().Alarms), "shop"), "no alarm names the pair")
			}
		}
	})
}

func TestARolloutEndsAsSpreadAsItBegan(t *testing.T) {
	long.Test(t)
	var groups []program.Group
	for i := range 11 {
		declare := []func(string, *actor.Props) program.Group{program.Pair[*actor.Props], program.Singleton[*actor.Props]}[i%2]
		groups = append(groups, declare(fmt.Sprint("g", i), idleActor).On("worker"))
	}
	playCell(t, besideLedger(groups...), rejecting, rollout, func(c *cell) {
		wantSpread := func(when string, want ...int) {
			held := map[string]int{}
			for _, u := range c.Running()[0].Specification().Units.All {
				held[activeOf(c, u.Name)]++
			}
			c.want(slices.Equal(slices.Collect(maps.Values(held)), want), "%s, the members have %v", when, held)
		}
		wantSpread("at first", 4, 4, 4)
		for _, to := range []revision{next, former} {
			c.want(c.rollOut(to, workers) == nil, "the rollout stalls")
			wantSpread("with "+string(to), 4, 4, 4)
		}
		c.stop(workers[1])
		c.pass(time.Second)
		before := c.Activations()
		c.start(workers[1], former)
		c.pass(30 * time.Second)
		c.want(c.Activations() == before, "units have moved after a mere restart")
	})
}

func TestTheUnitOfALostWorkerIsNotMissed(t *testing.T) {
	long.Test(t)
	playCell(t, besideLedger(program.EachMember("agent", idleActor).On("worker")), idle, steady, func(c *cell) {
		for i, end := range []func(string){c.Kill, c.PowerOff, c.Stop} {
			end(workers[i])
			for range 40 {
				time.Sleep(250 * time.Millisecond)
				alarms := fmt.Sprint(c.Running()[0].Status().Alarms)
				c.want(!strings.Contains(alarms, "agent/"), "without %s: %s", workers[i], alarms)
			}
			c.pass(10 * time.Second)
			c.want(activeOf(c, model.Unit{Group: "agent", Copy: workers[i]}) == workers[i], "the unit has not come back")
		}
	})
}

func TestASwitchoverOfASingletonTakesTheNextCandidate(t *testing.T) {
	playCell(t, besideLedger(program.Singleton("solo", idleActor)), idle, steady, func(c *cell) {
		unit := model.Unit{Group: "solo"}
		before := activeOf(c, unit)
		w, err := c.Running()[0].Control().Switchover(context.Background(), unit)
		c.want(w.State == model.Done && activeOf(c, unit) != before, "%+v, %v", w, err)
	})
}
