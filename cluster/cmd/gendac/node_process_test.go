//go:build process

package main

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/noderig"
	"github.com/gendac/gendac/cluster/admin"
)

// binary is the program under test, built once.
var binary string

// startWithin is promised for every bad start.
const startWithin = 5 * time.Second

func TestMain(m *testing.M) {
	if members := os.Getenv(holderOf); members != "" {
		fmt.Fprintln(os.Stderr, "the holder has ended:", holdLease(members))
		os.Exit(exitRun)
	}
	if member := os.Getenv(programVariable); member != "" {
		fmt.Fprintln(os.Stderr, runProgram(strings.Fields(member)))
		os.Exit(exitRun)
	}
	if len(os.Args) == 3 && os.Args[1] == "answer" {
		os.Exit(answer(os.Args[2]))
	}
	var err error
	if binary, err = rig.Build(".", "."); err != nil {
		panic(err)
	}
	m.Run()
}

var (
	usual = rig.Patience{Within: 20 * time.Second, Every: 50 * time.Millisecond} // with a member that has the default timing
	ample = rig.Patience{Within: time.Minute, Every: 50 * time.Millisecond}
)

// A site is a cluster of three members on this machine, whose application writes down why it runs and then sleeps.
type site struct {
	file, diary string
	addrs       map[string]string
	running     map[string]*noderig.Member
}

func newSite(t *testing.T, failover string) *site {
	t.Helper()
	s := &site{diary: filepath.Join(t.TempDir(), "diary"), running: map[string]*noderig.Member{}}
	s.addrs = map[string]string{"a1": rig.Addr(t), "b1": rig.Addr(t), "w1": rig.Addr(t)}
	s.file = write(t, fmt.Sprintf(`cluster: demo
members:
  a1: {addr: %q}
  b1: {addr: %q}
  w1: {addr: %q, witness: true}
applications:
  daemon:
    failover: %s
    command: [/bin/sh, -c, 'echo "$GENDAC_ROLE $GENDAC_START $GENDAC_FROM $GENDAC_EPOCH $$" >> "$DIARY"; exec sleep 1000']
    env: {DIARY: %q}
groups:
  - {name: pair, members: [a1, b1], pair: {active: [daemon], standby: [daemon]}}
`, s.addrs["a1"], s.addrs["b1"], s.addrs["w1"], failover, s.diary))
	return s
}

// startPair starts the pair and its witness.
func (s *site) startPair(t *testing.T) {
	t.Helper()
	for _, name := range []string{"a1", "b1", "w1"} {
		s.start(t, name)
	}
}

func (s *site) start(t *testing.T, name string, flags ...string) {
	t.Helper()
	s.running[name] = noderig.Start(t, name, append([]string{"-f", s.file, "--memory"}, flags...)...)
}

// await asks a member until its status is as wanted.
func (s *site) await(t *testing.T, asked, want string, check func(admin.Status) bool) {
	t.Helper()
	s.running[asked].Await(t, usual, want, check)
}

// edit changes the specification before the members start.
func (s *site) edit(t *testing.T, from, to string) {
	t.Helper()
	s.file = write(t, strings.Replace(rig.Read(t, s.file), from, to, 1))
}

// ask runs a command at a member.
func (s *site) ask(t *testing.T, name string, args ...string) (status int, stdout, stderr string) {
	t.Helper()
	return gendac(t, append(args, "--admin", s.running[name].Admin)...)
}

// must is ask for a command that has to succeed.
func (s *site) must(t *testing.T, name string, args ...string) string {
	t.Helper()
	status, stdout, stderr := s.ask(t, name, args...)
	if status != exitOK {
		t.Fatalf("gendac %s at %s: %d %s%s", strings.Join(args, " "), name, status, stdout, stderr)
	}
	return stdout
}

// do runs a command line at the witness, and returns all its output.
func (s *site) do(t *testing.T, line string) (status int, said string) {
	t.Helper()
	status, stdout, stderr := s.ask(t, "w1", strings.Fields(line)...)
	return status, stdout + stderr
}

func (s *site) ready(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		if said := s.must(t, name, "ready", "--wait", "60s"); said != name+": ready\n" {
			t.Fatalf("ready: %q", said)
		}
	}
}

// runsAs says that an instance runs on a member in a role.
func runsAs(s admin.Status, instance, member, role string) bool {
	i, _ := s.Instance(instance, member)
	return i.Role == role && i.Phase == "running"
}

// pair says that one member acts for a given reason and the other one stands by.
func pair(active, standby, start string) func(admin.Status) bool {
	return func(s admin.Status) bool {
		a, _ := s.Instance("pair/daemon", active)
		return s.Leader != "" && runsAs(s, "pair/daemon", active, "active") && a.Start == start && runsAs(s, "pair/daemon", standby, "standby")
	}
}

// leader returns the admin address of whoever leads.
func (s *site) leader(t *testing.T, ask string) string {
	t.Helper()
	leader := ""
	s.await(t, ask, "led", func(st admin.Status) bool {
		leader = st.Leader
		return s.running[leader] != nil
	})
	return leader
}

// lastActive matches the diary's last whole line of an active process: why it has started, and then its epoch and its process id.
var lastActive = regexp.MustCompile(`(?ms).*^active (\S* \S* )([^\n]*)\n`)

// acts waits until the last process that found itself active has found in its environment why, and returns its id and its epoch. A
// process counts as running once it is there, which may be before it has written a word.
func (s *site) acts(t *testing.T, who, why string) (pid int, epoch int64) {
	t.Helper()
	var last []string
	usual.Await(t, who+" finds "+why+" in its environment", func() (any, bool) {
		diary, err := os.ReadFile(s.diary)
		last = lastActive.FindStringSubmatch(string(diary))
		return []any{string(diary), err}, last != nil && strings.HasPrefix(last[1], why)
	})
	_, err := fmt.Sscan(last[2], &epoch, &pid)
	rig.Check(t, err)
	return pid, epoch
}

func TestAProcessIsStartedFailedOverHandedOverAndStopped(t *testing.T) {
	s := newSite(t, "fast")
	begin := time.Now()
	for _, name := range []string{"a1", "b1", "w1"} {
		s.start(t, name)
	}
	s.await(t, s.leader(t, "w1"), "a1 active, normal", pair("a1", "b1", "normal"))
	orphan, first := s.acts(t, "the first process", "normal ")
	if above, below := begin.UnixMilli(), time.Now().UnixMilli()+1; first <= above || first > below {
		t.Errorf("the first epoch is %d, want one that counts from the bootstrap, between %d and %d", first, above, below)
	}
	s.ready(t, "a1", "b1", "w1")
	s.running["a1"].Kill()
	delete(s.running, "a1")
	s.start(t, "a1")
	s.await(t, s.leader(t, "w1"), "b1 active, failover(a1)", pair("b1", "a1", "failover(a1)"))
	_, second := s.acts(t, "the successor", "failover a1 ")
	if second <= first {
		t.Errorf("epoch %d of the successor is not higher than %d", second, first)
	}
	gone(t, orphan, "the process of a member that was killed")

	s.ready(t, "a1", "b1", "w1")
	status, stdout, stderr := s.ask(t, "w1", "switchover", "pair")
	if status != exitOK || !strings.HasPrefix(stdout, "pair: a1 is active, takeover from b1, epoch ") {
		t.Fatalf("switchover: %d %q %q", status, stdout, stderr)
	}
	s.await(t, "w1", "a1 active, takeover(b1)", pair("a1", "b1", "takeover(b1)"))
	status, stdout, _ = s.ask(t, "w1", "status")
	if status != exitOK || !strings.Contains(stdout, "pair/daemon") || !strings.Contains(stdout, "takeover from b1") {
		t.Errorf("status: %d\n%s", status, stdout)
	}
	view := filepath.Join(t.TempDir(), "view.json")
	if status, _, stderr = s.ask(t, "w1", "status", "--save", view); status != exitOK {
		t.Errorf("status --save: %d %s", status, stderr)
	}
	status, stdout, stderr = gendac(t, "plan", "--saved", view, "--if", "kill a1")
	if status != exitOK || !regexp.MustCompile(`(?m)^pair +a1 +b1 +failover `).MatchString(stdout) {
		t.Errorf("plan --saved: %d %s%s", status, stdout, stderr)
	}

	last, third := s.acts(t, "the one that took over", "takeover b1 ")
	if third <= second {
		t.Errorf("epoch %d of the one that took over is not higher than %d", third, second)
	}
	for _, name := range []string{"a1", "b1"} {
		s.running[name].Signal(syscall.SIGTERM)
	}
	for _, name := range []string{"a1", "b1"} {
		if err := s.running[name].Wait(); err != nil {
			t.Errorf("%s after SIGTERM: %v\n%s", name, err, s.running[name].Log.String())
		}
		delete(s.running, name)
	}
	gone(t, last, "the process of a member that stopped")

	// w1 is the last with the state, in memory: only a stop by force ends it.
	if status, stdout, stderr := s.ask(t, "w1", "stop", "--force"); status != exitOK {
		t.Errorf("stop --force of the last: %d %q %q", status, stdout, stderr)
	}
	if err := s.running["w1"].Wait(); err != nil {
		t.Errorf("w1 after stop --force: %v\n%s", err, s.running["w1"].Log.String())
	}
	delete(s.running, "w1")
}

// gone waits until a process has ended.
func gone(t *testing.T, pid int, which string) {
	t.Helper()
	rig.Patience{Within: 10 * time.Second, Every: 10 * time.Millisecond}.Until(t, "the end of "+which, func() bool { return syscall.Kill(pid, 0) != nil })
}

func TestAStartThatCannotWorkIsOneLineAndStatus1(t *testing.T) {
	s := newSite(t, "fast")
	used := taken(t)
	nobody := rig.Addr(t)
	_, port, err := net.SplitHostPort(used)
	rig.Check(t, err)
	for name, c := range map[string]struct {
		args  []string
		names string // what the line has to name
	}{
		"used port":          {[]string{"--bind", used, "--admin", ""}, port},
		"used admin port":    {[]string{"--admin", used}, port + `": address already in use: give another --admin, or 127.0.0.1:0`},
		"unreachable Consul": {[]string{"--discovery", "consul", "--consul", nobody, "--admin", ""}, nobody},
	} {
		t.Run(name, func(t *testing.T) {
			var stderr bytes.Buffer
			cmd := exec.Command(binary, append([]string{"node", "-f", s.file, "--name", "a1", "--memory", "--log-level", "error"}, c.args...)...)
			cmd.Stderr = &stderr
			begin := time.Now()
			_ = cmd.Run() // the status is looked at below
			line := stderr.String()
			for strings.HasPrefix(line, "time=") { // the log: the group says what it lacks while Consul is waited for
				_, line, _ = strings.Cut(line, "\n")
			}
			if cmd.ProcessState.ExitCode() != exitRun || strings.Count(line, "\n") != 1 || !strings.HasPrefix(line, "gendac: node: ") ||
				!strings.Contains(line, c.names) {
				t.Errorf("got %d %q, want %d and one line that names %s", cmd.ProcessState.ExitCode(), line, exitRun, c.names)
			}
			if took := time.Since(begin); took > startWithin {
				t.Errorf("it took %s to say so, at most %s is promised", took, startWithin)
			}
			t.Log(strings.TrimSpace(line))
		})
	}
}
