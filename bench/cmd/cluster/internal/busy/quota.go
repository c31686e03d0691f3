package busy

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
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
	return dir, errors.Join(writeNumber(dir, file, int(cores*period)), writeNumber(dir, "cgroup.procs", pid))
}

// limitMemory makes a control group with a memory limit, which a child joins by itself before it reads that limit. The caller removes the
// group's directory after the process has ended.
func limitMemory(bytes int) (dir string, err error) {
	if bytes == 0 {
		return "", nil
	}
	root, limit, swap := "/sys/fs/cgroup", "memory.max", "memory.swap.max"
	if _, own, isFirstVersion := strings.Cut(textOf("/proc/self/cgroup"), ":memory:"); isFirstVersion {
		own, _, _ = strings.Cut(own, "\n")
		root, limit, swap = filepath.Join(root, "memory", own), "memory.limit_in_bytes", "memory.swappiness"
	}
	if dir, err = os.MkdirTemp(root, "gendac-busy-"); err != nil {
		return "", fmt.Errorf("a memory limit needs root on Linux: %w", err)
	}
	_ = writeNumber(dir, swap, 0) // a kernel without swap has no such file
	if err := writeNumber(dir, limit, bytes); err != nil {
		return "", errors.Join(err, os.Remove(dir))
	}
	return dir, nil
}

func writeNumber(dir, name string, n int) error {
	return os.WriteFile(filepath.Join(dir, name), fmt.Append(nil, n), 0o600)
}
