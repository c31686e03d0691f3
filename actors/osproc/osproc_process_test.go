//go:build process && linux

package osproc_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/actors/plumbing/procguard"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/bench/rig"
)

// TestMain is also the guard, and the member that the tests kill or pause.
func TestMain(m *testing.M) {
	switch {
	case len(os.Args) > 1 && os.Args[1] == "guard":
		os.Exit(procguard.Main(os.Args[2:], os.Stdin))
	case len(os.Args) > 2 && os.Args[1] == "member":
		runMember(os.Args[2])
	}
	os.Exit(m.Run())
}

// leaseTime is far more than a renewal or the start of a process takes on a busy machine.
const leaseTime = time.Second

// soon bounds the wait for a line or a failure.
const soon = 10 * time.Second

// A member is a process with one active application, whose lease it renews.
type member struct {
	App        osproc.Config
	Lease      time.Duration
	Ledger     bool // it says the descriptor of its ledger first
	Maintained bool // of a service
}

func (m member) command() *exec.Cmd {
	return exec.Command("/proc/self/exe", "member", string(rig.Must(json.Marshal(m))))
}

// runMember says "started", and then "ended" after a crash, or after the stop that a line on its input asks for.
func runMember(text string) {
	var m member
	rig.Must(0, json.Unmarshal([]byte(text), &m))
	if m.Ledger {
		fmt.Println(rig.Must(procguard.Ledger()).Fd())
	}
	var l lease.Lease
	renew := func() lease.Term { return l.Extend(time.Now(), time.Now().Add(m.Lease)) }
	ctx, _ := app.Enter(app.Entry{
		Instance: "pair/db", Member: "b1", Role: app.Active, Epoch: 1, Lease: &l, Term: renew(),
		Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)), Fail: func(error) { fmt.Println("ended") },
	})
	go func() {
		for range time.Tick(m.Lease / 8) {
			renew()
		}
	}()
	a := osproc.App(m.App)()
	err := a.Start(ctx, app.Start{Role: app.Active, Epoch: 1})
	if err == nil && m.App.Promote != nil {
		err = a.(app.Maintainer).Maintain(ctx, m.Maintained)
	}
	fmt.Println(rig.Must("started", err))
	_, _ = fmt.Scanln()
	rig.Must(a.Stop(ctx))
	fmt.Println("ended")
	os.Exit(0)
}

func awaitStarted(t *testing.T, p *rig.Process) *rig.Process {
	t.Helper()
	if line := p.Line(time.Minute); line != "started" {
		t.Fatalf("the member says %q", line)
	}
	return p
}

func config(script string) osproc.Config {
	return osproc.Config{
		Command: []string{"sh", "-c", script}, Guard: []string{rig.Self().Path, "guard"},
		// A program under the race detector sleeps for a second before it exits; this one is also the guard.
		Env: map[string]string{"COLOUR": "blue", "GORACE": "atexit_sleep_ms=0"}, StopTimeout: 300 * time.Millisecond,
	}
}

// A bench is one application in this process, with its lease, its output lines and its failures.
type bench struct {
	t        *testing.T
	dir      string
	app      app.App
	ctx      *app.Context
	leave    func()
	lease    *lease.Lease
	leaseFor time.Duration // from each start and renewal on
	cut      atomic.Bool   // the lease of a site is not renewed
	lines    chan string
	failed   chan error
}

func newBench(t *testing.T, cfg osproc.Config, leaseFor time.Duration) *bench {
	b := &bench{
		t: t, dir: cfg.Dir, app: osproc.App(cfg)(), leave: func() {}, lease: &lease.Lease{}, leaseFor: leaseFor,
		lines: make(chan string, 10000), failed: make(chan error, 10),
	}
	t.Cleanup(func() { rig.Check(t, b.stop()) })
	return b
}

// put starts an application under a lease of a minute.
func put(t *testing.T, cfg osproc.Config, s app.Start) *bench {
	t.Helper()
	b := newBench(t, cfg, time.Minute)
	rig.Check(t, b.try(s))
	return b
}

func (b *bench) renew() lease.Term { return b.lease.Extend(time.Now(), time.Now().Add(b.leaseFor)) }

func (b *bench) quit() {
	if b.leave(); b.ctx != nil {
		b.ctx.Wait()
	}
}

func (b *bench) try(s app.Start) error {
	b.quit()
	b.ctx, b.leave = app.Enter(app.Entry{
		Instance: "pair/db", Member: "b1", Host: "10.0.0.2", Role: s.Role, Epoch: s.Epoch, Lease: b.lease, Term: b.renew(),
		Logger: slog.New(&lines{to: b.lines}), Fail: func(err error) { b.failed <- err },
	})
	defer time.AfterFunc(time.Minute, b.leave).Stop()
	return b.app.Start(b.ctx, s)
}

func (b *bench) start(role app.Role, epoch uint64) {
	b.t.Helper()
	rig.Check(b.t, b.try(app.Start{Role: role, Epoch: epoch}))
}

func (b *bench) stop() error {
	if b.quit(); b.ctx == nil {
		return nil
	}
	_, err := b.app.Stop(b.ctx)
	return err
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
	for _, want := range []string{"failover,a1,7,active,pair/db,b1,blue,{}", cfg.Dir, "oops"} {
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
	b := newBench(t, config(stubborn), 2*leaseTime)
	until := time.Now().Add(2 * leaseTime) // by when it must have begun and said who it is
	b.start(app.Active, 1)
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
func startMember(t *testing.T, cfg osproc.Config) (*rig.Process, []int) {
	t.Helper()
	p := awaitStarted(t, rig.Talk(t, member{App: cfg, Lease: leaseTime}.command()))
	logged := regexp.MustCompile(`^.*msg="process started".* command=sh pid=.*\n.*line="(.*?)"`)
	eventually(t, "the log of the start, and a line of output", func() bool { return logged.MatchString(p.Log.String()) })
	return p, pids(t, logged.FindStringSubmatch(p.Log.String())[1])
}

func TestAKilledMemberTakesTheGroupAlongWithinASecond(t *testing.T) {
	cmd, ids := startMember(t, config(stubborn))
	time.Sleep(3 * leaseTime)
	if !rig.Alive(ids[0]) || !rig.Alive(ids[1]) {
		t.Fatal("the process did not outlive its first lease: renewals do not arrive")
	}
	cmd.Signal(unix.SIGKILL)
	t.Logf("gone after %v", gone(t, ids, time.Second))
}

func TestAPausedMemberLosesTheGroupBeforeItGoesOn(t *testing.T) {
	cmd, ids := startMember(t, config(stubborn))
	cmd.Pause()
	t.Logf("gone after %v of a lease of %v", gone(t, ids, 5*leaseTime), leaseTime)
	cmd.Signal(unix.SIGCONT)
}
