package rig

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig/netnstest"
)

// endWithParent covers a test binary that is interrupted or times out, and so runs no cleanup.
func endWithParent(attr *syscall.SysProcAttr) { attr.Pdeathsig = syscall.SIGKILL }

// Network gives each member a network namespace until the test ends. It needs root.
func Network(t testing.TB, members ...string) *netnstest.Network {
	t.Helper()
	n, err := netnstest.New(members...)
	if errors.Is(err, netnstest.ErrNotPermitted) {
		Need(t, "root", err)
	}
	Check(t, err)
	t.Cleanup(func() { _ = n.Close() })
	return n
}

// ControlGroup makes one below that of the test, and returns a descriptor for CgroupFD. It needs root.
func ControlGroup(t testing.TB) int {
	t.Helper()
	own, err := exec.Command("sh", "-ec", `at=$(findmnt -nf -t cgroup2 -o TARGET); printf %s "$at$(sed -n 's/^0:://p' /proc/self/cgroup)"`).Output()
	Need(t, "cgroup v2", err)
	dir, err := os.MkdirTemp(string(own), "gendac-test")
	Need(t, "a control group of its own", err)
	Check(t, os.Chmod(dir, 0o755))
	group := Must(os.Open(dir))
	t.Cleanup(func() {
		group.Close()
		var groups []string
		_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.IsDir() {
				groups = append(groups, path)
			}
			return nil
		})
		for _, path := range slices.Backward(groups) {
			Patience{Within: hang, Every: 100 * time.Millisecond}.Succeeds(t, "the control group is removed", func() error { return os.Remove(path) })
		}
	})
	return int(group.Fd())
}
