package appctrl_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/process"
)

func TestATreeStartsAndStopsAtAGateThatIsShut(t *testing.T) {
	onTree(t, supervised(app.TakesCalls(actor.PropsFromFunc(doer)), plainParent(stopsIn(0))), func(t *testing.T, s *stage) {
		var isShut atomic.Bool
		opens := make(chan struct{})
		process.GateOf(s.system).Protect(func() time.Duration { // the probe reads the lease time before it opens the gate again
			if isShut.Load() {
				<-opens
			}
			return time.Second
		})
		isShut.Store(true)
		process.GateOf(s.system).Delay()
		time.Sleep(time.Second)
		s.tell(s.active(2))
		s.hasReported(t, "running active e2")
		s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 2})
		if time.Sleep(time.Second); !strings.Contains(s.reported(), "idle e2 handover=1") {
			t.Error(s.reported())
		}
		s.tell(s.active(3))
		var isDone atomic.Bool
		s.do(3, func(actor.Context) { isDone.Store(true) })
		if isDone.Load() {
			t.Error("the gate has not held a message back")
		}
		close(opens)
	})
}
