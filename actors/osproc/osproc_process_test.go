//go:build process && linux

package osproc_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/bench/rig"
)

// TestMain is also the guard, and the member that the tests kill or pause.
func TestMain(m *testing.M) {
	switch {
	case len(os.Args) > 1 && os.Args[1] == "guard":
		os.Exit(osproc.GuardMain(os.Args[2:], os.Stdin))
	case len(os.Args) > 3 && os.Args[1] == "service":
		serviceMember(os.Args[2], os.Args[3] == "maintained")
	case len(os.Args) > 2 && os.Args[1] == "member":
		member(os.Args[2])
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// leaseTime is far more than a renewal or the start of a process takes on a busy machine.
const leaseTime = time.Second

// soon bounds the wait for a line or a failure.
const soon = 10 * time.Second

// member runs a process under a lease that it renews, until it is killed.
func member(script string) {
	var l lease.Lease
	term := l.Extend(time.Now(), time.Now().Add(leaseTime))
	ctx, _ := app.Enter(app.Entry{
		Role: app.Active, Epoch: 1, Lease: &l, Term: term,
		Logger: slog.New(slog.NewTextHandler(os.Stdout, nil)),
	})
	go func() {
		cfg := config(script)
		if lost := os.Getenv("ON_LOST"); lost != "" {
			cfg.OnLost = []string{"sh", "-c", lost}
		}
		if start := os.Getenv("ON_START"); start != "" {
			cfg.OnStart = []string{"sh", "-c", start}
		}
		a := osproc.App(cfg)()
		if err := a.Start(ctx, app.Start{Role: app.Active, Epoch: 1}); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
	}()
	for {
		l.Extend(time.Now(), time.Now().Add(leaseTime))
		time.Sleep(leaseTime / 8)
	}
}

func config(script string) osproc.Config {
	return osproc.Config{
		Command: []string{"sh", "-c", script}, Guard: []string{rig.Self().Path, "guard"},
		// A program under the race detector sleeps for a second before it exits; this one is also the guard.
		Env: map[string]string{"COLOUR": "blue", "GORACE": "atexit_sleep_ms=0"}, StopTimeout: 300 * time.Millisecond,
	}
}

// bench is one application in this process, under a lease of a minute, with its output lines.
type bench struct {
	app    app.App
	ctx    *app.Context
	leave  func()
	lease  *lease.Lease
	lines  chan string
	failed chan error
}

// put starts script in role active.
func put(t *testing.T, cfg osproc.Config, s app.Start) *bench {
	t.Helper()
	b := &bench{app: osproc.App(cfg)(), lease: &lease.Lease{}, lines: make(chan string, 1000), failed: make(chan error, 10)}
	term := b.lease.Extend(time.Now(), time.Now().Add(time.Minute))
	b.ctx, b.leave = app.Enter(app.Entry{
		Instance: "pair/daemon", Member: "b1", Role: s.Role, Epoch: s.Epoch, Lease: b.lease, Term: term,
		Logger: slog.New(&lines{to: b.lines}), Fail: func(err error) { b.failed <- err },
	})
	if err := b.app.Start(b.ctx, s); err != nil {
		t.Fatalf("Start: %v", err)
	}
	t.Cleanup(func() {
		b.leave()
		if _, err := b.app.Stop(b.ctx); err != nil {
			t.Errorf("Stop: %v", err)
		}
	})
	return b
}

// lines is a slog handler that keeps only what the process has written.
type lines struct {
	slog.Handler
	to chan<- string
}

func (l *lines) Enabled(context.Context, slog.Level) bool { return true }
func (l *lines) WithAttrs([]slog.Attr) slog.Handler       { return l }
func (l *lines) Handle(_ context.Context, r slog.Record) error {
	if r.Message == "output" {
		r.Attrs(func(a slog.Attr) bool {
			l.to <- a.Value.String()
			return false
		})
	}
	return nil
}

func (b *bench) line(t *testing.T) string {
	t.Helper()
	return rig.Receive(t, b.lines, soon, "a line of output")
}

// pids reads the process ids that a script printed on its first line.
func pids(t *testing.T, line string) []int {
	t.Helper()
	var ids []int
	for _, f := range strings.Fields(line) {
		id, err := strconv.Atoi(f)
		if err != nil {
			t.Fatalf("the process printed %q, want process ids", line)
		}
		ids = append(ids, id)
	}
	return ids
}

func gone(t *testing.T, ids []int, within time.Duration) time.Duration {
	t.Helper()
	began := time.Now()
	for _, id := range ids {
		for rig.Alive(id) {
			if time.Since(began) > within {
				t.Fatalf("process %d still runs after %v", id, within)
			}
			time.Sleep(time.Millisecond)
		}
	}
	return time.Since(began)
}

// stubborn ignores SIGTERM, as does its child; it prints both ids.
const stubborn = `trap "" TERM; sleep 1000 & echo $$ $!; while :; do wait; sleep 0.05; done`

func TestEnvironmentIsAsPromised(t *testing.T) {
	script := `echo $GENDAC_START,$GENDAC_FROM,$GENDAC_EPOCH,$GENDAC_ROLE,$GENDAC_INSTANCE,$GENDAC_MEMBER,$COLOUR,$GENDAC_CONFIG; pwd; echo oops >&2; exec sleep 1000`
	cfg := config(script)
	cfg.Dir = t.TempDir()
	b := put(t, cfg, app.Start{Kind: app.Failover, From: "a1", Role: app.Active, Epoch: 7})
	got := map[string]bool{b.line(t): true, b.line(t): true, b.line(t): true}
	for _, want := range []string{"failover,a1,7,active,pair/daemon,b1,blue,{}", cfg.Dir, "oops"} {
		if !got[want] {
			t.Errorf("output %v lacks %q", got, want)
		}
	}
}

// TestAProcessStartsAgainForItsNewConfiguration, because it has its environment for life.
func TestAProcessStartsAgainForItsNewConfiguration(t *testing.T) {
	b := put(t, config(`echo $GENDAC_CONFIG; exec sleep 1000`), app.Start{Role: app.Active, Epoch: 1})
	if got := b.line(t); got != "{}" {
		t.Errorf("it is told %s", got)
	}
	if err := app.Reconfigure(b.app, b.ctx, `{"limit":5}`); !errors.Is(err, app.ErrRestart) {
		t.Fatalf("its answer is %v", err)
	}
	if _, err := b.app.Stop(b.ctx); err != nil {
		t.Fatal(err)
	}
	ctx, leave := app.Enter(app.Entry{Role: app.Active, Epoch: 1, Lease: b.lease, Term: 1, Config: `{"limit":5}`, Logger: slog.New(&lines{to: b.lines})})
	defer leave()
	if err := b.app.Start(ctx, app.Start{Kind: app.Restart, Role: app.Active, Epoch: 1}); err != nil {
		t.Fatal(err)
	}
	if got := b.line(t); got != `{"limit":5}` {
		t.Errorf("then it is told %s", got)
	}
}

// TestAProcessReadsItsNewConfigurationOnASignal, and goes on running. One that does not handle the signal would end by it, so it is to start
// again instead.
func TestAProcessReadsItsNewConfigurationOnASignal(t *testing.T) {
	cfg := config(`trap 'cat $GENDAC_CONFIG_FILE; echo $$' HUP; echo $GENDAC_CONFIG_FILE; cat $GENDAC_CONFIG_FILE; echo $$; while :; do sleep 0.01; done`)
	cfg.ReloadSignal = "HUP"
	b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
	file, first, pid := b.line(t), b.line(t), b.line(t)
	if first != "{}" {
		t.Errorf("it begins with %s", first)
	}
	if err := app.Reconfigure(b.app, b.ctx, `{"limit":5}`); err != nil {
		t.Fatal(err)
	}
	if told, by := b.line(t), b.line(t); told != `{"limit":5}` || by != pid {
		t.Errorf("then process %s reads %s, want %s to read the new one", by, told, pid)
	}
	b.leave()
	if _, err := b.app.Stop(b.ctx); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Dir(file)); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("it has ended, and its configuration is still there: %v", err)
	}

	cfg.Command = []string{"sh", "-c", `echo $$; exec sleep 1000`}
	deaf := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
	ids := pids(t, deaf.line(t))
	if err := app.Reconfigure(deaf.app, deaf.ctx, `{"limit":5}`); !errors.Is(err, app.ErrRestart) || !strings.Contains(err.Error(), "sh does not handle SIGHUP") {
		t.Errorf("one that does not handle the signal: %v", err)
	}
	if !rig.Alive(ids[0]) {
		t.Error("it was ended by the signal")
	}
}

func TestTermIsHonoured(t *testing.T) {
	cfg := config(`exec 2>/dev/null; trap "echo bye; exit 0" TERM; echo $$; while :; do sleep 0.01; done`)
	cfg.StopTimeout = 5 * time.Second
	b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
	ids := pids(t, b.line(t))
	b.leave()
	began := time.Now()
	if _, err := b.app.Stop(b.ctx); err != nil {
		t.Fatal(err)
	}
	if rig.Alive(ids[0]) {
		t.Error("the process runs after Stop")
	}
	if got := b.line(t); got != "bye" {
		t.Errorf("last line %q, want %q", got, "bye")
	}
	if took := time.Since(began); took >= cfg.StopTimeout {
		t.Errorf("Stop took %v: it waited for the timeout", took)
	}
	select {
	case err := <-b.failed:
		t.Errorf("an ordered stop was reported as a crash: %v", err)
	default:
	}
}

func TestIgnoredTermEndsInKillOfTheWholeGroup(t *testing.T) {
	b := put(t, config(stubborn), app.Start{Role: app.Active, Epoch: 1})
	ids := pids(t, b.line(t))
	if len(ids) != 2 || !rig.Alive(ids[0]) || !rig.Alive(ids[1]) {
		t.Fatalf("processes %v do not run", ids)
	}
	b.leave()
	began := time.Now()
	if _, err := b.app.Stop(b.ctx); err != nil {
		t.Fatal(err)
	}
	if took := time.Since(began); took < 300*time.Millisecond {
		t.Errorf("Stop took %v: SIGKILL came before the timeout", took)
	}
	gone(t, ids, 0)
}

func TestAnEndByItselfIsACrashAndTakesTheGroupAlong(t *testing.T) {
	b := put(t, config(`sleep 1000 & echo $!; exit 3`), app.Start{Role: app.Active, Epoch: 1})
	ids := pids(t, b.line(t))
	var exit *osproc.ExitError
	if err := rig.Receive(t, b.failed, soon, "failure"); !errors.As(err, &exit) || exit.Status != "exit status 3" {
		t.Errorf("failure %v, want exit status 3", err)
	}
	gone(t, ids, 0)
}

func TestALeaseThatIsNotRenewedEndsTheGroup(t *testing.T) {
	b := &bench{app: osproc.App(config(stubborn))(), lease: &lease.Lease{}, lines: make(chan string, 10), failed: make(chan error, 1)}
	until := time.Now().Add(2 * leaseTime) // by when it must have begun and said who it is
	term := b.lease.Extend(time.Now(), until)
	b.ctx, b.leave = app.Enter(app.Entry{
		Role: app.Active, Lease: b.lease, Term: term,
		Logger: slog.New(&lines{to: b.lines}), Fail: func(err error) { b.failed <- err },
	})
	if err := b.app.Start(b.ctx, app.Start{Role: app.Active}); err != nil {
		t.Fatal(err)
	}
	ids := pids(t, b.line(t))
	_ = rig.Receive(t, b.failed, soon, "failure") // whatever it says, the group must be gone
	gone(t, ids, 0)
	t.Logf("gone %v after the end of the lease", time.Since(until))
	if time.Now().Before(until) {
		t.Error("killed before the lease ended")
	}
}

func TestAnEndedLeaseStartsNothing(t *testing.T) {
	var l lease.Lease
	ctx, leave := app.Enter(app.Entry{Role: app.Active, Lease: &l, Term: 1})
	defer leave()
	if err := osproc.App(config("echo"))().Start(ctx, app.Start{Role: app.Active}); err == nil {
		t.Error("Start succeeded without a lease")
	}
}

func TestAMissingProgramFailsTheStart(t *testing.T) {
	cfg := config("")
	cfg.Command = []string{"/no/such/program"}
	var l lease.Lease
	ctx, leave := app.Enter(app.Entry{Role: app.Active, Lease: &l, Term: l.Extend(time.Now(), time.Now().Add(time.Minute))})
	defer leave()
	if err := osproc.App(cfg)().Start(ctx, app.Start{Role: app.Active}); err == nil || !strings.Contains(err.Error(), "/no/such/program") {
		t.Errorf("Start gave %v, want an error that names the program", err)
	}
}

func TestStandbyRunsOnlyWhenAskedAndIsRestartedOnPromotion(t *testing.T) {
	cfg := config(`echo $GENDAC_ROLE $$; exec sleep 1000`)
	idle := put(t, cfg, app.Start{Role: app.Standby, Epoch: 1})
	cfg.RunStandby = true
	b := put(t, cfg, app.Start{Role: app.Standby, Epoch: 1})
	role, id, _ := strings.Cut(b.line(t), " ")
	if role != "standby" {
		t.Fatalf("role %q, want standby", role)
	}
	select {
	case line := <-idle.lines:
		t.Errorf("a process ran on a standby: %q", line)
	default:
	}
	was := b.leave
	b.ctx, b.leave = app.Enter(app.Entry{Role: app.Active, Epoch: 2, Lease: b.lease, Term: 1, Logger: b.ctx.Logger()})
	was()
	if err := b.app.Start(b.ctx, app.Start{Role: app.Active, Epoch: 2}); err != nil {
		t.Fatal(err)
	}
	gone(t, pids(t, id), 0)
	if role, _, _ := strings.Cut(b.line(t), " "); role != "active" {
		t.Errorf("role %q after the promotion, want active", role)
	}
}

// startMember runs a member process of its own and returns it with the ids its application printed.
func startMember(t *testing.T, env ...string) (*rig.Process, []int) {
	t.Helper()
	cmd := rig.Self(env...)
	cmd.Args = append(cmd.Args, "member", stubborn)
	p := rig.Talk(t, cmd)
	if line := p.Line(time.Minute); !strings.Contains(line, `msg="process started"`) || !strings.Contains(line, " command=sh pid=") {
		t.Fatalf("the member printed %q, want the process id of its application", line)
	}
	line := p.Line(time.Minute)
	_, msg, found := strings.Cut(line, `line="`)
	if !found {
		t.Fatalf("the member printed %q", line)
	}
	msg, _, _ = strings.Cut(msg, `"`)
	return p, pids(t, msg)
}

func TestAKilledMemberTakesTheGroupAlongWithinASecond(t *testing.T) {
	cmd, ids := startMember(t)
	time.Sleep(3 * leaseTime)
	if !rig.Alive(ids[0]) || !rig.Alive(ids[1]) {
		t.Fatal("the process did not outlive its first lease: renewals do not arrive")
	}
	cmd.Signal(unix.SIGKILL)
	t.Logf("gone after %v", gone(t, ids, time.Second))
}

func TestAPausedMemberLosesTheGroupBeforeItGoesOn(t *testing.T) {
	cmd, ids := startMember(t)
	cmd.Signal(unix.SIGSTOP)
	t.Logf("gone after %v of a lease of %v", gone(t, ids, 5*leaseTime), leaseTime)
	cmd.Signal(unix.SIGCONT)
}
