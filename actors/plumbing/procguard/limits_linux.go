package procguard

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// A resourceLimit is one of the Limits as the kernel takes it.
type resourceLimit struct {
	name     string
	resource int
	value    syscall.Rlimit
}

func resourceLimits(l Limits) (limits []resourceLimit) {
	add := func(name string, resource int, want *uint64) {
		if want != nil {
			limits = append(limits, resourceLimit{name, resource, syscall.Rlimit{Cur: *want, Max: *want}})
		}
	}
	add("core", unix.RLIMIT_CORE, l.Core)
	add("nproc", unix.RLIMIT_NPROC, l.NProc)
	add("nofile", unix.RLIMIT_NOFILE, l.NoFile)
	add("memory", unix.RLIMIT_AS, l.Memory)
	return limits
}

// raiseLimits sets the limits that are above this process's own. That may need the privileges that a change of user gives up.
func raiseLimits(limits []resourceLimit) error {
	for _, l := range limits {
		var has syscall.Rlimit
		if err := syscall.Getrlimit(l.resource, &has); err != nil {
			return fmt.Errorf("limit %s: %w", l.name, err)
		}
		if l.value.Cur <= has.Cur {
			continue
		}
		if err := syscall.Setrlimit(l.resource, &l.value); err != nil {
			return fmt.Errorf("limit %s of %d: %w: the member itself may have %d", l.name, l.value.Max, err, has.Max)
		}
	}
	return nil
}

// execLimited is syscall.Exec with limits for the command. It returns only if it has failed.
//
// The Go runtime aborts if it is refused memory or a thread, and it has usually reserved more address space than the command may have. So all
// allocations come first, and no other goroutine runs once a limit is lowered.
func execLimited(path string, args, env []string, limits []resourceLimit) error {
	if len(limits) == 0 {
		return syscall.Exec(path, args, env)
	}
	file, err := syscall.BytePtrFromString(path)
	if err != nil {
		return err
	}
	argv, err := syscall.SlicePtrFromStrings(args)
	if err != nil {
		return err
	}
	envp, err := syscall.SlicePtrFromStrings(env)
	if err != nil {
		return err
	}
	// Go raises its own limit of open files at its start. Only Exec knows the inherited one, and restores it even when it fails.
	_ = syscall.Exec("", nil, nil)
	debug.SetGCPercent(-1)
	runtime.GOMAXPROCS(1)
	return limitAndExec(file, &argv[0], &envp[0], limits)
}

// limitAndExec neither grows its stack nor can be preempted.
//
//go:nosplit
//go:norace
//go:noinline
func limitAndExec(file *byte, argv, envp **byte, limits []resourceLimit) syscall.Errno {
	for i := range limits {
		l := &limits[i]
		if _, _, errno := syscall.RawSyscall6(unix.SYS_PRLIMIT64, 0, uintptr(l.resource), uintptr(unsafe.Pointer(&l.value)), 0, 0, 0); errno != 0 {
			return errno
		}
	}
	_, _, errno := syscall.RawSyscall(unix.SYS_EXECVE, uintptr(unsafe.Pointer(file)), uintptr(unsafe.Pointer(argv)), uintptr(unsafe.Pointer(envp)))
	return errno
}
