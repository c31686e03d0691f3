//go:build process && linux

package osproc_test

import (
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/bench/rig"
)

func TestOnlyWhatIsNamedIsInherited(t *testing.T) {
	t.Setenv("SECRET", "hidden")
	t.Setenv("LC_TIME", "C")
	t.Setenv("WANTED", "yes")
	t.Setenv("TZ", "UTC")
	cfg := config(`echo secret=$SECRET wanted=$WANTED lc=$LC_TIME tz=$TZ path=${PATH:+set} colour=$COLOUR; exec sleep 1000`)
	if got, want := put(t, cfg, app.Start{Role: app.Active, Epoch: 1}).line(t), "secret= wanted= lc= tz=UTC path=set colour=blue"; got != want {
		t.Errorf("by default: %q, want %q", got, want)
	}
	cfg.EnvFrom = []string{"WANTED", "LC_*"}
	if got, want := put(t, cfg, app.Start{Role: app.Active, Epoch: 1}).line(t), "secret= wanted=yes lc=C tz=UTC path=set colour=blue"; got != want {
		t.Errorf("named: %q, want %q", got, want)
	}
	cfg.EnvFrom = []string{"*"}
	if got := put(t, cfg, app.Start{Role: app.Active, Epoch: 1}).line(t); !strings.Contains(got, "secret=hidden") {
		t.Errorf("all: %q, want the secret", got)
	}
}

func TestLimitsAndUmaskHoldForTheCommand(t *testing.T) {
	cfg := config(`echo $(umask) $(ulimit -n) $(ulimit -Hn) $(ulimit -v) $(ulimit -Hv) $(ulimit -c) $$; exec sleep 1000`)
	mask, files, memory, core := 0o027, uint64(123), uint64(512<<20), uint64(0)
	cfg.Umask, cfg.Limits = &mask, osproc.Limits{NoFile: &files, Memory: &memory, Core: &core}
	b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
	got := strings.Fields(b.line(t))
	if want := "0027 123 123 524288 524288 0"; strings.Join(got[:6], " ") != want {
		t.Fatalf("got %q, want %q", got, want)
	}
	var of unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_AS, &of); err != nil || of.Cur == memory {
		t.Errorf("the limit is the member's own now: %v %v", of, err)
	}
	b.leave()
	if _, err := b.app.Stop(b.ctx); err != nil {
		t.Fatal(err)
	}
	gone(t, pids(t, got[6]), 0)
}

// The process that sets the limits is a Go program, which cannot live within them. Copying a large environment makes its heap grow.
func TestTightLimitsHoldOnlyForTheCommand(t *testing.T) {
	for variables := range 16 {
		cfg := config(`echo started; exec sleep 1000`)
		cfg.Limits = osproc.Limits{Memory: new(uint64(64 << 20)), NProc: new(uint64(1))}
		if os.Getuid() == 0 { // root has no limit of processes
			cfg.User = "nobody"
		}
		cfg.Env = map[string]string{}
		for i := range variables {
			cfg.Env["LARGE"+strconv.Itoa(i)] = strings.Repeat("x", 100<<10)
		}
		if got := firstLineOf(t, cfg); got != "started" {
			t.Errorf("with %d large variables: %s", variables, got)
		}
	}
}

func TestACommandWithOtherLimitsInheritsThatOfOpenFiles(t *testing.T) {
	var own unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &own); err != nil {
		t.Fatal(err)
	}
	if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 500, Max: own.Max}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Setrlimit(unix.RLIMIT_NOFILE, &own) })
	cfg := config(`ulimit -n; exec sleep 1000`)
	cfg.Limits.Core = new(uint64(0))
	if got := firstLineOf(t, cfg); got != "500" {
		t.Errorf("the command may open %s files, want 500", got)
	}
}

// firstLineOf runs a command until it has printed a line.
func firstLineOf(t *testing.T, cfg osproc.Config) string {
	t.Helper()
	b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
	line := b.line(t)
	b.leave()
	if _, err := b.app.Stop(b.ctx); err != nil {
		t.Error(err)
	}
	return line
}

// asRoot skips tests that change the user where that is not possible.
func asRoot(t *testing.T) *user.User {
	t.Helper()
	if os.Getuid() != 0 {
		t.Skip("only root can become somebody else")
	}
	nobody, err := user.Lookup("nobody")
	rig.Need(t, "the user nobody", err)
	return nobody
}

func TestACommandRunsAsItsUser(t *testing.T) {
	nobody := asRoot(t)
	t.Setenv("HOME", "/root")
	for _, name := range []string{"nobody", nobody.Uid} {
		cfg := config(`echo $(id -u) $(id -g) $(id -G) $HOME $USER $LOGNAME $(cat $GENDAC_CONFIG_FILE) $$; exec sleep 1000`)
		procs := uint64(500)
		cfg.User, cfg.Limits.NProc, cfg.ReloadSignal = name, &procs, "HUP"
		b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
		got := strings.Fields(b.line(t))
		want := []string{nobody.Uid, nobody.Gid, nobody.Gid, nobody.HomeDir, "nobody", "nobody", "{}"}
		if len(got) != 8 || strings.Join(got[:7], " ") != strings.Join(want, " ") {
			t.Errorf("user %s: %q, want %q and the process id", name, got, want)
		}
		b.leave()
		if _, err := b.app.Stop(b.ctx); err != nil {
			t.Fatal(err)
		}
	}
}

// A change of user undoes the kernel's promise to end a process with its parent; it must be asked for again.
func TestACommandOfAnotherUserEndsWithItsGuard(t *testing.T) {
	asRoot(t)
	cfg := config(`echo $$ $PPID; trap "" TERM; while :; do sleep 0.05; done`)
	cfg.User = "nobody"
	b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
	ids := pids(t, b.line(t))
	if err := unix.Kill(ids[1], unix.SIGKILL); err != nil {
		t.Fatal(err)
	}
	_ = rig.Receive(t, b.failed, soon, "failure")
	gone(t, ids, time.Second)
}

// refused starts cfg and returns why that failed.
func refused(t *testing.T, cfg osproc.Config) string {
	t.Helper()
	err := newBench(t, cfg, time.Minute).try(app.Start{Role: app.Active})
	if err == nil {
		t.Fatal("it was started")
	}
	return err.Error()
}

func TestWhatCannotBeTakenOnIsNamed(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	mask, many := 0o022, uint64(1)<<40
	for want, change := range map[string]func(*osproc.Config){
		"working directory /no/such/directory cannot": func(c *osproc.Config) { c.Dir = "/no/such/directory" },
		"working directory " + file + " is no dir":    func(c *osproc.Config) { c.Dir = file },
		`User: "no-such-user": user: unknown user`:    func(c *osproc.Config) { c.User = "no-such-user" },
		"/no/such/program":                            func(c *osproc.Config) { c.Command, c.Umask = []string{"/no/such/program"}, &mask },
		"limit nofile of 1099511627776":               func(c *osproc.Config) { c.Limits.NoFile = &many },
	} {
		cfg := config("exec sleep 1000")
		change(&cfg)
		if got := refused(t, cfg); !strings.Contains(got, want) || strings.Contains(got, "\n") {
			t.Errorf("%q, want one line with %q", got, want)
		}
	}
}

// Members are often stopped by name. The guard must live on, to stop the command in order.
func TestTheGuardHasAnotherNameThanItsMember(t *testing.T) {
	b := put(t, config(`echo $PPID; exec sleep 1000`), app.Start{Role: app.Active, Epoch: 1})
	guard := pids(t, b.line(t))[0]
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	name := filepath.Base(self)
	in := func(file string) string {
		text, err := os.ReadFile("/proc/" + strconv.Itoa(guard) + "/" + file)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	if comm := in("comm"); comm != "osproc-guard\n" {
		t.Errorf("the guard's name is %q", comm)
	}
	if line := in("cmdline"); strings.Contains(line, name) || !strings.HasPrefix(line, "osproc-guard\x00") {
		t.Errorf("the guard's command line is %q", line)
	}
	for _, args := range [][]string{{"-f", name}, {name[:min(len(name), 15)]}} {
		out, _ := exec.Command("pgrep", args...).Output() // exit status 1: nobody
		if strings.Contains("\n"+string(out), "\n"+strconv.Itoa(guard)+"\n") {
			t.Errorf("pgrep %q finds the guard", args)
		}
	}
}
