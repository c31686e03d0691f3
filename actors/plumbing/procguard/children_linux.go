package procguard

import (
	"errors"
	"os/exec"
	"sync"

	"golang.org/x/sys/unix"

	"github.com/gendac/gendac/actors/internal/tree"
)

// children are the processes that a guard has started, and those that it has adopted. It reaps them all.
type children struct {
	tree    *tree.Tree
	mu      sync.Mutex
	waiting map[int]chan<- int // for the exit status, by process id
	reaping bool
}

// start starts a process in a group of its own, which dies with the guard. Its exit status comes once.
func (c *children) start(part tree.Part, cmd *exec.Cmd) (exit <-chan int, err error) {
	return c.track(cmd, func() error { return c.tree.Start(part, cmd) })
}

// track has start start a process, and tells its exit status.
func (c *children) track(cmd *exec.Cmd, start func() error) (exit <-chan int, err error) {
	c.mu.Lock() // until its end can be told
	defer c.mu.Unlock()
	if err := start(); err != nil {
		return nil, err
	}
	told := make(chan int, 1)
	if c.waiting == nil {
		c.waiting = map[int]chan<- int{}
	}
	c.waiting[cmd.Process.Pid] = told
	if !c.reaping {
		c.reaping = true
		go c.reap()
	}
	return told, nil
}

// reap collects every child for as long as there are any.
func (c *children) reap() {
	for {
		var status unix.WaitStatus
		pid, err := unix.Wait4(-1, &status, 0, nil)
		switch {
		case errors.Is(err, unix.EINTR):
		case err != nil:
			if c.rest() { // there are none left
				return
			}
		case status.Signaled():
			c.tell(pid, 128+int(status.Signal()))
		case status.Exited():
			c.tell(pid, status.ExitStatus())
		}
	}
}

// rest ends the reaping unless a process has just been started.
func (c *children) rest() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reaping = len(c.waiting) > 0
	return !c.reaping
}

func (c *children) tell(pid, status int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if told := c.waiting[pid]; told != nil {
		delete(c.waiting, pid)
		told <- status
	}
}

// whoever passes output on to the member if that takes it at once.
type whoever struct{}

func (whoever) Write(text []byte) (int, error) {
	_ = unix.SetNonblock(unix.Stdout, true)
	_, _ = unix.Write(unix.Stdout, text)
	_ = unix.SetNonblock(unix.Stdout, false)
	return len(text), nil
}
