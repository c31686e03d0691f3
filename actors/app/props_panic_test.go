package app_test

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process/actorstest"
)

func TestMailToThePIDOfAFailedTopActorBecomesDeadLetters(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		var mu sync.Mutex
		var dead []int
		system.EventStream.Subscribe(func(event any) {
			letter, _ := event.(*actor.DeadLetterEvent)
			if letter == nil {
				return
			}
			if n, is := letter.Message.(int); is {
				mu.Lock()
				defer mu.Unlock()
				dead = append(dead, n)
			}
		})
		stop, _ := startTree(system, "till/till", "top", actor.PropsFromFunc(func(c actor.Context) {
			if text, is := c.Message().(string); is {
				time.Sleep(time.Second)
				panic(text)
			}
		}))
		defer stop()
		for _, msg := range []any{"a bad message", 1, 2, 3} {
			system.Root.Send(system.NewLocalPID("top"), msg)
		}
		actorstest.Sleep(2 * time.Second)
		mu.Lock()
		defer mu.Unlock()
		if !slices.Equal(dead, []int{1, 2, 3}) {
			t.Errorf("the dead letters are %v", dead)
		}
	})
}
