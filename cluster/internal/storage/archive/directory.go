package archive

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/gendac/gendac/cluster/internal/storage/disk"
	"github.com/gendac/gendac/gdict/plumbing/dicthost"
)

// GroupDirs lists the names of the folders in a data directory that hold a group, damaged or not.
func GroupDirs(dir string) (names []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		_, lockErr := os.Stat(path + ".lock")
		if _, err := disk.OwnerOf(path); e.IsDir() && (lockErr == nil || err == nil || errors.Is(err, disk.ErrCorrupt)) {
			names = append(names, e.Name())
		}
	}
	return names, err
}

func readDirectory(ctx context.Context, dir string, progress Progress) (*Archive, error) {
	owner, err := disk.OwnerOf(filepath.Join(dir, ClusterDict))
	if err != nil {
		return nil, fmt.Errorf("%s is not usable as a member's data directory: %w", dir, err)
	}
	others, err := GroupDirs(dir)
	if err != nil {
		return nil, err
	}
	names := []string{ClusterDict}
	for _, name := range others {
		if !strings.HasPrefix(name, "gendac.") {
			names = append(names, name)
		}
	}
	a := &Archive{Cluster: owner.Cluster, Member: owner.Member}
	for i, name := range names {
		progress("reading", int64(i), int64(len(names)))
		if err := errors.Join(a.addGroup(filepath.Join(dir, name)), context.Cause(ctx)); err != nil {
			return nil, err
		}
	}
	return a, nil
}

func (a *Archive) addGroup(dir string) error {
	owner, err := disk.OwnerOf(dir)
	if err != nil {
		return err
	}
	stored, err := disk.Read(dir)
	if err != nil {
		return err
	}
	view, err := dicthost.Recover(stored)
	if err != nil && len(a.Dicts) > 0 { // its checksums are right, so it holds something else than a dictionary
		return a.addBehaviour(owner.Group, stored)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", dir, err)
	}
	meta := stored.Snapshot.GetMetadata()
	d := Dict{Name: owner.Group, View: view, Rev: view.Rev(), Term: max(meta.GetTerm(), stored.State.GetTerm()), Voters: len(meta.GetConfState().GetVoters())}
	for _, err := range d.Entries() {
		if err != nil {
			return fmt.Errorf("%s: %w", dir, err)
		}
		d.Keys++
	}
	a.Dicts = append(a.Dicts, d)
	files, err := os.ReadDir(dir)
	for _, file := range files {
		if info, err := file.Info(); err == nil && info.ModTime().After(a.Taken) {
			a.Taken = info.ModTime().UTC()
		}
	}
	return err
}
