package recipetest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig/porttest"
	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/spec"
)

// Password has what needs quoting in the servers' files.
const Password = `a "pass:word' \`

// patience bounds each wait.
const patience = time.Minute

// A Pair is two members on loopback, with one application.
type Pair struct {
	A, B *Member
	Dir  string // of both, whose directories in it have their names
	Port int

	t           *testing.T
	application spec.Application
	user        *syscall.Credential // nil: the test's
	epoch       int
	active      *Member
	from        string // the member that was active before
	mounts      []string
}

// A Member runs the application's command and hooks.
type Member struct {
	Name, Host string
	Env        []string // further variables

	pair    *Pair
	command *exec.Cmd
}

// New skips the test unless a program matches the pattern. The application is YAML, in which DIR and PORT are replaced.
func New(t *testing.T, pattern, application string) *Pair {
	t.Helper()
	if found, _ := filepath.Glob(pattern); len(found) == 0 {
		if os.Getenv("CI") == "true" {
			t.Fatalf("no %s", pattern)
		}
		t.Skipf("no %s", pattern)
	}
	p := &Pair{t: t}
	p.A, p.B = &Member{Name: "a", Host: "127.0.0.1", pair: p}, &Member{Name: "b", Host: "127.0.0.2", pair: p}
	ports, err := porttest.Free(1)
	p.Must(err)
	p.Port = ports[0]
	p.Dir, err = os.MkdirTemp("", "recipe") // that of the test is too long for a socket, and private
	p.Must(err)
	t.Cleanup(func() {
		for _, m := range []*Member{p.A, p.B} {
			m.Kill()
			if log, _ := os.ReadFile(m.Path() + ".log"); t.Failed() {
				t.Logf("the log of %s:\n%s", m.Name, log[max(0, len(log)-3000):])
			}
		}
		for _, dir := range p.mounts {
			p.Must(syscall.Unmount(dir, syscall.MNT_DETACH))
		}
		p.Must(os.RemoveAll(p.Dir))
	})
	if p.Define(application); p.application.User != "" {
		who, err := user.Lookup(p.application.User)
		p.Must(err)
		uid, _ := strconv.Atoi(who.Uid)
		gid, _ := strconv.Atoi(who.Gid)
		p.user = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
		p.Must(os.Chown(p.Dir, uid, gid))
	}
	return p
}

// Define gives the commands that start from now on another application.
func (p *Pair) Define(application string) {
	p.t.Helper()
	application = strings.NewReplacer("DIR", p.Dir+"/${member}", "PORT", strconv.Itoa(p.Port)).Replace(application)
	s, err := spec.Parse([]byte("cluster: c\nmembers: {a: {}}\napplications:\n  db: " + application))
	p.Must(err)
	p.application = s.Applications["db"].Expanded()
}

// Mount makes a directory a file system of its own, of a size such as 1m. It skips the test where that is not allowed.
func (p *Pair) Mount(dir, size string) {
	p.t.Helper()
	p.Must(os.MkdirAll(dir, 0o700))
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size="+size); errors.Is(err, syscall.EPERM) {
		p.t.Skipf("mounting needs root: %v", err)
	} else {
		p.Must(err)
	}
	p.mounts = append(p.mounts, dir)
}

// Must ends the test on an error.
func (p *Pair) Must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

// Await returns when what look returns matches.
func (p *Pair) Await(pattern string, look func() string) string {
	p.t.Helper()
	for deadline := time.Now().Add(patience); ; time.Sleep(200 * time.Millisecond) {
		got := look()
		if regexp.MustCompile(pattern).MatchString(got) {
			return got
		}
		if time.Now().After(deadline) {
			p.t.Fatalf("got %q, want %s", got, pattern)
		}
	}
}

// Must ends the test on an error.
func (m *Member) Must(err error) {
	m.pair.t.Helper()
	m.pair.Must(err)
}

// Mount is that of the pair.
func (m *Member) Mount(dir, size string) {
	m.pair.t.Helper()
	m.pair.Mount(dir, size)
}

// Path is a file in the member's directory.
func (m *Member) Path(names ...string) string {
	return filepath.Join(append([]string{m.pair.Dir, m.Name}, names...)...)
}

func (m *Member) prepare(ctx context.Context, argv []string) *exec.Cmd {
	p := m.pair
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Dir, cmd.SysProcAttr = "/", &syscall.SysProcAttr{Credential: p.user}
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"), "GORACE=atexit_sleep_ms=0", driver.Password + "=" + Password, driver.Settings + "=" + p.application.Env[driver.Settings],
		"GENDAC_MEMBER=" + m.Name, "GENDAC_ADDR=" + m.Host, "GENDAC_EPOCH=" + strconv.Itoa(p.epoch), "GENDAC_FROM=" + p.from,
	}
	if p.active != nil {
		cmd.Env = append(cmd.Env, "GENDAC_ACTIVE="+p.active.Name, "GENDAC_ACTIVE_ADDR="+p.active.Host)
	}
	if p.active != nil && slices.Equal(argv, p.application.Probe.Command) {
		cmd.Env = append(cmd.Env, "GENDAC_DATABASE=-")
	}
	cmd.Env = append(cmd.Env, m.Env...)
	return cmd
}

// Run runs a program as the server's user. It returns the output, and behind it the error.
func (m *Member) Run(argv ...string) string {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	out, err := m.prepare(ctx, argv).CombinedOutput()
	if err != nil {
		return fmt.Sprintf("%s (%v)", out, err)
	}
	return strings.TrimSpace(string(out))
}

func (m *Member) hook(argv []string) {
	m.pair.t.Helper()
	if out := m.Run(argv...); out != "" {
		m.pair.t.Fatalf("%s on %s: %s", argv[2], m.Name, out)
	}
}

func (m *Member) action(name string) []string {
	return append(slices.Clone(m.pair.application.Command[:2]), name)
}

// Do runs an action of the driver, which must succeed.
func (m *Member) Do(action string) {
	m.pair.t.Helper()
	m.hook(m.action(action))
}

// Refuses runs an action of the driver, which must fail with a message that matches.
func (m *Member) Refuses(action, pattern string) {
	m.pair.t.Helper()
	if out := m.Run(m.action(action)...); !regexp.MustCompile(pattern).MatchString(out) {
		m.pair.t.Fatalf("%s on %s: got %q, want %s", action, m.Name, out, pattern)
	}
}

// Start returns when the probe says that the command runs as a standby.
func (m *Member) Start() {
	m.pair.t.Helper()
	log, err := os.OpenFile(m.Path()+".log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	m.pair.Must(err)
	defer log.Close()
	m.command = m.prepare(context.Background(), m.pair.application.Command)
	m.command.Stdout, m.command.Stderr = log, log
	m.pair.Must(m.command.Start())
	m.Await("^role=standby")
}

// Kill ends the command and its descendants, as a guard does. It returns when all have ended, and so hold no port, lock or shared memory.
func (m *Member) Kill() {
	if m.command == nil {
		return
	}
	family := m.pair.freeze(m.command.Process.Pid)
	for _, pid := range family {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
	for _, pid := range family {
		m.pair.awaitThreads(pid, ended)
	}
	_ = m.command.Wait() // it reports the signal
	m.command = nil
}

// The states of a thread, as /proc has them.
const (
	ended   = "ZX"
	stopped = "Tt"
)

// freeze stops a process and its descendants, and returns them, children first.
func (p *Pair) freeze(pid int) (family []int) {
	_ = syscall.Kill(pid, syscall.SIGSTOP) // it fails for one that has ended
	p.awaitThreads(pid, stopped+ended)     // until then it may get another child
	for _, children := range threadFiles(pid, "children") {
		for child := range strings.FieldsSeq(children) {
			if id, err := strconv.Atoi(child); err == nil {
				family = append(family, p.freeze(id)...)
			}
		}
	}
	return append(family, pid)
}

// awaitThreads waits until each thread of a process is gone, or in one of the states.
func (p *Pair) awaitThreads(pid int, states string) {
	other := regexp.MustCompile(`(?m)^State:\t[^` + states + `]`)
	for deadline := time.Now().Add(patience); slices.ContainsFunc(threadFiles(pid, "status"), other.MatchString); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			p.t.Errorf("process %d has reached none of the states %s within %v", pid, states, patience)
			return
		}
	}
}

// threadFiles returns the text of a file in /proc for each thread of a process.
func threadFiles(pid int, name string) (texts []string) {
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/%s", pid, name))
	for _, file := range files {
		text, _ := os.ReadFile(file) // the thread may be gone
		texts = append(texts, string(text))
	}
	return texts
}

// Promote begins a new epoch on the member.
func (m *Member) Promote() {
	m.pair.t.Helper()
	m.pair.epoch++
	if m.pair.active != nil {
		m.pair.from = m.pair.active.Name
	}
	m.pair.active = m
	m.hook(m.pair.application.Promote)
}

// Demote runs that hook.
func (m *Member) Demote() {
	m.pair.t.Helper()
	m.hook(m.pair.application.Demote)
}

// Follow tells the member of the one that was last promoted.
func (m *Member) Follow() {
	m.pair.t.Helper()
	m.hook(m.pair.application.Follow)
}

// Probe returns the probe's line.
func (m *Member) Probe() string { return m.Run(m.pair.application.Probe.Command...) }

// KeepProbing runs one probe after the other until the function that it returns is called.
func (m *Member) KeepProbing() (stop func()) {
	ctx, cancel := context.WithCancel(m.pair.t.Context())
	model := m.prepare(ctx, m.pair.application.Probe.Command)
	var probes sync.WaitGroup
	probes.Go(func() {
		for ctx.Err() == nil {
			cmd := &exec.Cmd{Path: model.Path, Args: model.Args, Env: model.Env, Dir: model.Dir, SysProcAttr: model.SysProcAttr}
			_ = cmd.Run() // only what it writes to the directory matters
		}
	})
	return func() {
		cancel()
		probes.Wait()
	}
}

// Await returns the first line of the probe that matches.
func (m *Member) Await(pattern string) string {
	m.pair.t.Helper()
	return m.pair.Await(pattern, m.Probe)
}

// Position returns the position that the probe reports at once.
func (m *Member) Position() (position uint64) {
	m.pair.t.Helper()
	line := m.Probe()
	_, rest, _ := strings.Cut(line, "position=")
	if _, err := fmt.Sscan(rest, &position); err != nil {
		m.pair.t.Fatalf("%s reports no position: %s", m.Name, line)
	}
	return position
}

// Reach returns when the member has at least this position.
func (m *Member) Reach(position uint64) {
	m.pair.t.Helper()
	m.pair.Await("true", func() string { return strconv.FormatBool(m.Position() >= position) })
}
