package gendactest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

const threeVoters = "a1: {}, b1: {}, w1: {witness: true}"

// A restarter restarts the members of a cluster as a service manager does.
type restarter struct {
	platform.Platform
	t    *testing.T
	spec *spec.Spec
}

func withRestarter(t *testing.T, members string, scene func(restarter)) {
	t.Helper()
	r := restarter{t: t, spec: parse(t, "cluster: loops\nmembers: {"+members+"}\napplications: {db: {restarts: 0, on_failure: stop_member}}\ngroups: [{name: db, singleton: [db]}]")}
	for name, m := range r.spec.Members {
		m.Addr = addressOf(name)
		r.spec.Members[name] = m
	}
	platform.Play(t, platform.Site{Spec: r.spec, Program: r.program}, func(p platform.Platform) {
		r.Platform = p
		scene(r)
	})
}

func (r restarter) program(string) node.Config { return node.Config{Spec: r.spec, Apps: services()} }

// restart ends members one after the other, starts them again, and lets them run.
func (r restarter) restart(end func(string), runFor time.Duration, names ...string) {
	for _, name := range names {
		running := len(r.Running())
		end(name)
		for until := time.Now().Add(2 * time.Minute); len(r.Running()) == running && time.Now().Before(until); {
			time.Sleep(10 * time.Millisecond)
		}
	}
	for _, name := range names {
		r.Start(name, r.spec.Members[name], r.program(name))
	}
	time.Sleep(runFor)
}

func (r restarter) leader() []string {
	for range 300 {
		if name := r.Running()[0].Status().Leader; name != "" {
			return []string{name}
		}
		time.Sleep(100 * time.Millisecond)
	}
	r.t.Error("no member leads")
	return []string{"a1"}
}

func (r restarter) witness() []string { return []string{"w1"} }

func (r restarter) all() (names []string) {
	for _, p := range r.Running() {
		names = append(names, p.Name)
	}
	return names
}

func (r restarter) wantAlarm(want bool, when string) {
	r.t.Helper()
	r.leader() // without one, no alarm changes
	for _, p := range r.Running() {
		if alarms := fmt.Sprint(p.Status().Alarms); strings.Contains(alarms, "crash-loop: ") != want {
			r.t.Errorf("%s, %s has %s; want a crash loop: %t", when, p.Name, alarms, want)
		}
	}
}

func (r restarter) majority() []string { return []string{"b1", "w1"} }

var restartLoops = map[string]struct {
	members string
	victims func(restarter) []string
	every   time.Duration
}{
	"the leader":          {threeVoters, restarter.leader, 4 * time.Second},
	"a voter":             {threeVoters, restarter.witness, 13 * time.Second},
	"a voter, and seldom": {threeVoters, restarter.witness, time.Minute},
	"a majority":          {threeVoters, restarter.majority, 13 * time.Second},
	"all":                 {threeVoters, restarter.all, 20 * time.Second},
	"the only member":     {"a1: {}", restarter.all, 20 * time.Second},
}

func TestACrashLoopHasAnAlarmUntilItEnds(t *testing.T) {
	for name, loop := range restartLoops {
		t.Run(name, func(t *testing.T) {
			withRestarter(t, loop.members, func(r restarter) {
				for round := range 7 { // so that one of three leaders crashes three times
					r.restart([]func(string){r.Kill, r.PowerOff}[round%2], loop.every, loop.victims(r)...)
					if round < 2 {
						r.wantAlarm(false, "before the third crash")
					}
				}
				r.wantAlarm(true, "after seven crashes")
				time.Sleep(5 * time.Minute)
				r.wantAlarm(false, "five minutes later")
			})
		})
	}
}

func TestGracefulRestartsAreNoCrashLoop(t *testing.T) {
	for name, loop := range restartLoops {
		t.Run(name, func(t *testing.T) {
			withRestarter(t, loop.members, func(r restarter) {
				for range 7 {
					r.restart(r.Stop, loop.every, loop.victims(r)...)
					r.wantAlarm(false, "after a graceful restart")
				}
			})
		})
	}
}

func TestOkToStopDoesNotCountOnAVoterInACrashLoop(t *testing.T) {
	withRestarter(t, threeVoters, func(r restarter) {
		wantLoss := func(member, want string) {
			losses, err := r.Running()[0].Control().OkToStop(context.Background(), member)
			if got := fmt.Sprint(losses); err != nil || !strings.Contains(got, want) {
				t.Errorf("ok-to-stop %s: %s, %v; want %s", member, got, err, want)
			}
		}
		for range 3 {
			wantLoss("b1", "[]")
			r.restart(r.Kill, 13*time.Second, "w1")
		}
		wantLoss("b1", "in a crash loop (w1)")
		wantLoss("w1", "[]")
		r.restart(r.Stop, 5*time.Second, "w1")
		r.wantAlarm(false, "after the repair")
		wantLoss("b1", "[]")
	})
}

// A shortLived application fails some seconds after each start.
type shortLived struct{ app.Defaults }

func (shortLived) Start(ctx *app.Context, _ app.Start) error {
	go func() {
		select {
		case <-time.After(3 * time.Second):
			ctx.Fail(errors.New("broken"))
		case <-ctx.Done():
		}
	}()
	return nil
}

func TestExitsForAFailedApplicationAreACrashLoop(t *testing.T) {
	withRestarter(t, "a1: {}", func(r restarter) {
		broken := r.program("a1")
		broken.Apps["db"] = func() app.App { return shortLived{} }
		r.Stop("a1")
		for range 3 {
			time.Sleep(30 * time.Second)
			r.Start("a1", spec.Member{}, broken)
		}
		time.Sleep(30 * time.Second)
		if len(r.Running()) > 0 {
			t.Error("the failure has not stopped the member")
			return
		}
		r.Start("a1", spec.Member{}, r.program("a1"))
		time.Sleep(5 * time.Second)
		r.wantAlarm(true, "after three exits")
	})
}
