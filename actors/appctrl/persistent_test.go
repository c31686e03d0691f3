package appctrl_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A journaled worker looks like one that embeds the Mixin of Proto.Actor's persistence.
type journaled struct{ *workers }

func (journaled) PersistReceive(proto.Message) {}
func (journaled) Recovering() bool             { return false }

func TestASupervisorThatGivesUpOnANameRaisesAnAlarm(t *testing.T) {
	escalating := func(child *actor.Props) *actor.Props { return plainParent(child.Configure(process.WithEscalation())) }
	const id = "tree/0/0"
	for name, c := range map[string]struct {
		parent    func(*actor.Props) *actor.Props
		staysDown bool
	}{
		"supervisor":      {parent: parents["supervisor"]},
		"plain":           {parent: plainParent, staysDown: true},
		"with escalation": {parent: escalating},
	} {
		var w workers
		onTree(t, supervised(c.parent(supervised(actor.PropsFromProducer(func() actor.Actor { return journaled{&w} })))), func(t *testing.T, s *stage) {
			wantAlarm := func(when string, want bool) {
				slow := appctrl.Slow(s.system)
				if stands := len(slow) == 1 && slow[0].Instance == "pair/switch" && strings.Contains(slow[0].Why, id+"/0 is down"); stands != want || len(slow) > 1 {
					t.Errorf("%s, %s: %v", name, when, slow)
				}
			}
			s.tell(s.active(2))
			s.system.Root.Send(s.system.NewLocalPID(id+"/0"), 3*time.Minute)
			time.Sleep(time.Millisecond)
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			_ = supervisor.TerminateChild(ctx, s.system, s.system.NewLocalPID(id), "0")
			_, _ = supervisor.RestartChild(ctx, s.system, s.system.NewLocalPID(id), "0")
			time.Sleep(2 * time.Minute)
			wantAlarm("during the hang", true)
			time.Sleep(2 * time.Minute)
			wantAlarm("after the hang", c.staysDown)
			if isDown := w.living.Load() == 0; isDown != c.staysDown {
				t.Errorf("%s: %d live", name, w.living.Load())
			}
			s.want(t, "starting active e2", "running active e2")
			s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 2})
			time.Sleep(time.Second)
			wantAlarm("after the stop", false)
		})
	}
}

func TestATopSupervisorThatGivesUpOnANameLeavesNoAlarmBehind(t *testing.T) {
	var w workers
	onTree(t, supervised(actor.PropsFromProducer(func() actor.Actor { return journaled{&w} })), func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		s.system.Root.Send(s.system.NewLocalPID("tree/0"), time.Minute)
		time.Sleep(time.Millisecond)
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		_ = supervisor.TerminateChild(ctx, s.system, s.system.NewLocalPID("tree"), "0")
		if _, err := supervisor.RestartChild(ctx, s.system, s.system.NewLocalPID("tree"), "0"); err == nil {
			t.Error("the book has started beside its predecessor")
		}
		time.Sleep(2 * time.Minute)
		s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 2})
		time.Sleep(time.Second)
		if slow := appctrl.Slow(s.system); len(slow) > 0 {
			t.Errorf("the alarms are %v", slow)
		}
	})
}
