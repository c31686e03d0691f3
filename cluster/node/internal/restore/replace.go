package restore

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/gendac/gendac/cluster/internal/storage/archive"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
)

// Both folders are inside the data directory, which may be a mount point. No user's group has such a name.
const (
	stageName      = "gendac.restoring"
	replacedPrefix = "gendac.replaced-"
)

// replace has write fill a staging folder, and then swaps that with the member's state. It returns the folder that has the former state.
func (j Job) replace(write func(stage string) error) (replaced string, err error) {
	own := filepath.Join(j.Dir, archive.ClusterDict)
	if o, err := disk.OwnerOf(own); err == nil && (o.Cluster != j.From.Cluster || o.Member != j.Member) {
		return "", fmt.Errorf("%w: %s belongs to member %q of cluster %q, not to %q of %q", disk.ErrForeign, j.Dir, o.Member, o.Cluster, j.Member, j.From.Cluster)
	}
	if err := makeDir(j.Dir); err != nil {
		return "", err
	}
	lock, err := disk.Lock(own)
	if err != nil {
		return "", err
	}
	defer lock.Close()
	stage := filepath.Join(j.Dir, stageName)
	if err := errors.Join(inheritOwner(own+".lock"), os.RemoveAll(stage)); err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(stage) }() // else the next restore removes it
	if err := write(stage); err != nil {
		return "", err
	}
	if err := filepath.WalkDir(stage, func(path string, _ fs.DirEntry, err error) error { return errors.Join(err, inheritOwner(path)) }); err != nil {
		return "", err
	}
	return j.swap(stage)
}

// swap moves the staged groups in and all former ones out. The cluster's own group is last, so a restored cluster has all its groups.
func (j Job) swap(stage string) (replaced string, err error) {
	names, err := archive.GroupDirs(j.Dir)
	if err != nil {
		return "", err
	}
	staged, err := archive.GroupDirs(stage)
	if err != nil {
		return "", err
	}
	names = append(names, staged...)
	slices.Sort(names)
	names = slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == archive.ClusterDict })
	if replaced, err = os.MkdirTemp(j.Dir, replacedPrefix+j.Now.UTC().Format("20060102-150405-")); err != nil {
		return "", err
	}
	var moves []move
	for _, name := range append(names, j.SpecFile, archive.ClusterDict) {
		at := filepath.Join(j.Dir, name)
		moves = append(moves, move{at, filepath.Join(replaced, name)}, move{filepath.Join(stage, name), at})
	}
	if err = inheritOwner(replaced); err == nil {
		err = errors.Join(moveAll(moves), syncDir(replaced), syncDir(j.Dir))
	}
	if os.Remove(replaced) == nil { // it was empty
		replaced = ""
	}
	return replaced, err
}

type move struct{ from, to string }

// moveAll renames what exists. If one rename fails, it undoes the others.
func moveAll(moves []move) error {
	var done []move
	for _, m := range moves {
		err := os.Rename(m.from, m.to)
		if err == nil {
			done = append(done, m)
		} else if !errors.Is(err, fs.ErrNotExist) {
			for _, m := range slices.Backward(done) {
				err = errors.Join(err, os.Rename(m.to, m.from))
			}
			return err
		}
	}
	return nil
}

// makeDir is a durable os.MkdirAll with inheritOwner. The path is absolute.
func makeDir(dir string) error {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := makeDir(filepath.Dir(dir)); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	return errors.Join(inheritOwner(dir), syncDir(filepath.Dir(dir)))
}

func syncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
