package appctrl_test

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/actors/plumbing/hangs"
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
				down := hangs.DownActors(s.system)
				if stands := len(down) == 1 && down[0].Instance == "pair/switch" && strings.Contains(down[0].Why, id+"/0 is down"); stands != want || len(down) > 1 {
					t.Errorf("%s, %s: %v", name, when, down)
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
		if down := hangs.DownActors(s.system); len(down) > 0 {
			t.Errorf("the alarms are %v", down)
		}
	})
}

// A rooted application spawns a tree on Root, and stops it when it leaves the active role.
type rooted struct {
	props     *actor.Props
	root      *actor.PID
	dismisses bool
}

func (r *rooted) Start(ctx *app.Context, s app.Start) (err error) {
	if s.Role == app.Active {
		r.root, err = ctx.System().Root.SpawnNamed(r.props, "tree")
	}
	return err
}

func (*rooted) Receive(*app.Context, any) {}

func (r *rooted) Stop(ctx *app.Context) ([]byte, error) { return nil, r.Demote(ctx) }

func (r *rooted) Demote(ctx *app.Context) error {
	if root := r.root; root != nil {
		r.root = nil
		if r.dismisses {
			defer supervisor.DismissLapses(ctx.System(), root.GetId())
		}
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
		books  string // "tree/0" if empty
		isLoud bool   // the application fails, and starts again
	}{
		"a root that runs on": {app: func() app.App { return &rooted{props: plainParent(books()), dismisses: true} }},
		"a root that ends":    {app: func() app.App { return &rooted{props: endingWithBooks(), dismisses: true} }},
		"a root supervisor":   {app: func() app.App { return &rooted{props: supervised(plainParent(books()))} }, books: "tree/0/0"},
		"a top that runs on":  {app: app.Props("tree", plainParent(books()))},
		"a top that ends":     {app: app.Props("tree", endingWithBooks()), isLoud: true},
	} {
		for _, next := range []appctrl.Want{appctrl.Absent, appctrl.Standby} {
			onStage(t, func(*stage) app.App { return c.app() }, func(t *testing.T, s *stage) {
				s.tell(s.active(2))
				s.restartBusyBook(cmp.Or(c.books, "tree/0"), 40*time.Second)
				time.Sleep(2 * time.Minute)
				if down := hangs.DownActors(s.system); (len(down) == 0) != c.isLoud {
					t.Errorf("%s: the alarms are %v", name, down)
				}
				s.tell(appctrl.Goal{Want: next, Epoch: 3})
				time.Sleep(2 * time.Second)
				if down, left := hangs.DownActors(s.system), supervisor.Lapses(s.system); len(down)+len(left) > 0 {
					t.Errorf("%s, %v: the alarms are %v, and the lapses %v", name, next, down, left)
				}
			})
		}
	}
}
