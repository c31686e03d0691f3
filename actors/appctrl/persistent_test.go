package appctrl_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/supervisor"
)

// A journaled worker looks like one that embeds the Mixin of Proto.Actor's persistence.
type journaled struct{ *workers }

func (journaled) PersistReceive(proto.Message) {}
func (journaled) Recovering() bool             { return false }

// fragileBooks returns a supervisor that bears one restart. An end of its clerk restarts its book.
func fragileBooks(w *workers) *actor.Props {
	return supervisor.Props(supervisor.Spec{Strategy: supervisor.OneForAll, MaxRestarts: 1, Period: time.Hour, Children: []supervisor.Child{
		{ID: "0", Props: actor.PropsFromProducer(func() actor.Actor { return journaled{w} }), Shutdown: 2 * time.Second, Start: 20 * time.Second},
		{ID: "clerk", Props: actor.PropsFromFunc(func(actor.Context) {})},
	}})
}

func (s *stage) restartBusyBook(books string, busy time.Duration) {
	s.system.Root.Send(s.system.NewLocalPID(books+"/0"), busy)
	time.Sleep(time.Millisecond)
	s.system.Root.Stop(s.system.NewLocalPID(books + "/clerk"))
}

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
		onTree(t, supervised(c.parent(fragileBooks(&w))), func(t *testing.T, s *stage) {
			wantAlarm := func(when string, want bool) {
				slow := appctrl.Slow(s.system)
				if stands := len(slow) == 1 && slow[0].Instance == "pair/switch" && strings.Contains(slow[0].Why, id+"/0 is down"); stands != want || len(slow) > 1 {
					t.Errorf("%s, %s: %v", name, when, slow)
				}
			}
			s.tell(s.active(2))
			s.restartBusyBook(id, 3*time.Minute)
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
	onTree(t, fragileBooks(&w), func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		s.restartBusyBook("tree", time.Minute)
		time.Sleep(2 * time.Minute)
		s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 2})
		time.Sleep(time.Second)
		if slow := appctrl.Slow(s.system); len(slow) > 0 {
			t.Errorf("the alarms are %v", slow)
		}
	})
}

// A rooted application spawns a tree on Root, and stops it when it leaves the active role.
type rooted struct {
	props *actor.Props
	root  *actor.PID
	self  atomic.Pointer[actor.PID]
}

func (r *rooted) Start(ctx *app.Context, s app.Start) (err error) {
	if s.Role == app.Active {
		r.self.Store(ctx.Self())
		r.root, err = ctx.System().Root.SpawnNamed(r.props, "tree")
	}
	return err
}

func (r *rooted) Receive(_ *app.Context, msg any) {
	if busy, is := msg.(time.Duration); is {
		time.Sleep(busy)
	}
}

func (r *rooted) Stop(ctx *app.Context) ([]byte, error) { return nil, r.Demote(ctx) }

func (r *rooted) Demote(ctx *app.Context) error {
	if root := r.root; root != nil {
		r.root = nil
		return ctx.System().Root.StopFuture(root).Wait()
	}
	return nil
}

func TestTheAlarmOfATreeEndsWithItsApplication(t *testing.T) {
	books := func() *actor.Props { return fragileBooks(&workers{}) }
	endingWithBooks := func() *actor.Props {
		return actor.PropsFromFunc(func(c actor.Context) {
			switch c.Message().(type) {
			case *actor.Started:
				_, _ = c.SpawnNamed(books(), "0")
			case *actor.Terminated:
				c.Stop(c.Self())
			}
		})
	}
	for name, c := range map[string]struct {
		app    func() app.App
		isLoud bool // the application fails, and starts again
	}{
		"a root that runs on": {app: func() app.App { return &rooted{props: plainParent(books())} }},
		"a root that ends":    {app: func() app.App { return &rooted{props: endingWithBooks()} }},
		"a top that runs on":  {app: app.Props("tree", plainParent(books()))},
		"a top that ends":     {app: app.Props("tree", endingWithBooks()), isLoud: true},
	} {
		for _, next := range []appctrl.Want{appctrl.Absent, appctrl.Standby} {
			onStage(t, func(*stage) app.App { return c.app() }, func(t *testing.T, s *stage) {
				s.tell(s.active(2))
				s.restartBusyBook("tree/0", 40*time.Second)
				time.Sleep(2 * time.Minute)
				if slow := appctrl.Slow(s.system); (len(slow) == 0) != c.isLoud {
					t.Errorf("%s: the alarms are %v", name, slow)
				}
				s.tell(appctrl.Goal{Want: next, Epoch: 3})
				time.Sleep(2 * time.Second)
				if slow, left := appctrl.Slow(s.system), supervisor.Lapses(s.system); len(slow)+len(left) > 0 {
					t.Errorf("%s, %v: the alarms are %v, and the lapses %v", name, next, slow, left)
				}
			})
		}
	}
}

func TestTheAlarmOfATreeEndsWithTheLateStopOfAnAbandonedApplication(t *testing.T) {
	r := &rooted{props: plainParent(fragileBooks(&workers{}))}
	onStage(t, func(*stage) app.App { return r }, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		s.restartBusyBook("tree/0", 40*time.Second)
		time.Sleep(time.Minute)
		s.system.Root.Send(r.self.Load(), 5*time.Minute)
		s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 3})
		for _, want := range []int{1, 0} {
			time.Sleep(3 * time.Minute)
			if left := supervisor.Lapses(s.system); len(left) != want {
				t.Errorf("the lapses are %v, want %d", left, want)
			}
		}
	})
}
