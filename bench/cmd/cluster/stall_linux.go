package main

import (
	"errors"
	"fmt"
	"runtime"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// gateSyncs makes each fsync and fdatasync of this process wait while gate is locked. It uses seccomp's user notifications (Linux 5.7), so it
// needs no privileges and no hook in the code under measurement.
func gateSyncs(gate *sync.Mutex) error {
	const equal = unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the system call
		{Code: equal, K: unix.SYS_FSYNC, Jt: 2},
		{Code: equal, K: unix.SYS_FDATASYNC, Jt: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_USER_NOTIF},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	runtime.LockOSThread() // both calls must come from one thread
	defer runtime.UnlockOSThread()
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("-stall: prctl: %w", err)
	}
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_TSYNC | unix.SECCOMP_FILTER_FLAG_TSYNC_ESRCH
	listener, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return fmt.Errorf("-stall: seccomp: %w", errno)
	}
	go passSyncs(listener, gate)
	return nil
}

func passSyncs(listener uintptr, gate *sync.Mutex) {
	ioctl := func(request uintptr, arg unsafe.Pointer) bool {
		for {
			switch _, _, errno := unix.Syscall(unix.SYS_IOCTL, listener, request, uintptr(arg)); {
			case errno == 0:
				return true
			case errors.Is(errno, unix.ENOENT): // a signal has interrupted the sync, which starts again
				return false
			case !errors.Is(errno, unix.EINTR):
				panic(errno)
			}
		}
	}
	for {
		var call struct { // seccomp_notif
			id uint64
			_  [72]byte
		}
		if !ioctl(unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&call)) {
			continue
		}
		answer := struct { // seccomp_notif_resp
			id    uint64
			_     [12]byte
			flags uint32
		}{id: call.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
		gate.Lock()
		ioctl(unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&answer))
		gate.Unlock()
	}
}
