package recipe

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// Data with writes that the primary lacks is kept beside its directory before the primary's data replaces it. Only an operator removes such a
// copy, and until then every probe reports it.
const divergedMark = ".diverged-"

// Diverged returns the name of a copy that Keep has made of a directory; "" if there is none.
func Diverged(dir string) string {
	entries, _ := os.ReadDir(filepath.Dir(dir)) // no directory, no copy
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), filepath.Base(dir)+divergedMark) {
			return strings.Join(strings.Fields(entry.Name()), "?") // a probe's values have no spaces
		}
	}
	return ""
}

// IsKept reports whether a directory has the copy with a label.
func IsKept(dir, label string) bool { return Exists(dir + divergedMark + label) }

// Keep has fill make the copy of a directory that has a label, unless that exists. The copy gets its name when it is whole.
func Keep(dir, label string, fill func(target string) error) error {
	if IsKept(dir, label) {
		return nil
	}
	unfinished := dir + ".keeping"
	if err := os.RemoveAll(unfinished); err != nil {
		return err
	}
	if err := fill(unfinished); err != nil {
		return errors.Join(err, os.RemoveAll(unfinished))
	}
	return Rename(unfinished, dir+divergedMark+label)
}

// HasRoomForCopy reports whether a copy beside a directory would leave as much free as it takes.
func HasRoomForCopy(ctx context.Context, dir string) (bool, error) {
	var size uint64
	err := walk(ctx, dir, "", func(_ string, info fs.FileInfo) error {
		size += uint64(info.Size())
		return nil
	})
	var stat unix.Statfs_t
	if err := errors.Join(err, unix.Statfs(filepath.Dir(dir), &stat)); err != nil {
		return false, err
	}
	return stat.Bavail*uint64(stat.Bsize) >= 2*size, nil
}

// CopyTree makes the directory to, and has place put each file of from into it. It follows symbolic links, so that the copy shares nothing
// with a running server. It returns when the disk has the copy.
func CopyTree(ctx context.Context, from, to string, place func(from, to string) error) error {
	err := walk(ctx, from, "", func(name string, info fs.FileInfo) error {
		switch {
		case info.IsDir():
			return os.Mkdir(filepath.Join(to, name), 0o700)
		case !info.Mode().IsRegular() || name == sealFile:
			return nil
		}
		return place(filepath.Join(from, name), filepath.Join(to, name))
	})
	if err != nil {
		return err
	}
	dir, err := os.Open(to)
	if err != nil {
		return err
	}
	defer dir.Close()
	return unix.Syncfs(int(dir.Fd()))
}

// CopyFile shares the blocks of a file where the file system can do that.
func CopyFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Close())
}

// walk visits a file below root and all that is in it, by their names from root.
func walk(ctx context.Context, root, name string, visit func(name string, info fs.FileInfo) error) error {
	info, err := os.Stat(filepath.Join(root, name))
	if errors.Is(err, fs.ErrNotExist) { // a link to nothing
		return nil
	} else if err != nil {
		return err
	}
	if err := errors.Join(ctx.Err(), visit(name, info)); err != nil || !info.IsDir() {
		return err
	}
	entries, err := os.ReadDir(filepath.Join(root, name))
	for _, entry := range entries {
		if entry.Name() == "lost+found" { // only root may read it
			continue
		}
		if err := walk(ctx, root, filepath.Join(name, entry.Name()), visit); err != nil {
			return err
		}
	}
	return err
}
