package postgres

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// claimStaleLocks puts the keeper's number into the lock files that a dead server has left. After a reboot their number may be that of
// another process, which PostgreSQL would take for a running server. It ignores a lock of its own parent, and still refuses to start while
// a backend has the shared memory that the file names.
func (k *keeper) claimStaleLocks() error {
	locks := []string{k.path("data", "postmaster.pid"), k.socket() + ".lock"}
	for dir := range strings.SplitSeq(k.userSettings(k.accepted.Settings)["unix_socket_directories"], ",") {
		if dir = recipe.Expand(strings.Trim(dir, `" `)); filepath.IsAbs(dir) {
			locks = append(locks, filepath.Join(dir, filepath.Base(k.socket())+".lock"))
		}
	}
	var failures []error
	for _, lock := range locks {
		text, err := os.ReadFile(lock)
		first, rest, _ := strings.Cut(string(text), "\n")
		pid, _ := strconv.Atoi(first)
		switch {
		case err != nil: // no file, no lock
		case pid == 0 || !strings.Contains(rest, "\n"):
			failures = append(failures, k.removeTornLock(lock))
		case pid > 0 && isNoServerOf(pid, k.path("data"), rest):
			failures = append(failures, recipe.Write(lock, fmt.Appendf(nil, "%d\n%s", os.Getpid(), rest)))
		}
	}
	return errors.Join(failures...)
}

// removeTornLock removes a lock file that a loss of power has left without its process or its directory. PostgreSQL never starts on an
// empty one. Such a file cannot show a backend that still runs, so the processes are searched instead.
func (s site) removeTornLock(lock string) error {
	if err := recipe.ConfirmEnded("postgres", s.path("data")); err != nil {
		return fmt.Errorf("%s is incomplete: %w", lock, err)
	}
	logf("removing %s, which is incomplete", lock)
	return os.Remove(lock)
}

// isNoServerOf says whether a lock is of a data directory, and its process lives and works elsewhere. The lock is given from its second line.
func isNoServerOf(pid int, data, lock string) bool {
	named, _, _ := strings.Cut(lock, "\n")
	own, err1 := os.Stat(data)
	locked, err2 := os.Stat(named)
	cwd, err3 := os.Stat(fmt.Sprintf("/proc/%d/cwd", pid))
	return errors.Join(err1, err2, err3) == nil && os.SameFile(own, locked) && !os.SameFile(own, cwd)
}
