package recipe

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// A seal is a file among a server's data that contains its own time of creation. A copy of the file is created later, so a seal tells the
// data that a server last ran on from a backup of it, however recent. A rename and a change of owner keep the seal intact. So does the
// rollback of a whole disk: only the cluster's positions and the other copies can show that.
const sealFile = "gendac.seal"

// Replaced is why data with a broken seal may not be promoted.
const Replaced = "its data was replaced by a copy, which may lack acknowledged writes"

// Seal marks the data in a directory as the original. Each call makes a new seal, so restoring an earlier copy changes the file.
func Seal(dir string) error {
	return replace(filepath.Join(dir, sealFile), func(f *os.File) error {
		identity, err := identityOf(f)
		if err == nil {
			_, err = f.WriteString(identity)
		}
		return err
	})
}

// IsCopy says whether the data in a directory has a broken seal. Data without a seal is a copy if it is known to have had one.
func IsCopy(dir string, wasSealed bool) (bool, error) {
	f, err := os.Open(filepath.Join(dir, sealFile))
	if errors.Is(err, fs.ErrNotExist) {
		return wasSealed, nil
	} else if err != nil {
		return false, err
	}
	defer f.Close()
	text, err1 := io.ReadAll(io.LimitReader(f, 1<<10))
	identity, err2 := identityOf(f)
	return identity != string(text), errors.Join(err1, err2)
}

// identityOf falls back on the inode where the file system keeps no time of creation.
func identityOf(f *os.File) (string, error) {
	var stat unix.Statx_t
	if err := unix.Statx(int(f.Fd()), "", unix.AT_EMPTY_PATH, unix.STATX_INO|unix.STATX_BTIME, &stat); err != nil {
		return "", fmt.Errorf("%s: %w", f.Name(), err)
	}
	if stat.Mask&unix.STATX_BTIME == 0 {
		return fmt.Sprintf("inode %d\n", stat.Ino), nil
	}
	return fmt.Sprintf("created %d.%09d\n", stat.Btime.Sec, stat.Btime.Nsec), nil
}

// IsMountPoint says whether a directory is the root of a mount, which cannot be renamed.
func IsMountPoint(dir string) bool {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, dir, 0, 0, &stat)
	return err == nil && stat.Attributes&unix.STATX_ATTR_MOUNT_ROOT != 0
}

// WhyUnwritable says why the file system of a directory takes no more data; empty if it does, or if that is not known.
func WhyUnwritable(dir string) string {
	const leastFree = 64 << 10
	var stat unix.Statfs_t
	switch err := unix.Statfs(dir, &stat); {
	case err != nil:
	case stat.Flags&unix.ST_RDONLY != 0:
		return "the disk of " + dir + " is read-only"
	case stat.Blocks > 0 && stat.Bavail*uint64(stat.Bsize) < leastFree:
		return "the disk of " + dir + " is full"
	}
	return ""
}

// ConfirmEnded fails if a program still works in a directory. A server whose files were removed cannot be reached through its socket, and
// goes on serving its clients.
func ConfirmEnded(program, dir string) error {
	if parent, err := filepath.EvalSymlinks(filepath.Dir(dir)); err == nil {
		dir = filepath.Join(parent, filepath.Base(dir))
	}
	if target, err := filepath.EvalSymlinks(dir); err == nil {
		dir = target
	}
	processes, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
	for _, process := range processes {
		cwd, _ := os.Readlink(process + "/cwd") // it fails for other users' processes, and for those that have ended
		if strings.TrimSuffix(cwd, " (deleted)") != dir {
			continue
		}
		if name, _ := os.ReadFile(process + "/comm"); strings.TrimSpace(string(name)) == program {
			return fmt.Errorf("process %s serves %s, and its socket is gone", filepath.Base(process), dir)
		}
	}
	return nil
}
