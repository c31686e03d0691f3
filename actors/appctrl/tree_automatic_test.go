package appctrl_test

import (
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

type selfAnswering struct{}

func (selfAnswering) GetAutoResponse(actor.Context) any { return "done" }

type eventBatch struct{ selfAnswering }

func (eventBatch) GetMessages() []any { return nil }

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

func TestPubSubHearsOfNoDeadLetterWhileATreeMayRestart(t *testing.T) {
	on(t, &play{}, func(t *testing.T, s *stage) {
		var self *actor.PID
		s.mustStartTree(t, actor.PropsFromFunc(doer, actor.WithOnInit(func(c actor.Context) { self = c.Self() })))()
		for _, want := range []error{actor.ErrTimeout, actor.ErrDeadLetter} {
			if err := s.system.Root.RequestFuture(self, eventBatch{}, 5*time.Second).Wait(); err != want {
				t.Errorf("got %v, want %v", err, want)
			}
		}
	})
}
