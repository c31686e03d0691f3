//go:build process && linux

package osproc_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/bench/rig"
)

// noted returns what the commands of a test have written into its file.
func noted(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(string(text)), " ")
}

func note(word string) []string { return []string{"sh", "-c", `echo "` + word + `" >> "$NOTES"`} }

func TestWhatIsSetUpAroundAProcess(t *testing.T) {
	run := func(script string, change func(*osproc.Config)) (*bench, string) {
		cfg := config(`echo runs >> "$NOTES"; echo $$; ` + script)
		notes := filepath.Join(t.TempDir(), "notes")
		cfg.Env["NOTES"], cfg.OnStart, cfg.OnStop = notes, note("start:$GENDAC_START:$GENDAC_FROM"), note("$GENDAC_END")
		if change != nil {
			change(&cfg)
		}
		return put(t, cfg, app.Start{Kind: app.Takeover, From: "a1", Role: app.Active, Epoch: 1}), notes
	}
	b, notes := run("exec sleep 1000", nil)
	b.line(t)
	if _, err := b.app.Stop(b.ctx); err != nil {
		t.Fatal(err)
	}
	if got := noted(t, notes); got != "start:takeover:a1 runs stop" {
		t.Errorf("it was stopped: %s", got)
	}
	b, notes = run("exec sleep 1000", nil)
	if err := unix.Kill(pids(t, b.line(t))[0], unix.SIGKILL); err != nil {
		t.Fatal(err)
	}
	_ = rig.Receive(t, b.failed, soon, "failure")
	if got := noted(t, notes); got != "start:takeover:a1 runs lost" {
		t.Errorf("it was killed: %s", got)
	}
}

func TestAStartFailsWithWhatComesBeforeIt(t *testing.T) {
	cfg := config("exec sleep 1000")
	notes := filepath.Join(t.TempDir(), "notes")
	cfg.Env["NOTES"], cfg.OnStart, cfg.OnStop = notes, []string{"sh", "-c", "exit 32"}, note("undone")
	if got := refused(t, cfg); !strings.Contains(got, "on_start: sh ended: exit status 32") {
		t.Error(got)
	}
	if got := noted(t, notes); got != "undone" {
		t.Errorf("afterwards: %q", got)
	}
}

// TestASlowPreparationKeepsTheLease: it takes longer than the lease, which is renewed meanwhile.
func TestASlowPreparationKeepsTheLease(t *testing.T) {
	cfg := config(stubborn)
	cfg.OnStart = []string{"sh", "-c", "sleep 2"}
	cmd, ids := startMember(t, cfg)
	if !rig.Alive(ids[0]) {
		t.Error("it does not run")
	}
	_ = cmd.Process.Kill()
	gone(t, ids, time.Second)
}

func TestAStartWaitsUntilTheProcessIsReady(t *testing.T) {
	cfg := config(`sleep 0.3; : > "$PLACE/ready"; exec sleep 1000`)
	cfg.Env["PLACE"] = t.TempDir()
	cfg.Ready = &osproc.Check{Command: []string{"sh", "-c", `test -e "$PLACE/ready"`}}
	put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
	if _, err := os.Stat(filepath.Join(cfg.Env["PLACE"], "ready")); err != nil {
		t.Errorf("it has started, and is not ready: %v", err)
	}
	cfg.Command = []string{"sh", "-c", "exit 3"}
	cfg.Ready = &osproc.Check{Command: []string{"false"}}
	if got := refused(t, cfg); !strings.Contains(got, "sh has ended before it was ready") {
		t.Error(got)
	}
}

func TestAProcessIsAskedToEndInItsOwnWay(t *testing.T) {
	for name, stop := range map[string]osproc.Stop{
		"INT":         {Signal: "INT"},
		"a command":   {Command: []string{"sh", "-c", `: > "$PLACE/stop"`}},
		"the command": {Command: []string{"false"}, Signal: "INT"}, // fails, so the signal is sent
	} {
		t.Run(name, func(t *testing.T) {
			cfg := config(`trap "" TERM; trap "echo bye; exit 0" INT; echo set; until [ -e "$PLACE/stop" ]; do sleep 0.01; done; echo bye`)
			cfg.Env["PLACE"], cfg.Stop, cfg.StopTimeout = t.TempDir(), stop, 10*time.Second
			b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
			b.line(t) // it has set its traps
			b.leave()
			if _, err := b.app.Stop(b.ctx); err != nil {
				t.Fatal(err)
			}
			if got := b.line(t); got != "bye" {
				t.Errorf("its last words are %q", got)
			}
		})
	}
}

func TestAnotherStopRetriesTheHookThatHasFailed(t *testing.T) {
	cfg := config("exec sleep 1000")
	cfg.Dir, cfg.StopTimeout = t.TempDir(), 10*time.Second
	cfg.OnStop, cfg.OnLost = []string{"sh", "-c", `echo $GENDAC_END >> notes; [ $(wc -l < notes) = 3 ] || exit 32`}, []string{"true"}
	b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
	for i, fails := range []bool{true, true, false, false} {
		if _, err := b.app.Stop(b.ctx); (err != nil) != fails {
			t.Errorf("stop %d: %v", i+1, err)
		}
	}
	if got := noted(t, cfg.Dir+"/notes"); got != "stop stop stop" {
		t.Errorf("on_stop ran as %q", got)
	}
}

func TestAFailedCleanupAfterAFailedStartCountsOnceOnStartHasSucceeded(t *testing.T) {
	for onStart, counts := range map[string]bool{"true": true, "false": false} {
		cfg := config("")
		cfg.Command, cfg.OnStart, cfg.OnStop, cfg.RunStandby = []string{"/no/such/program"}, []string{onStart}, []string{"false"}, true
		ctx, leave := app.Enter(app.Entry{})
		a := osproc.App(cfg)()
		if a.Start(ctx, app.Start{}) == nil {
			t.Fatal("it has started")
		}
		leave()
		if _, err := a.Stop(ctx); (err != nil) != counts {
			t.Errorf("on_start %s: Stop returns %v", onStart, err)
		}
	}
}
