package tree

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// A cgroup is the directory of a cgroup v2. The empty one has no processes.
type cgroup string

// maxPath leaves room for the rest of a record in its slot.
const maxPath = 512

// newCgroup creates a cgroup below that of this process. It returns none unless processes can be started in it and killed (Linux 5.14).
func newCgroup(name string) cgroup {
	own := ownCgroup()
	dir := filepath.Join(own, name)
	if own == "" || len(dir) > maxPath || os.Mkdir(dir, 0o755) != nil {
		return ""
	}
	c := cgroup(dir)
	if _, err := os.Stat(filepath.Join(dir, "cgroup.kill")); err != nil || !c.admits() {
		c.remove()
		return ""
	}
	return c
}

// ownCgroup returns the directory that lists this process; empty if there is none.
func ownCgroup() string {
	text, _ := os.ReadFile("/proc/self/cgroup")
	_, path, found := strings.Cut("\n"+string(text), "\n0::")
	path, _, _ = strings.Cut(path, "\n")
	self, err := os.Readlink("/proc/self")
	if !found || err != nil {
		return ""
	}
	for _, mount := range []string{"/sys/fs/cgroup", "/sys/fs/cgroup/unified"} {
		dir := filepath.Join(mount, path)
		if pids, _ := os.ReadFile(filepath.Join(dir, "cgroup.procs")); slices.Contains(strings.Fields(string(pids)), self) {
			return dir
		}
	}
	return ""
}

// admits tries to start a process in the cgroup, which permissions or a seccomp filter may forbid. Only the exec is meant to fail.
func (c cgroup) admits() bool {
	dir, err := os.Open(string(c))
	if err != nil {
		return false
	}
	defer dir.Close()
	_, err = syscall.ForkExec("/dev/null/none", nil, &syscall.ProcAttr{Sys: &syscall.SysProcAttr{UseCgroupFD: true, CgroupFD: int(dir.Fd())}})
	return errors.Is(err, syscall.ENOTDIR)
}

func (c cgroup) child(name string) cgroup {
	if c == "" {
		return ""
	}
	return cgroup(filepath.Join(string(c), name))
}

// kill sends SIGKILL to all processes in and below the cgroup. Whether that has worked shows in populated.
func (c cgroup) kill() {
	if c != "" {
		_ = os.WriteFile(string(c.child("cgroup.kill")), []byte("1"), 0)
	}
}

func (c cgroup) populated() bool {
	events, err := os.ReadFile(string(c.child("cgroup.events")))
	return !errors.Is(err, os.ErrNotExist) && !strings.Contains(string(events), "populated 0")
}

// remove deletes the cgroup and those below it, as far as they are empty.
func (c cgroup) remove() {
	entries, _ := os.ReadDir(string(c))
	for _, entry := range entries {
		if entry.IsDir() {
			c.child(entry.Name()).remove()
		}
	}
	_ = syscall.Rmdir(string(c))
}
