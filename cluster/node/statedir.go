package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/gendac/gendac/cluster/internal/links/localuser"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
)

// ErrNoStateDir means that no data directory was given, and that the environment has no default for it.
var ErrNoStateDir = errors.New("node: no directory for the state: STATE_DIRECTORY, XDG_STATE_HOME and HOME are not set")

// StateDir is the directory in which a member keeps its state unless it is told another one: CLUSTER/MEMBER below the
// first directory of systemd's STATE_DIRECTORY, else gendac/CLUSTER/MEMBER below XDG_STATE_HOME, else below
// ~/.local/state. Two members never have the same one. It makes no directory. It fails with ErrNoStateDir if none of the
// three is set, and with *Error if STATE_DIRECTORY is no absolute path.
//
// If that directory has no state, and one of the two above it has this member's, StateDir returns that one. So a restore into
// /var/lib/gendac is found.
func StateDir(cluster, member string) (string, error) {
	usual, err := usualStateDir(cluster, member)
	if err != nil {
		return "", err
	}
	if _, err := os.Stat(filepath.Join(usual, pathName(clusterGroup))); err == nil {
		return usual, nil // also if it is damaged or foreign: opening it says so
	}
	parent := filepath.Dir(usual)
	for _, dir := range []string{parent, filepath.Dir(parent)} {
		if holdsState(dir, cluster, member) {
			return dir, nil
		}
	}
	return usual, nil
}

// holdsState says whether dir is a data directory of this member.
func holdsState(dir, cluster, member string) bool {
	owner, err := disk.OwnerOf(filepath.Join(dir, pathName(clusterGroup)))
	return err == nil && owner.Cluster == cluster && owner.Member == member
}

// checkNoStateBelow refuses a directory above the one that has the member's state. The member would start on that state, and not on
// what is restored.
func checkNoStateBelow(dir, cluster, member string) error {
	for _, below := range []string{filepath.Join(dir, pathName(cluster), pathName(member)), filepath.Join(dir, pathName(member))} {
		if _, err := os.Stat(filepath.Join(below, pathName(clusterGroup))); err == nil {
			return &Error{"DataDir", dir, "the member keeps its state in " + below + ", and would not find the restore: give that directory"}
		}
	}
	return nil
}

func usualStateDir(cluster, member string) (string, error) {
	below := filepath.Join(pathName(cluster), pathName(member))
	if first, _, _ := strings.Cut(os.Getenv("STATE_DIRECTORY"), ":"); first != "" {
		if !filepath.IsAbs(first) {
			return "", &Error{"STATE_DIRECTORY", first, "is no absolute path"}
		}
		return filepath.Join(first, below), nil
	}
	home, isKnown := localuser.StateHome()
	if !isKnown {
		return "", ErrNoStateDir
	}
	return filepath.Join(home, below), nil
}

// keepState decides where this member keeps its state: in the directory that was given, in the default one, or nowhere.
func (c *Config) keepState() error {
	switch {
	case c.InMemory && c.DataDir != "":
		return &Error{"DataDir", c.DataDir, "is given, and InMemory is true: state in memory has no directory; give one of the two"}
	case c.InMemory || c.DataDir != "":
		return nil
	}
	dir, err := StateDir(c.Cluster, c.Name)
	if err != nil {
		return fmt.Errorf("%w; give DataDir a directory, or set InMemory", err)
	}
	c.DataDir = dir
	return nil
}
