//go:build process && linux

package osproc_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/actors/plumbing/procguard"
	"github.com/gendac/gendac/bench/rig"
)

func init() {
	if path := os.Getenv("INIT_NOTES"); path != "" { // like a user's init that writes a pid file
		_ = os.WriteFile(path, []byte("init"), 0o600)
	}
}

// A setting is how a member runs.
type setting struct{ root, cgroup bool }

func (s setting) String() string { return fmt.Sprintf("root=%t,cgroup=%t", s.root, s.cgroup) }

// A host is a member with a ledger.
type host struct {
	*rig.Process
	ledger *os.File
	cgroup string
}

func nobody(t *testing.T) *syscall.Credential {
	u := asRoot(t)
	return &syscall.Credential{Uid: uint32(rig.Must(strconv.Atoi(u.Uid))), Gid: uint32(rig.Must(strconv.Atoi(u.Gid)))}
}

// openDir is a directory for all users.
func openDir(t *testing.T) string {
	dir := rig.Must(os.MkdirTemp("", "osproc-"))
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return rig.Must(dir, os.Chmod(dir, 0o777))
}

// delegate creates a cgroup below that of the test, for a user.
func delegate(t *testing.T, to *syscall.Credential) string {
	dir := rig.Must(os.Readlink(fmt.Sprint("/proc/self/fd/", rig.ControlGroup(t))))
	t.Cleanup(func() {
		eventually(t, "a cgroup without children", func() bool { return len(rig.Must(filepath.Glob(dir+"/*/cgroup.procs"))) == 0 })
	})
	for _, path := range []string{dir, dir + "/cgroup.procs"} {
		rig.Check(t, os.Chown(path, int(to.Uid), int(to.Gid)))
	}
	return dir
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	rig.Patience{Within: 30 * time.Second, Every: 10 * time.Millisecond}.Until(t, what, holds)
}

func (s setting) start(t *testing.T, cfg osproc.Config) *host {
	t.Helper()
	cfg.Guard = nil
	h, cmd, user := &host{}, member{App: cfg, Lease: time.Minute, Ledger: true}.command(), nobody(t)
	cmd.Dir, cmd.SysProcAttr = "/", &syscall.SysProcAttr{}
	if !s.root {
		cmd.SysProcAttr.Credential = user
	}
	if s.cgroup {
		h.cgroup = delegate(t, user)
		dir := rig.Must(os.Open(h.cgroup))
		defer dir.Close()
		cmd.SysProcAttr.UseCgroupFD, cmd.SysProcAttr.CgroupFD = true, int(dir.Fd())
	} else if s.root {
		cmd.Env = append(os.Environ(), "GENDAC_CGROUP=off")
	}
	h.Process = rig.Talk(t, cmd)
	h.ledger = rig.Must(os.Open(fmt.Sprintf("/proc/%d/fd/%s", h.Cmd.Process.Pid, h.Line(soon))))
	t.Cleanup(func() { h.ledger.Close() })
	awaitStarted(t, h.Process)
	return h
}

// end ends the application, and returns at the moment at which a successor could start.
func (h *host) end(t *testing.T, how string, guard, command int) {
	t.Helper()
	switch how {
	case "stop":
		fmt.Fprintln(h.In)
	case "crash":
		rig.Check(t, unix.Kill(command, unix.SIGKILL))
	case "guard killed":
		rig.Check(t, unix.Kill(guard, unix.SIGKILL))
	case "both killed":
		h.Pause()
		rig.Check(t, unix.Kill(guard, unix.SIGKILL))
		fallthrough
	case "member killed":
		rig.Check(t, h.Cmd.Process.Kill())
		if got, want := procguard.Sweep(h.ledger, time.Now().Add(30*time.Second)), how == "member killed" || h.cgroup != ""; got != want {
			t.Errorf("the end counts as proven: %v, want %v", got, want)
		}
		return
	}
	h.Line(soon)
}

// awaitPIDs waits until a file has so many process ids.
func awaitPIDs(t *testing.T, file string, n int) []int {
	t.Helper()
	eventually(t, "process ids", func() bool { return len(strings.Fields(noted(t, file))) == n })
	return pids(t, noted(t, file))
}

// daemon leaves its parent, session, environment and files behind, and notes its id.
const daemon = `(setsid env -i sh -c 'echo $$ >> "$0"; exec sleep 100' "$NOTES" </dev/null >/dev/null 2>&1 &)`

func TestEveryDescendantEnds(t *testing.T) {
	for _, s := range []setting{{true, true}, {true, false}, {false, true}, {false, false}} {
		for _, how := range []string{"stop", "crash", "guard killed", "member killed", "both killed"} {
			t.Run(s.String()+"/"+how, func(t *testing.T) {
				t.Parallel()
				cfg := config(`echo $PPID $$ > "$NOTES"; ` + daemon + `; timeout 100 sh -c 'echo $$ $PPID >> "$NOTES"; exec sleep 100'; exit`)
				cfg.Env["NOTES"] = filepath.Join(openDir(t), "notes")
				h := s.start(t, cfg)
				ids := awaitPIDs(t, cfg.Env["NOTES"], 5)
				if in := noted(t, fmt.Sprintf("/proc/%d/cgroup", ids[4])); strings.Contains(in, "/gendac-") != s.cgroup {
					t.Errorf("it runs in %s", in)
				}
				h.end(t, how, ids[0], ids[1])
				gone(t, ids[1:], 0)
			})
		}
	}
}

// Each backend of PostgreSQL has a session of its own, and a busy one does not notice the death of the postmaster.
func TestPostgresCommitsNothingAfterItsEnd(t *testing.T) {
	t.Parallel()
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin")
	if len(found) == 0 {
		t.Skip("PostgreSQL is not installed")
	}
	bin, dir, user := found[0], openDir(t), nobody(t)
	tool := func(name string, args ...string) *exec.Cmd {
		cmd := exec.Command(filepath.Join(bin, name), args...)
		cmd.Dir, cmd.Env, cmd.SysProcAttr = dir, []string{"PGHOST=" + dir, "PGDATABASE=postgres"}, &syscall.SysProcAttr{Credential: user}
		return cmd
	}
	if out, err := tool("initdb", "--no-sync", "data").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, s := range []setting{{cgroup: true}, {}} {
		for _, how := range []string{"stop", "member killed", "both killed"} {
			t.Run(s.String()+"/"+how, func(t *testing.T) {
				notes := openDir(t)
				// The lock files name a postmaster that may be a zombie.
				cfg := config(`echo $PPID $$ > "$NOTES"; rm -f data/postmaster.pid .s.*; exec ` + bin + `/postgres -D data -F -h "" -k "$PWD" -c dynamic_shared_memory_type=mmap`)
				cfg.Dir, cfg.Env["NOTES"] = dir, notes+"/server"
				h := s.start(t, cfg)
				eventually(t, "PostgreSQL", func() bool { return tool("psql", "-c", "CREATE TABLE IF NOT EXISTS t (n int)").Run() == nil })
				client := tool("psql", "-c", `DO $$ DECLARE until timestamptz := now() + '30s'; BEGIN
					COPY (SELECT pg_backend_pid()) TO '`+notes+`/backend';
					WHILE clock_timestamp() < until LOOP INSERT INTO t VALUES (1); COMMIT; END LOOP; END $$`)
				rig.Check(t, client.Start())
				server, backend := awaitPIDs(t, notes+"/server", 2), awaitPIDs(t, notes+"/backend", 1)
				if !rig.Alive(backend[0]) {
					t.Fatal("the loop has ended by itself")
				}
				h.end(t, how, server[0], server[1])
				gone(t, backend, 0)
				if client.Wait() == nil {
					t.Error("the loop ran to its end")
				}
			})
		}
	}
	_ = os.Remove(dir + "/data/postmaster.pid")
	if out, err := tool("postgres", "--single", "-F", "-D", "data", "postgres").CombinedOutput(); err != nil {
		t.Errorf("a successor cannot use the data: %v: %s", err, out) // its clean exit also frees the shared memory
	}
}

func TestADaemonThatForksIsKilledWithAHint(t *testing.T) {
	cfg := config(daemon + `; until [ -s "$NOTES" ]; do sleep 0.01; done`)
	cfg.Env["NOTES"] = filepath.Join(t.TempDir(), "notes")
	b := put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
	_ = rig.Receive(t, b.failed, soon, "failure")
	gone(t, awaitPIDs(t, cfg.Env["NOTES"], 1), 0)
	if line := b.line(t); !strings.Contains(line, "run a daemon in the foreground") {
		t.Error(line)
	}
}

func TestWhatOnStartForksRunsUntilOnStopHasEnded(t *testing.T) {
	for _, s := range []setting{{cgroup: true}, {}} {
		t.Run(s.String(), func(t *testing.T) {
			t.Parallel()
			cfg := config(`NOTES=command; ` + daemon + `; exec sleep 100`)
			cfg.Dir, cfg.StopTimeout = openDir(t), 10*time.Second
			cfg.OnStart = []string{"sh", "-c", `NOTES=helper; (sleep 0.1; ` + daemon + `) &`} // it detaches after on_start has ended
			cfg.OnStop = []string{"sh", "-c", `for f in helper command; do grep -qs sleeping /proc/$(cat $f)/status && echo $f; done > alive; true`}
			h := s.start(t, cfg)
			ids := append(awaitPIDs(t, cfg.Dir+"/helper", 1), awaitPIDs(t, cfg.Dir+"/command", 1)...)
			eventually(t, "the helper", func() bool { return strings.Contains(noted(t, fmt.Sprintf("/proc/%d/stat", ids[0])), "(sleep) S") })
			h.end(t, "stop", 0, 0)
			if got := noted(t, cfg.Dir+"/alive"); got != "helper" {
				t.Errorf("alive during on_stop: %q, want the helper alone", got)
			}
			gone(t, ids, 0)
		})
	}
}

func TestWhatOnStartForksEndsWithTheLeaseThoughOnLostGoesOn(t *testing.T) {
	t.Parallel()
	cfg := config("exec sleep 100")
	cfg.Dir, cfg.Env["NOTES"], cfg.StopTimeout = t.TempDir(), "helper", time.Minute
	cfg.OnStart, cfg.OnLost = []string{"sh", "-c", daemon}, []string{"sh", "-c", `while kill -0 $(cat helper); do sleep 0.05; done`}
	b := newBench(t, cfg, 2*leaseTime)
	b.start(app.Active, 1)
	ids := awaitPIDs(t, cfg.Dir+"/helper", 1)
	_ = rig.Receive(t, b.failed, soon, "end of on_lost")
	gone(t, ids, 0)
}

func TestAFailedOnLostProvesNoEnd(t *testing.T) {
	cfg := config("exec sleep 100")
	cfg.OnLost = []string{"false"}
	h := setting{}.start(t, cfg)
	rig.Check(t, h.Cmd.Process.Kill())
	if procguard.Sweep(h.ledger, time.Now().Add(30*time.Second)) {
		t.Error("the end counts as proven")
	}
}

func TestTheDefaultGuardRunsNoInitOfItsImporters(t *testing.T) {
	cfg := config("exec sleep 100")
	cfg.Umask = new(0o022) // which takes a second process of the program
	for want, guard := range map[string][]string{"init": cfg.Guard, "": nil} {
		cfg.Guard, cfg.Env["INIT_NOTES"] = guard, filepath.Join(t.TempDir(), "notes")
		put(t, cfg, app.Start{Role: app.Active, Epoch: 1})
		if got := noted(t, cfg.Env["INIT_NOTES"]); got != want {
			t.Errorf("guard %q: noted %q, want %q", guard, got, want)
		}
	}
}
