package program

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/cluster/spec"
)

// Runnable is what a Group runs: any actor or actor tree, as by app.Props, or the constructor of an application.
type Runnable interface {
	*actor.Props | func() app.App
}

// An Application is a further application for Group.With. Several groups may have the same value, and then each runs an instance of it.
type Application struct {
	name   string
	code   *code
	isWarm bool
	limits limits

	finishesBacklog bool
}

// code is one call of App. It has either field.
type code struct {
	props  *actor.Props
	newApp func() app.App
}

// limits are what the specification says of an application. Zero means the default.
type limits struct {
	startTimeout, hangAfter time.Duration
	drainTimeout, callGrace time.Duration
	holds                   bool
	isPlain                 bool // the application is a func() app.App
	asOf07                  bool // the defaults are those of release 0.7
}

// Never, for HangAfter, lets a message take any time.
const Never time.Duration = -1

const leastStopTimeout = 30 * time.Second

// App declares an application for Group.With. It panics if run is nil.
func App[R Runnable](name string, run R) Application {
	if run == nil {
		panic(fmt.Sprintf("program: %q runs nil: give it an *actor.Props or a func() app.App", name))
	}
	c := &code{}
	c.props, _ = any(run).(*actor.Props)
	c.newApp, _ = any(run).(func() app.App)
	return Application{name: name, code: c, limits: limits{isPlain: c.props == nil}}
}

// Warm returns the application with an actor that runs on the standby too, and gets *app.Promoted when it becomes active. A func() app.App
// is started on standbys anyway.
func (a Application) Warm() Application {
	a.isWarm = true
	return a
}

// FinishBacklog returns the application with app.Actor.FinishBacklog: a planned stop also waits for what its actors keep sending
// themselves. It panics for a func() app.App, which has no actors.
func (a Application) FinishBacklog() Application {
	if a.limits.isPlain {
		panic(fmt.Sprintf("program: %s: FinishBacklog needs an *actor.Props: finish the work in Stop, or set app.Actor.FinishBacklog", a.name))
	}
	a.finishesBacklog = true
	return a
}

// DrainTimeout returns the application with the time for which a planned stop keeps its role, so that it can finish the work that it has
// accepted; default 30 s. What is left then fails the command. New calls wait meanwhile. It panics unless d is positive.
func (a Application) DrainTimeout(d time.Duration) Application {
	a.limits.drainTimeout = a.positive("DrainTimeout", d)
	return a
}

// CallGrace returns the application with the time for which a planned stop waits for the answers to open calls; default 6 s. New calls wait
// meanwhile, so set it lower if calls are long polls. It panics unless d is positive.
func (a Application) CallGrace(d time.Duration) Application {
	a.limits.callGrace = a.positive("CallGrace", d)
	return a
}

func (a Application) positive(method string, d time.Duration) time.Duration {
	if d <= 0 {
		panic(fmt.Sprintf("program: %s: %s(%v): want a positive duration", a.name, method, d))
	}
	return d
}

// StartTimeout returns the application with the time that its start may take. The default is 30 s with the lenient timing, and 10 s with
// the short one. Exactly 10 s stands for that default. Any other limit below the default shortens calls, as one of HangAfter does.
// It panics unless d is positive.
func (a Application) StartTimeout(d time.Duration) Application {
	a.limits.startTimeout = a.positive("StartTimeout", d)
	return a
}

// HangAfter returns the application with the time that one message may take. The default outlasts a call to a pair that fails over: it is
// 32 s with the lenient timing, and 12 s with the short one. A hang is found within 1.4 times the limit.
//
// A limit that you set also holds during an orderly stop, which otherwise may take a minute. Below the default, it shortens the calls that
// have no deadline, in the whole cluster, so that they give up first. A func() app.App without Health has no limit by default: HangAfter gives
// it a check, which watches Receive.
// It panics unless d is Never or at least 100 ms.
func (a Application) HangAfter(d time.Duration) Application {
	if d != Never && d < 100*time.Millisecond {
		panic(fmt.Sprintf("program: %s: HangAfter(%v): want at least 100ms, or program.Never", a.name, d))
	}
	a.limits.hangAfter = d
	return a
}

// stopTimeout is a good minute by default. With HangAfter it leaves a tree time to stop in its own order, and then each actor the time of
// one message. A plain application has only one callback to wait for.
func (l limits) stopTimeout() time.Duration {
	switch {
	case l.hangAfter == 0 && !l.asOf07:
		return appctrl.PatientStopTimeout
	case l.hangAfter == Never && !l.asOf07:
		return appctrl.UncheckedStopTimeout
	}
	timeout := max(leastStopTimeout, l.hangAfter*5/2)
	if l.isPlain && l.hangAfter != Never {
		return timeout / 2
	}
	return timeout
}

// derives reports whether a stop timeout is the one of these limits, also in a file that release 0.7 has printed.
func (l limits) derives(timeout time.Duration) bool {
	former := l
	former.asOf07 = true
	return timeout == l.stopTimeout() || timeout == former.stopTimeout()
}

// rules returns the fields of the application in the specification.
func (l limits) rules() string {
	fields := []string{fmt.Sprintf("stop_timeout: %v", l.stopTimeout())}
	if l.holds { // a held stop is retried for ever, and a silent member's successor waits for stop_timeout
		fields = []string{"on_stop_failure: hold"}
	}
	if l.startTimeout > 0 {
		fields = append(fields, fmt.Sprintf("start_timeout: %v", l.startTimeout))
	}
	if l.drainTimeout > 0 {
		fields = append(fields, fmt.Sprintf("drain_timeout: %v", l.drainTimeout))
	}
	if l.callGrace > 0 {
		fields = append(fields, fmt.Sprintf("call_grace: %v", l.callGrace))
	}
	if l.hangAfter > 0 { // three checks in a row take two intervals and a timeout
		fields = append(fields, fmt.Sprintf("check: {interval: %v, timeout: %v}", l.hangAfter*2/5, l.hangAfter/5))
	} else if hadCheck := l.isPlain && l.hangAfter == 0 && !l.holds; l.asOf07 && hadCheck {
		fields = append(fields, "check: {}")
	}
	return strings.Join(fields, ", ")
}

// constructor takes the member's specification, or nil. Whoever has given the application another stop_timeout there wants it waited for.
func (a Application) constructor(s *spec.Spec) func() app.App {
	if a.code.props == nil {
		return a.code.newApp
	}
	declared := app.Actor{Name: a.name, Props: a.code.props, Warm: a.isWarm, Unchecked: a.limits.hangAfter == Never, FinishBacklog: a.finishesBacklog}
	if s == nil || a.limits.derives(s.Applications[a.name].StopTimeout.Std()) {
		declared.StopHangAfter = cmp.Or(a.limits.hangAfter, waits.LeastHang)
		declared.PatientStop = a.limits.hangAfter == 0
	}
	return declared.New
}
