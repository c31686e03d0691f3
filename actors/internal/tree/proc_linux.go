package tree

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// An id names a process even after its PID has been reused.
type id struct {
	PID   int
	Start string // in clock ticks since boot
}

type process struct {
	id
	parent int
	zombie bool
}

// stat reads a process from /proc; false if it is gone.
func stat(pid int) (process, bool) {
	const state, parent, threads, start = 0, 1, 17, 19 // counted after the name, which may contain anything
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	fields := strings.Fields(string(text[bytes.LastIndexByte(text, ')')+1:]))
	if err != nil || len(fields) <= start {
		return process{}, false
	}
	ppid, err := strconv.Atoi(fields[parent])
	return process{id{pid, fields[start]}, ppid, fields[state] == "Z" && fields[threads] == "1"}, err == nil
}

// mark returns the soft RLIMIT_LOCKS of the process; zero if it has none.
func (p id) mark() (mark uint64) {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/limits", p.PID))
	_, limits, _ := strings.Cut(string(text), "Max file locks")
	_, _ = fmt.Sscan(limits, &mark)
	return mark
}

// kill sends SIGKILL. The caller finds out by another scan whether that has worked.
func (p id) kill() {
	handle, err := os.FindProcess(p.PID) // a pidfd, so the check below stays true
	if err != nil {
		return
	}
	if now, there := stat(p.PID); there && now.id == p {
		_ = handle.Kill()
	}
	_ = handle.Release()
}

// scan returns the running processes that match, and their descendants.
func scan(match func(process) bool) ([]id, error) {
	entries, err := os.ReadDir("/proc")
	var found []id
	children := map[int][]id{}
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		switch p, there := stat(pid); {
		case !there || p.zombie:
		case match(p):
			found = append(found, p.id)
		default:
			children[p.parent] = append(children[p.parent], p.id)
		}
	}
	for i := 0; i < len(found); i++ {
		found = append(found, children[found[i].PID]...)
	}
	return found, err
}
