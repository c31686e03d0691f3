package nodecmd

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/admin"
)

// The admin API listens at a Unix socket unless told otherwise, because the kernel says who connects there. A machine has room for one member
// of a user that is told nothing, as with any fixed address.
const (
	socketName = "admin.sock"
	systemDir  = "/run/gendac" // of root, and what systemd makes of RuntimeDirectory=gendac
)

// ownSocket is where a member listens by default: below systemd's $RUNTIME_DIRECTORY, or else below userDir.
func ownSocket() string {
	dir, _, _ := strings.Cut(os.Getenv("RUNTIME_DIRECTORY"), ":")
	return admin.UnixPrefix + filepath.Join(cmp.Or(dir, userDir(os.Geteuid())), socketName)
}

// userDir is /run/gendac for root, and for others gendac below $XDG_RUNTIME_DIR, or else below ~/.local/run.
func userDir(user int) string {
	if user == 0 {
		return systemDir
	}
	if dir := os.Getenv("XDG_RUNTIME_DIR"); filepath.IsAbs(dir) {
		return filepath.Join(dir, "gendac")
	}
	return filepath.Join(os.Getenv("HOME"), ".local", "run", "gendac")
}

// makeSocketDir makes the directory of the default socket. That of another one has to be there.
func makeSocketDir(addrs []string) error {
	if !slices.Contains(addrs, ownSocket()) {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(strings.TrimPrefix(ownSocket(), admin.UnixPrefix)), 0o755); err != nil {
		return fmt.Errorf("node: no place for the socket of the admin API; give --admin another address: %w", err)
	}
	return nil
}

// NearSocket is where a member is looked for by default: where this user's own would listen, or else, if only that is there, the system's.
func NearSocket() string {
	own, system := filepath.Join(userDir(os.Geteuid()), socketName), filepath.Join(systemDir, socketName)
	if !exists(own) && exists(system) {
		return admin.UnixPrefix + system
	}
	return admin.UnixPrefix + own
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
