//go:build process && linux

package osproc_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/bench/rig"
)

// setsUp sets something up, and says its process id and its guard's. lost takes that down, if nothing of the process runs any more, and
// writes much more than a pipe holds.
const (
	setsUp = `mkdir "$PLACE/up"; trap "$ON_TERM" TERM; echo $$ $PPID; while :; do sleep 0.01; done`
	lost   = `yes | head -c 200000; rmdir "$PLACE/up"`
)

func standing(place string) bool {
	_, err := os.Stat(filepath.Join(place, "up"))
	return !errors.Is(err, os.ErrNotExist)
}

func TestWhatAProcessHasSetUpIsTakenDownBeforeItsEndIsTold(t *testing.T) {
	for _, test := range []struct {
		name, onTerm string
		end          func(b *bench, ids []int) error // nil: it is stopped
		stands       bool
	}{
		{name: "it crashes", end: func(_ *bench, ids []int) error { return unix.Kill(ids[0], unix.SIGKILL) }},
		{name: "its guard is killed", end: func(_ *bench, ids []int) error { return unix.Kill(ids[1], unix.SIGKILL) }},
		{name: "it does not stop"},
		{name: "it stops, and is trusted to have done so itself", onTerm: "exit 0", stands: true},
	} {
		t.Run(test.name, func(t *testing.T) {
			cfg := config(setsUp)
			place := t.TempDir()
			cfg.Env["PLACE"], cfg.Env["ON_TERM"], cfg.OnLost = place, test.onTerm, []string{"sh", "-c", lost}
			b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
			ids := pids(t, b.line(t))
			go func() { // what OnLost writes
				for range b.lines {
				}
			}()
			if test.end != nil {
				if err := test.end(b, ids); err != nil {
					t.Fatal(err)
				}
				_ = rig.Receive(t, b.failed, soon, "failure")
			} else if _, err := b.app.Stop(b.ctx); err != nil {
				t.Fatal(err)
			}
			if standing(place) != test.stands {
				t.Errorf("it stands: %v, want %v", !test.stands, test.stands)
			}
			gone(t, ids, 0)
		})
	}
}

func TestAStopSaysWhatStillStands(t *testing.T) {
	cfg := config(`trap "" TERM; echo up; while :; do sleep 0.01; done`)
	cfg.OnLost = []string{"sh", "-c", "echo the disk is busy; exit 32"}
	b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
	b.line(t)
	if _, err := b.app.Stop(b.ctx); err == nil || !strings.Contains(err.Error(), "on_lost: sh ended: exit status 32: the disk is busy") {
		t.Errorf("it says %v", err)
	}
	b.app = osproc.App(cfg)() // nothing runs any more
}

func TestWhatAProcessHasSetUpIsTakenDownWithoutItsMember(t *testing.T) {
	for name, signal := range map[string]unix.Signal{"killed": unix.SIGKILL, "paused": unix.SIGSTOP} {
		t.Run(name, func(t *testing.T) {
			place := t.TempDir()
			if err := os.Mkdir(filepath.Join(place, "up"), 0o700); err != nil {
				t.Fatal(err)
			}
			cfg := config(stubborn)
			cfg.Env["PLACE"], cfg.OnLost = place, []string{"sh", "-c", lost}
			cmd, ids := startMember(t, cfg)
			cmd.Signal(signal)
			ends := time.Now().Add(leaseTime)
			for standing(place) {
				if time.Since(ends) > 0 {
					t.Fatal("it stands after the lease")
				}
				time.Sleep(time.Millisecond)
			}
			t.Logf("taken down %v before the end of the lease", time.Until(ends))
			gone(t, ids, 0)
		})
	}
}

// The member runs and talks to the guard, but nobody renews its lease. A failure that came before the lease's end would restart the process.
//
//check:alone the hook has to start within half a second
func TestAMemberThatIsCutOffTakesThingsDownWithinItsLease(t *testing.T) {
	cfg, place := config("exec sleep 1000"), t.TempDir()
	cfg.OnLost = []string{"touch", filepath.Join(place, "down")}
	var l lease.Lease
	ends, failed := time.Now().Add(5*leaseTime), make(chan time.Time, 1)
	ctx, leave := app.Enter(app.Entry{Role: app.Active, Lease: &l, Term: l.Extend(time.Now(), ends), Fail: func(error) { failed <- time.Now() }})
	defer leave()
	if err := osproc.App(cfg)().Start(ctx, app.Start{Role: app.Active}); err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Until(ends))
	if early := ends.Sub(rig.Receive(t, failed, soon, "failure")); early > 0 {
		t.Errorf("it failed %v before the end of the lease", early)
	}
	down, err := os.Stat(filepath.Join(place, "down"))
	if err != nil {
		t.Fatal(err)
	}
	if spare := ends.Sub(down.ModTime()); spare < 20*time.Millisecond { // the time of a file is coarse
		t.Errorf("on_lost ran %v before the end of the lease", spare)
	}
}

// A member that lacks an application's programs must not hold the unit, unless on_start has set something up.
func TestAStartThatHasRunNothingIsNoFailedStop(t *testing.T) {
	for _, onStart := range [][]string{nil, {"true"}} {
		cfg := config("")
		cfg.Command, cfg.OnStart, cfg.OnStop = []string{"/no/such/program"}, onStart, []string{"/no/such/hook"}
		var l lease.Lease
		ctx, leave := app.Enter(app.Entry{Role: app.Active, Lease: &l, Term: l.Extend(time.Now(), time.Now().Add(time.Minute))})
		t.Cleanup(leave)
		a := osproc.App(cfg)()
		if err := a.Start(ctx, app.Start{Role: app.Active}); err == nil {
			t.Fatal("it has started")
		}
		if _, err := a.Stop(ctx); (err != nil) != (onStart != nil) {
			t.Errorf("with on_start %v, Stop says %v", onStart, err)
		}
	}
}

// While on_stop runs, the command's PID can be reused. The guard here is a script that names such a process.
func TestAReusedProcessIDIsNotKilled(t *testing.T) {
	other := exec.CommandContext(t.Context(), "sleep", "100")
	other.SysProcAttr = &unix.SysProcAttr{Setpgid: true}
	if err := other.Start(); err != nil {
		t.Fatal(err)
	}
	cfg := config("")
	cfg.Guard = []string{"sh", "-c", fmt.Sprintf("echo ready >&3; read line; echo started %d >&3; read line", other.Process.Pid)}
	cfg.RunStandby, cfg.StopTimeout = true, time.Minute
	ctx, leave := app.Enter(app.Entry{})
	defer leave()
	a := osproc.App(cfg)()
	if err := a.Start(ctx, app.Start{}); err != nil {
		t.Fatal(err)
	}
	if _, err := a.Stop(ctx); err != nil {
		t.Fatal(err)
	}
	_ = other.Process.Signal(unix.SIGTERM)
	if err := other.Wait(); fmt.Sprint(err) != "signal: terminated" {
		t.Errorf("the other process ended with %v", err)
	}
}
