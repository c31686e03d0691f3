package guard

import (
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
)

// linger is how long the first process waits for the others after the member has ended.
const linger = 30 * time.Second

// Init lets guards outlive a member that runs in a container. Call it first in main. It returns at once, unless this is process 1.
//
// When process 1 ends, the kernel kills all others of its container, guards included. So Init runs the program again as its child,
// passes signals on to it, and reaps orphans. It exits when no process is left, or 30 s after the child. The exit status is the child's,
// or 128 plus the number of the signal that has killed it.
func Init() {
	if os.Getpid() != 1 {
		return
	}
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT, syscall.SIGHUP, syscall.SIGQUIT, syscall.SIGUSR1, syscall.SIGUSR2)
	member, err := startAgain()
	if err != nil {
		fmt.Fprintln(os.Stderr, "guard: process 1 cannot start the member:", err)
		os.Exit(1)
	}
	go func() {
		for s := range signals {
			_ = member.Signal(s) // it fails once the member has ended
		}
	}()
	os.Exit(reap(member.Pid))
}

func startAgain() (*os.Process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	return os.StartProcess(self, os.Args, &os.ProcAttr{
		Files: []*os.File{os.Stdin, os.Stdout, os.Stderr},
		Sys:   &syscall.SysProcAttr{Setsid: true}, // else Ctrl-C would reach the member twice, and end it at once
	})
}

// reap returns the member's exit status when no child is left.
func reap(member int) int {
	for status := -1; ; {
		var how syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &how, 0, nil)
		if err == syscall.ECHILD {
			return status
		}
		if pid != member || status >= 0 {
			continue
		}
		if status = how.ExitStatus(); how.Signaled() {
			status = 128 + int(how.Signal())
		}
		time.AfterFunc(linger, func() { os.Exit(status) })
	}
}
