package tree

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// A Part is one command of a guard and its descendants.
type Part uint64

// The parts of a tree, in the order in which they start.
const (
	Setup Part = iota
	Command
	Cleanup
	parts
)

func (p Part) String() string { return [...]string{"setup", "command", "cleanup"}[p] }

const (
	killWithin   = time.Second           // for killed processes to end
	scanAfter    = 20 * time.Millisecond // reading all of /proc is slow, and needless if a group or cgroup had them all
	maxSurvivors = 8                     // that a record names
	maxFailure   = 200                   // bytes of an error in a record
)

// A Tree is the descendants of this process. Its owner has to reap them.
type Tree struct {
	record
	slot   *Slot
	latest Part
	group  int  // of the latest part; zero once the number may have been reused
	keeps  bool // Setup has left processes running
	kept   []id
	rank   Rank       // that it occupies; zero: none
	former []*os.File // ledgers, which stay open: closing any descriptor of a file releases all locks on it
}

// New makes this process a subreaper and records its tree in the slot that it has inherited. Cleanup says that there is more to do at
// the end than killing processes.
func New(cleanup bool) (*Tree, error) {
	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		return nil, fmt.Errorf("become a subreaper: %w", err)
	}
	slot, useCgroup, err := inherit()
	if err != nil {
		return nil, err
	}
	t := &Tree{slot: slot, record: record{Mark: 1<<61 + rand.Uint64N(1<<61), Cleanup: cleanup}}
	if useCgroup {
		t.Cgroup = newCgroup(fmt.Sprintf("gendac-%d-%x", os.Getpid(), t.Mark))
	}
	return t, slot.write(t.record)
}

// Start starts a part in a process group of its own. Its first process dies with the calling thread.
func (t *Tree) Start(part Part, cmd *exec.Cmd) error {
	if err := t.start(part, cmd); err != nil {
		return err
	}
	t.latest, t.group = part, cmd.Process.Pid
	return nil
}

func (t *Tree) start(part Part, cmd *exec.Cmd) error {
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Setpgid, cmd.SysProcAttr.Pdeathsig = true, unix.SIGKILL
	if path := string(t.Cgroup.child(part.String())); path != "" {
		if err := os.Mkdir(path, 0o755); err != nil && !errors.Is(err, os.ErrExist) { // their number or depth is limited
			path = string(t.Cgroup)
		}
		dir, err := os.Open(path)
		if err != nil {
			return err
		}
		defer dir.Close()
		cmd.SysProcAttr.UseCgroupFD, cmd.SysProcAttr.CgroupFD = true, int(dir.Fd())
	}
	// Under a finite hard limit there is no mark.
	_ = unix.Setrlimit(unix.RLIMIT_LOCKS, &unix.Rlimit{Cur: t.Mark + uint64(part), Max: unix.RLIM_INFINITY})
	return cmd.Start()
}

// Keep lets what Setup has left behind run on when other parts are killed.
func (t *Tree) Keep() {
	if t.group, t.keeps = 0, hasChildren(); t.keeps {
		t.kept, _ = scan(isChild) // without it, the mark tells them apart
	}
}

// Runs says whether a part has any process.
func (t *Tree) Runs(part Part) bool {
	if !hasChildren() {
		return false
	}
	found, _ := scan(t.in(part))
	return len(found) > 0
}

// in matches the children of this process that belong to a part.
func (t *Tree) in(part Part) func(process) bool {
	return func(p process) bool {
		if !isChild(p) {
			return false
		}
		if marked := Part(p.mark() - t.Mark); marked < parts {
			return part == marked
		}
		if slices.Contains(t.kept, p.id) {
			return part == Setup
		}
		return part == t.latest
	}
}

// Kill kills a part and waits for its end, for a bounded time. Close reports survivors.
func (t *Tree) Kill(part Part) {
	c := t.Cgroup.child(part.String())
	c.kill()
	if part == t.latest {
		t.killGroup(c)
	}
	switch {
	case t.keeps:
		_, _ = killFound(t.in(part), c.populated)
	case part == t.latest && hasChildren():
		_, _ = killFound(isChild, hasChildren)
	}
}

func (t *Tree) killGroup(c cgroup) {
	for began := time.Now(); t.group > 1 && time.Since(began) < scanAfter; time.Sleep(time.Millisecond) {
		if unix.Kill(-t.group, unix.SIGKILL) != nil && !c.populated() {
			break
		}
	}
	t.group = 0
}

// SetLeaseEnd records when the command's lease ends, or with zero that its active role has ended.
func (t *Tree) SetLeaseEnd(sinceBoot int64) {
	t.LeaseEnd = sinceBoot
	_ = t.slot.write(t.record) // the slot's page exists since New
}

// Close kills all parts. The ledger keeps what is left: processes that have survived, and why the cleanup has failed, if it has.
// Doubt is a failure that a later answer of the probe can settle.
func (t *Tree) Close(left, doubt error) (err error) {
	failure := errors.Join(left, doubt)
	t.Cleanup = failure != nil
	if failure != nil {
		text := failure.Error()
		t.Failure = strings.ToValidUTF8(text[:min(len(text), maxFailure)], "")
	}
	if hasChildren() {
		t.Cgroup.kill()
		t.Survivors, err = killFound(isChild, hasChildren)
	}
	if err == nil {
		t.Cgroup.remove()
		t.record = record{Cleanup: t.Cleanup, Failure: t.Failure, LeaseEnd: t.LeaseEnd, OnlyProof: left == nil}
	}
	return errors.Join(err, t.slot.write(t.record))
}

// killFound kills matching processes and their descendants until none is found, and the kernel does not know of more.
func killFound(match func(process) bool, more func() bool) (survivors []id, err error) {
	began, empty := time.Now(), 0
	for pause := time.Millisecond; ; pause = min(2*pause, scanAfter) {
		late := time.Since(began) > killWithin
		found, err := scan(match)
		for _, p := range found {
			p.kill()
		}
		switch {
		case err != nil:
			return nil, err
		case len(found) == 0 && !more():
			if empty++; empty == 2 { // one scan can miss the child of a process that ends meanwhile
				return nil, nil
			}
			continue
		case late && len(found) > 0:
			return found[:min(len(found), maxSurvivors)], fmt.Errorf("process %d still runs after SIGKILL", found[0].PID)
		case late:
			return nil, errors.New("processes still run after SIGKILL")
		}
		empty = 0
		time.Sleep(pause)
	}
}

func isChild(p process) bool { return p.parent == os.Getpid() }

// hasChildren is exact: a subreaper without children has no descendants.
func hasChildren() bool {
	return !errors.Is(unix.Waitid(unix.P_ALL, 0, new(unix.Siginfo), unix.WEXITED|unix.WNOHANG|unix.WNOWAIT|unix.WALL, nil), unix.ECHILD)
}
