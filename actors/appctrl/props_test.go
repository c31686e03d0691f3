package appctrl_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
)

// A till is an actor that knows nothing of clusters, except that it says its epoch when it is asked for that.
type till struct{ s *stage }

func (a till) Receive(ctx actor.Context) {
	switch msg := ctx.Message().(type) {
	case *actor.Started:
		a.s.see("started")
	case *actor.Stopped:
		a.s.see("stopped")
	case time.Duration:
		time.Sleep(msg)
		a.s.see("was busy")
	case string:
		switch msg {
		case "epoch":
			ctx.Respond(app.From(ctx).Epoch())
		case "panic":
			panic("till")
		case "fail below":
			ctx.Send(ctx.Spawn(actor.PropsFromFunc(func(ctx actor.Context) {
				if ctx.Message() == any(msg) {
					panic(msg)
				}
			})), msg)
		case "end":
			ctx.Stop(ctx.Self())
		default:
			a.s.see("got " + msg)
			ctx.Respond("paid " + msg)
		}
	}
}

// HandleFailure passes on what fails below.
func (till) HandleFailure(_ *actor.ActorSystem, s actor.Supervisor, _ *actor.PID, _ *actor.RestartStatistics, reason, message any) {
	s.EscalateFailure(reason, message)
}

func onTill(t *testing.T, f func(t *testing.T, s *stage)) {
	onStage(t, func(s *stage) app.App {
		return app.Props("till", actor.PropsFromProducer(func() actor.Actor { return till{s} }))()
	}, f)
}

// target is the way to the activation of an epoch.
func (s *stage) target(epoch uint64) *active.Target {
	return active.New(s.system, "pair/switch", fixed{s.system.Address(), epoch}, &active.Routers{})
}

// fixed is an activation that never changes.
type fixed struct {
	address string
	epoch   uint64
}

func (f fixed) Activation() active.Activation { return active.Activation{Member: "a1", Epoch: f.epoch} }
func (f fixed) Address(string) (string, bool) { return f.address, true }
func (fixed) Changed() <-chan struct{}        { return make(chan struct{}) }

// TestAnyActorIsAnApplication: it runs while it is active, and is asked as its program has always done.
func TestAnyActorIsAnApplication(t *testing.T) {
	onTill(t, func(t *testing.T, s *stage) {
		s.tell(appctrl.Goal{Want: appctrl.Standby, Epoch: 1})
		s.saw(t)
		s.tell(s.active(2))
		s.saw(t, "started")
		router := s.target(2).Router()
		if got, err := s.system.Root.RequestFuture(router, "5", time.Minute).Result(); got != "paid 5" {
			t.Errorf("a future by the router: %v, %v", got, err)
		}
		if got, err := s.system.Root.RequestFuture(actor.NewPID("nonhost", "till"), "6", time.Minute).Result(); got != "paid 6" {
			t.Errorf("a future by the actor's name: %v, %v", got, err)
		}
		if got, err := active.Call[string](t.Context(), s.target(2), "7"); got != "paid 7" {
			t.Errorf("a call: %v, %v", got, err)
		}
		if epoch, err := active.Call[uint64](t.Context(), s.target(2), "epoch"); epoch != 2 {
			t.Errorf("its context has epoch %d, %v", epoch, err)
		}
		s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 2})
		s.saw(t, "got 5", "got 6", "got 7", "stopped")
	})
}

// TestMailAfterTheRoleReachesNobody, whether the role was left or the lease has ended, and is counted as dead letters.
func TestMailAfterTheRoleReachesNobody(t *testing.T) {
	for name, end := range map[string]func(*stage){
		"left":            func(s *stage) { s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 2}, appctrl.Lapsed{Term: s.term}) },
		"the lease ended": func(*stage) { time.Sleep(time.Hour) },
	} {
		t.Run(name, func(t *testing.T) {
			onTill(t, func(t *testing.T, s *stage) {
				dead := atomic.Int64{}
				sub := s.system.EventStream.Subscribe(func(ev any) {
					if letter, is := ev.(*actor.DeadLetterEvent); is && letter.PID.GetId() == "till" {
						dead.Add(1)
					}
				})
				defer s.system.EventStream.Unsubscribe(sub)
				s.tell(s.active(2))
				busy := time.Second
				if name != "left" {
					busy += time.Hour
				}
				s.system.Root.Send(actor.NewPID("nonhost", "till"), busy)
				s.system.Root.Send(actor.NewPID("nonhost", "till"), "5")
				future := s.system.Root.RequestFuture(actor.NewPID("nonhost", "till"), "6", 2*time.Hour)
				called := make(chan error, 1)
				go func() {
					_, err := active.Call[string](t.Context(), s.target(2).AtOnce(), "7")
					called <- err
				}()
				synctest.Wait()
				end(s)
				if _, err := future.Result(); !errors.Is(err, actor.ErrDeadLetter) {
					t.Errorf("the future: %v", err)
				}
				if err := <-called; name == "left" && !errors.Is(err, active.ErrNobody) {
					t.Errorf("the call: %v", err)
				}
				time.Sleep(time.Second)
				s.mu.Lock()
				got := slices.DeleteFunc(s.news, func(what string) bool { return !strings.HasPrefix(what, "got") })
				s.mu.Unlock()
				if len(got) > 0 {
					t.Errorf("%q", got)
				}
				if n := dead.Load(); n != 2 {
					t.Errorf("%d dead letters", n)
				}
			})
		})
	}
}

// TestAFailureOfTheActorIsOneOfTheInstance, and its own end is the end of its work.
func TestAFailureOfTheActorIsOneOfTheInstance(t *testing.T) {
	for what, why := range map[string]string{"panic": "process: panic: till", "fail below": "a failure below it", "end": app.ErrEnded.Error()} {
		t.Run(what, func(t *testing.T) {
			onTill(t, func(t *testing.T, s *stage) {
				s.tell(s.active(2))
				s.mu.Lock()
				s.reports, s.news = nil, nil
				s.mu.Unlock()
				s.system.Root.Send(s.target(2).Router(), what)
				time.Sleep(time.Second)
				s.mu.Lock()
				reports, news := strings.Join(s.reports, "\n"), fmt.Sprint(s.news)
				s.mu.Unlock()
				if !strings.Contains(reports, why) || news != "[stopped started]" {
					t.Errorf("reported:\n%s\nseen: %s", reports, news)
				}
				if got, err := active.Call[string](t.Context(), s.target(2), "5"); got != "paid 5" {
					t.Errorf("after the restart: %v, %v", got, err)
				}
			})
		})
	}
}

// TestAnActorThatHangsIsFound by the checks of its instance.
func TestAnActorThatHangsIsFound(t *testing.T) {
	onTill(t, func(t *testing.T, s *stage) {
		var role *app.Context
		var a app.App
		enter := func(r app.Role) func() {
			ctx, leave := app.Enter(app.Entry{Instance: "pair/switch", Role: r, Epoch: 7, Lease: s.lease, Term: s.term, System: s.system})
			if err := a.Start(ctx, app.Start{Role: r, Epoch: 7}); err != nil {
				t.Fatal(err)
			}
			role = ctx
			return leave
		}
		a = app.Props("hangs", actor.PropsFromProducer(func() actor.Actor { return till{s} }))()
		well := func() error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			return a.(app.Checked).Health(ctx)
		}
		enter(app.Standby)()
		if err := well(); err != nil {
			t.Errorf("a standby: %v", err)
		}
		leave := enter(app.Active)
		if err := well(); err != nil {
			t.Errorf("idle: %v", err)
		}
		s.system.Root.Send(actor.NewPID("nonhost", "hangs"), time.Minute)
		synctest.Wait()
		if err := well(); !errors.Is(err, process.ErrTimeout) {
			t.Errorf("busy for a minute: %v", err)
		}
		time.Sleep(time.Minute)
		leave()
		role.Wait()
		if _, err := a.Stop(role); err != nil {
			t.Error(err)
		}
	})
}

// TestAStopThatAnActorDelaysSaysSo, and the instance can start again under another epoch.
func TestAStopThatAnActorDelaysSaysSo(t *testing.T) {
	onTill(t, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		s.system.Root.Send(actor.NewPID("nonhost", "till"), time.Minute)
		synctest.Wait()
		s.mu.Lock()
		s.reports = nil
		s.mu.Unlock()
		s.tell(appctrl.Goal{Want: appctrl.Absent, Epoch: 2})
		time.Sleep(45 * time.Second)
		s.tell(s.active(3))
		s.mu.Lock()
		reports := strings.Join(s.reports, "\n")
		s.mu.Unlock()
		for _, why := range []string{"actor till has not ended within", "till.Receive at props_test.go:", "running active e3"} {
			if !strings.Contains(reports, why) {
				t.Errorf("not reported: %q in\n%s", why, reports)
			}
		}
	})
}

type cashier struct{ genserver.Defaults }

func (cashier) HandleCall(_ *genserver.Context, _ genserver.From, req any) genserver.Return {
	if req == "end" {
		return genserver.Stop(errors.New("boom"))
	}
	return genserver.Reply(req)
}

// TestAServerIsAnApplication: it gets calls as calls, and who calls it learns that its end leaves the outcome open.
func TestAServerIsAnApplication(t *testing.T) {
	onStage(t, func(*stage) app.App {
		return app.Props("", genserver.Props(func() genserver.Server { return cashier{} }))()
	}, func(t *testing.T, s *stage) {
		s.tell(s.active(2))
		if got, err := active.Call[string](t.Context(), s.target(2), "5"); got != "5" {
			t.Errorf("got %v, %v", got, err)
		}
		if _, err := active.Call[string](t.Context(), s.target(2), "end"); !errors.Is(err, active.ErrUncertain) {
			t.Errorf("the server ended: %v", err)
		}
		time.Sleep(time.Second)
		if got, err := s.system.Root.RequestFuture(s.target(2).Router(), "6", time.Minute).Result(); got != "6" {
			t.Errorf("a future: %v, %v", got, err)
		}
		if _, err := process.Call[any](t.Context(), s.system, s.target(2).Router(), "7"); err != nil {
			t.Error(err)
		}
	})
}
