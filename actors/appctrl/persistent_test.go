package appctrl_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/supervisor"
)

// A journaled worker looks like one that embeds the Mixin of Proto.Actor's persistence.
type journaled struct{ *workers }

func (journaled) PersistReceive(proto.Message) {}
func (journaled) Recovering() bool             { return false }

func TestASupervisorThatGivesUpOnANameFailsItsTree(t *testing.T) {
	for id, above := range map[string]func(*actor.Props) *actor.Props{
		"tree":     func(inner *actor.Props) *actor.Props { return inner },
		"tree/0":   func(inner *actor.Props) *actor.Props { return supervised(inner) },
		"tree/0/0": func(inner *actor.Props) *actor.Props { return supervised(plainParent(inner)) },
	} {
		var w workers
		onTree(t, above(supervised(actor.PropsFromProducer(func() actor.Actor { return journaled{&w} }))), func(t *testing.T, s *stage) {
			s.tell(s.active(2))
			s.system.Root.Send(s.system.NewLocalPID(id+"/0"), 5*time.Minute)
			time.Sleep(time.Millisecond)
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			_ = supervisor.TerminateChild(ctx, s.system, s.system.NewLocalPID(id), "0")
			_, _ = supervisor.RestartChild(ctx, s.system, s.system.NewLocalPID(id), "0")
			time.Sleep(2 * time.Minute)
			if reports := s.reported(); !strings.Contains(reports, "needs the name "+id+"/0") {
				t.Errorf("%s: %d starts:\n%s", id, w.started.Load(), reports)
			}
			time.Sleep(5 * time.Minute)
		})
	}
}
