package busy

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// limitCPU puts a process into a new control group with a quota. The caller removes the group's directory after the process has ended.
func limitCPU(pid int, cores float64) (dir string, err error) {
	if cores == 0 {
		return "", nil
	}
	const period = 100_000 // microseconds, the kernel's default
	root, file := "/sys/fs/cgroup", "cpu.max"
	if _, err := os.Stat("/sys/fs/cgroup/cpu/cpu.cfs_quota_us"); err == nil { // the first version of control groups
		root, file = "/sys/fs/cgroup/cpu", "cpu.cfs_quota_us"
	}
	dir = filepath.Join(root, fmt.Sprint("gendac-busy-", pid))
	if err := os.Mkdir(dir, 0o755); err != nil {
		return "", fmt.Errorf("-quota needs root on Linux: %w", err)
	}
	write := func(name string, n int) error {
		return os.WriteFile(filepath.Join(dir, name), fmt.Append(nil, n), 0o600)
	}
	return dir, errors.Join(write(file, int(cores*period)), write("cgroup.procs", pid))
}
