//go:build !race

package platform_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/router"

	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/program"
)

func TestAnInnerPoolThatCannotRestartRaisesAnAlarm(t *testing.T) {
	var system atomic.Pointer[actor.ActorSystem]
	pool := router.NewRoundRobinPool(2, actor.WithFunc(func(c actor.Context) {
		switch msg := c.Message().(type) {
		case *actor.Started:
			system.Store(c.ActorSystem())
		case time.Duration:
			time.Sleep(msg)
		case string:
			panic(msg)
		}
	}))
	top := supervisor.Props(supervisor.Spec{Children: []supervisor.Child{{ID: "pool", Props: pool}}})
	playCell(t, withTill(program.Pair("till", top).On("worker")), idle, steady, func(c *cell) {
		root := system.Load().Root
		outside, _ := root.SpawnNamed(top, "outside")
		defer root.Stop(outside)
		for _, name := range []string{"till/pool", "outside/pool"} {
			c.pass(time.Second)
			root.Send(system.Load().NewLocalPID(name), 20*time.Second)
			c.pass(time.Second)
			for range 2 * 11 { // the router gives up on the idle worker
				root.Send(system.Load().NewLocalPID(name), "a bad message")
			}
			for _, want := range []bool{true, false} {
				c.pass(15 * time.Second)
				alarms := fmt.Sprint(c.Running()[0].Status().Alarms)
				c.want(strings.Contains(alarms, "actor-slow: router "+name+" is slow to stop after a worker's failure") == want, "the alarms are %v", alarms)
			}
		}
	})
}
