package node

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/gendac/gendac/cluster/internal/storage/archive"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
	"github.com/gendac/gendac/gdict"
)

// Backup writes a file for Restore: the cluster's records, every dictionary that is open on this member, and the other groups, each at one revision. Keys that have
// an owner are left out. The file holds the specification's secrets. Writes go on meanwhile, and no dictionary is copied in memory.
//
// The backup has every write that was acknowledged before the call, which needs a majority. With local it has what this member knows, which may be old.
//
// A group that gives no state is left out. The file is then written all the same, and the error is admin.ErrIncompleteBackup.
func (n *Node) Backup(ctx context.Context, w io.Writer, local bool) error {
	if err := n.core.RequireReplica("a backup"); err != nil {
		return err
	}
	a := &archive.Archive{Cluster: n.cfg.Spec.Cluster, Member: n.cfg.Name}
	var dicts []*gdict.Dict
	open := map[string]bool{}
	groups := groupBackup{to: a, groups: n.core.Groups, local: local, logger: n.cfg.Logger, whyLeftOut: map[string]error{}}
	if !local {
		groups.listed = n.core.Groups.Survey(ctx)
	}
	for _, described := range n.core.RaftGroups(ctx) {
		name := described.Name
		open[pathName(name)] = true
		group, _ := n.core.OpenedGroup(name)
		dict, joined, err := n.core.OpenedDict(name)
		if name == clusterGroup {
			dict, joined = n.Dict(), n.Joined
		} else if err != nil {
			groups.add(ctx, name)
			continue
		}
		if err = joined(); err == nil && !local {
			bounded, cancel := context.WithTimeout(ctx, gdict.DefaultTimeout)
			_, err = dict.Read(bounded, gdict.Linearizable)
			cancel()
		}
		if err != nil && name == clusterGroup {
			return fmt.Errorf("dictionary %s: %w", name, err)
		}
		if err != nil {
			groups.keep(archive.Group{Name: name}, err)
			continue
		}
		view := group.View()
		a.Dicts, dicts = append(a.Dicts, archive.Dict{Name: name, Term: view.Term, Voters: len(view.Voters)}), append(dicts, dict)
	}
	for _, q := range groups.listed {
		if !open[pathName(q.Group)] {
			open[pathName(q.Group)] = true
			groups.addFromLeader(ctx, q.Group)
		}
	}
	a.Taken = n.cfg.now().UTC()
	for i, dict := range dicts { // after all waiting, so that the views are of one moment
		a.Dicts[i].View = dict.View()
	}
	for _, claim := range n.core.Groups.Listed() {
		if local && claim.Kept && !open[pathName(claim.Group)] {
			open[pathName(claim.Group)], a.LeftOut = true, append(a.LeftOut, claim.Group)
		}
	}
	closed, err := n.closedGroups(open)
	if err != nil {
		return err
	}
	a.LeftOut = slices.DeleteFunc(slices.Concat(a.LeftOut, closed), n.core.Groups.IsRetired)
	return cmp.Or(a.Write(ctx, w), groups.incomplete())
}

// closedGroups names the groups in the data directory whose folders are not among the open ones.
func (n *Node) closedGroups(open map[string]bool) (names []string, err error) {
	if n.cfg.DataDir == "" {
		return nil, nil
	}
	folders, err := archive.GroupDirs(n.cfg.DataDir)
	for _, folder := range folders {
		if owner, err := disk.OwnerOf(filepath.Join(n.cfg.DataDir, folder)); err == nil && !open[folder] {
			names = append(names, owner.Group)
		}
	}
	return names, err
}
