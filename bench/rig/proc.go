package rig

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// proc returns a file of /proc/PID. It is empty if the process is gone, and on a system without /proc.
func proc(pid int, file string) string {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, file))
	return string(text)
}

// status returns the first word of a field of /proc/PID/status.
func status(pid int, field string) (word string) {
	_, rest, _ := strings.Cut("\n"+proc(pid, "status"), "\n"+field+":")
	_, _ = fmt.Sscan(rest, &word)
	return word
}

func processes(wanted func(pid int) bool) (pids []int) {
	entries, _ := os.ReadDir("/proc")
	for _, entry := range entries {
		if pid, err := strconv.Atoi(entry.Name()); err == nil && wanted(pid) {
			pids = append(pids, pid)
		}
	}
	return pids
}

// Alive says whether a process runs. A zombie does not.
func Alive(pid int) bool { return !slices.Contains([]string{"", "Z", "X"}, status(pid, "State")) }

// Children returns the ids of the children of the process.
func (p *Process) Children() []int { return children(p.Process.Pid) }

func children(parent int) []int {
	return processes(func(pid int) bool { return status(pid, "PPid") == strconv.Itoa(parent) })
}

// Descendants returns the ids of the children of a process, of their children, and so on.
func Descendants(parent int) (pids []int) {
	for _, child := range children(parent) {
		pids = slices.Concat(pids, []int{child}, Descendants(child))
	}
	return pids
}

// Peak is the most memory that the process has had in use so far, in MiB.
func (p *Process) Peak(t testing.TB) int {
	t.Helper()
	kib, err := strconv.Atoi(status(p.Process.Pid, "VmHWM"))
	Check(t, err)
	return kib >> 10
}

func standsStill(pid int) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", pid))
	return !slices.ContainsFunc(threads, func(thread string) bool {
		id, _ := strconv.Atoi(filepath.Base(thread))
		return Alive(id) && status(id, "State") != "T"
	})
}

// marked finds processes by a variable, which they keep when they leave their parent, group and session.
func marked(variable string) []int {
	return processes(func(pid int) bool { return strings.Contains(environment(pid), variable) })
}

// environment returns the variables of a process. It waits for one that is in execve, which shows none or only some.
func environment(pid int) string {
	for began := time.Now(); ; time.Sleep(time.Millisecond) {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid))
		if err != nil || hasEnvironmentOf(pid, len(text)) || time.Since(began) > grace {
			return string(text)
		}
	}
}

// hasEnvironmentOf reports whether a process has loaded its program with so many bytes of variables, or has no memory at all.
func hasEnvironmentOf(pid, bytes int) bool {
	const state, vsize, startCode, envStart, envEnd = 3, 23, 26, 50, 51 // the numbers of proc_pid_stat(5)
	stat := proc(pid, "stat")
	fields := strings.Fields(stat[strings.LastIndex(stat, ")")+1:])
	if len(fields) <= envEnd-state {
		return true
	}
	field := func(number int) int64 {
		value, _ := strconv.ParseInt(fields[number-state], 10, 64)
		return value
	}
	isLoaded := field(startCode) != 0 && field(envEnd)-field(envStart) == int64(bytes)
	return isLoaded || field(vsize) == 0
}

// onlyMemberGuards says that no process has anything left to take down. A member's guard would go on calling the other members.
func onlyMemberGuards(pids []int) bool {
	return !slices.ContainsFunc(pids, func(pid int) bool { return !strings.HasPrefix(status(pid, "Name"), "member-") })
}
