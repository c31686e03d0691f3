package appctrl_test

import (
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

type selfAnswering struct{}

func (selfAnswering) GetAutoResponse(actor.Context) any { return "done" }

func TestAMessageThatAnswersItselfNeedsTheLease(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		defer s.mustStartTree(t, actor.PropsFromFunc(doer))()
		for _, want := range []error{nil, actor.ErrDeadLetter} {
			if err := s.system.Root.RequestFuture(s.system.NewLocalPID("tree"), selfAnswering{}, time.Second).Wait(); err != want {
				t.Errorf("got %v, want %v", err, want)
			}
			time.Sleep(2 * time.Hour)
		}
	})
}
