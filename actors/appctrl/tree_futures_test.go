package appctrl_test

import (
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
)

// Proto.Actor gives a parent its messages while its children stop, and drops what it then sends them.
func TestAFutureToAStoppingChildHoldsUpNoStop(t *testing.T) {
	child := actor.PropsFromFunc(func(c actor.Context) {
		if _, stops := c.Message().(*actor.Stopping); stops {
			c.Send(c.Parent(), "work")
			time.Sleep(time.Millisecond)
		}
	})
	parentOf := func(props *actor.Props) *actor.Props {
		return actor.PropsFromFunc(func(c actor.Context) {
			switch c.Message().(type) {
			case *actor.Started:
				c.Spawn(props)
			case string:
				_ = c.RequestFuture(c.Children()[0], 1, 5*time.Second).Wait()
			}
		})
	}
	on(t, &play{}, func(t *testing.T, s *stage) {
		_, stop, err := s.startTree(parentOf(parentOf(child)), app.Start{}, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if _, err := stop(); err != nil || time.Since(began) != time.Millisecond {
			t.Errorf("the stop has taken %v: %v", time.Since(began), err)
		}
	})
}
