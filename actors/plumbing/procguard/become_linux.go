package procguard

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// The guard's own arguments before "--": settings for the command, the directory of its configuration, and what the guard does beside running
// it; or, of the process that takes the settings on and becomes the command, the guard's process id and the settings.
const (
	ArgAs     = "--as"
	ArgConfig = "--config"
	ArgAround = "--around"
	argBecome = "--become"
	ArgEarly  = "--early" // first, if the program is to become a guard before main
	becomeFD  = 3         // where it says why it could not
)

// become takes the settings on and turns into the command, in the process of the command. What it returns is the exit
// status if it cannot; why is then written to becomeFD.
func become(args []string) int {
	runtime.LockOSThread() // what ends us with our parent is bound to the thread that calls exec
	answer := os.NewFile(becomeFD, "answer")
	unix.CloseOnExec(becomeFD)
	fmt.Fprint(answer, tryBecome(args))
	return 2
}

// tryBecome returns only if it has failed.
func tryBecome(args []string) error {
	if len(args) < 4 || args[2] != "--" {
		return fmt.Errorf("the guard gave %q", args)
	}
	parent, err := strconv.Atoi(args[0])
	if err != nil {
		return err
	}
	var s Settings
	if err := json.Unmarshal([]byte(args[1]), &s); err != nil {
		return err
	}
	command := args[3:]
	path, err := exec.LookPath(command[0])
	if err != nil {
		return err
	}
	if s.Umask != nil {
		unix.Umask(*s.Umask)
	}
	limits := resourceLimits(s.Limits)
	if err := raiseLimits(limits); err != nil {
		return err
	}
	if err := s.User.takeOn(); err != nil {
		return err
	}
	// A change of user undoes what ends us with our parent.
	if err := unix.Prctl(unix.PR_SET_PDEATHSIG, uintptr(unix.SIGKILL), 0, 0, 0); err != nil {
		return fmt.Errorf("prctl: %w", err)
	}
	if os.Getppid() != parent {
		return fmt.Errorf("the guard %d has ended", parent)
	}
	return fmt.Errorf("exec %s: %w", path, execLimited(path, command, os.Environ(), limits))
}

// takeOn gives this process the user's identity. A process that has it already needs no privilege.
func (who *Identity) takeOn() error {
	if who == nil || os.Getuid() == who.UID && os.Getgid() == who.GID && os.Geteuid() == who.UID {
		return nil
	}
	for _, step := range []func() error{
		func() error { return syscall.Setgroups(who.Groups) },
		func() error { return syscall.Setgid(who.GID) },
		func() error { return syscall.Setuid(who.UID) },
	} {
		if err := step(); err != nil {
			return fmt.Errorf("become user %d: %w: only a member that runs as root can", who.UID, err)
		}
	}
	return nil
}
