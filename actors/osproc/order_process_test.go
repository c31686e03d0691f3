//go:build process && linux

package osproc_test

import (
	"errors"
	"fmt"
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

// A pile is three ordered applications. The later the application, the slower its hook.
type pile struct {
	notes  string
	lease  lease.Lease
	failed chan error
}

func startPile(t *testing.T, leaseFor time.Duration) *pile {
	t.Helper()
	p := &pile{notes: filepath.Join(t.TempDir(), "notes"), failed: make(chan error, 9)}
	term := p.lease.Extend(time.Now(), time.Now().Add(leaseFor))
	for at, name := range []string{"fs", "db", "ip"} {
		cfg := config(`echo $$ >"$NOTES.` + name + `"; exec sleep 1000`)
		cfg.Env["NOTES"], cfg.StopTimeout = p.notes, time.Minute
		cfg.OnStop = []string{"sh", "-c", fmt.Sprintf(`sleep 0.%d; echo %s >>"$NOTES"`, 3*at, name)}
		ctx, leave := app.Enter(app.Entry{
			Instance: t.Name() + "/" + name, Role: app.Active, Lease: &p.lease, Term: term, Order: &app.Order{Rank: at + 1, Later: time.Minute},
			Fail: func(err error) { p.failed <- err },
		})
		a := osproc.App(cfg)()
		rig.Check(t, a.Start(ctx, app.Start{Role: app.Active}))
		t.Cleanup(func() {
			leave()
			_, _ = a.Stop(ctx)
		})
	}
	return p
}

// Nobody renews the lease or asks for a stop, as with a member that is paused.
func TestGuardsStopInReverseWithoutTheirMember(t *testing.T) {
	t.Parallel()
	p := startPile(t, 6*time.Second)
	eventually(t, "three hooks", func() bool { return len(strings.Fields(noted(t, p.notes))) == 3 })
	if got := noted(t, p.notes); got != "ip db fs" {
		t.Errorf("the hooks have ended as %q", got)
	}
}

func TestTheCleanupOfACrashWaitsForTheLaterApplications(t *testing.T) {
	t.Parallel()
	p := startPile(t, time.Hour)
	eventually(t, "a process id", func() bool { return noted(t, p.notes+".fs") != "" })
	rig.Check(t, unix.Kill(pids(t, noted(t, p.notes+".fs"))[0], unix.SIGKILL))
	if err := rig.Receive(t, p.failed, soon, "the crash"); !strings.Contains(err.Error(), "exit status 137") {
		t.Error(err)
	}
	time.Sleep(300 * time.Millisecond)
	if got := noted(t, p.notes); got != "" {
		t.Errorf("%q has cleaned up beneath the others", got)
	}
}

func TestAFailedCleanupAfterAFailedOnStartIsAFailedStop(t *testing.T) {
	t.Parallel()
	for status, final := range map[string]bool{"1": false, "78": true} {
		cfg := config("exec sleep 1000")
		cfg.OnStart, cfg.OnStop = []string{"sh", "-c", "exit " + status}, []string{"false"}
		var l lease.Lease
		ctx, leave := app.Enter(app.Entry{Role: app.Active, Lease: &l, Term: l.Extend(time.Now(), time.Now().Add(time.Minute))})
		t.Cleanup(leave)
		a := osproc.App(cfg)()
		if err := a.Start(ctx, app.Start{Role: app.Active}); err == nil || errors.Is(err, app.ErrCannotStart) != final {
			t.Errorf("exit status %s: Start says %v", status, err)
		}
		if _, err := a.Stop(ctx); (err == nil) != final {
			t.Errorf("exit status %s: Stop says %v", status, err)
		}
	}
}
