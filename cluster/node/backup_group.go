package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/archive"
	"github.com/gendac/gendac/cluster/internal/fitness"
	"github.com/gendac/gendac/cluster/internal/usergroups"
)

// A groupBackup adds the groups that are no dictionaries to an archive. A group that has no image is left out, so that it does not cost the
// cluster its backup.
type groupBackup struct {
	to     *archive.Archive
	groups *usergroups.Set
	listed fitness.Quorums // none for a local backup
	local  bool
	logger *slog.Logger
}

// add takes a group from this member's replica, or from the leader's if this member has none that serves.
func (b groupBackup) add(ctx context.Context, name string) error {
	group := b.groups.Find(name)
	if group == nil || group.View().Phase == genleader.Departed || group.Diverged() != nil || group.Applied() == 0 {
		b.addFromLeader(ctx, name)
		return nil
	}
	var stale error
	if !b.local {
		stale = group.CatchUp(ctx)
	}
	image, index, err := b.groups.Backup(ctx, name, false)
	if err == nil && stale != nil && !b.groups.IsRetired(name) {
		return fmt.Errorf("group %s: %w", name, stale)
	}
	view := group.View()
	b.keep(archive.Group{Name: name, Index: index, Term: view.Term, Voters: len(view.Voters), Image: image}, errors.Join(stale, err))
	return nil
}

func (b groupBackup) addFromLeader(ctx context.Context, name string) {
	g, err := archive.Group{Name: name}, errors.New("this member does not serve it, and has no leader to ask")
	for _, q := range b.listed {
		if q.Group == name && q.Leader != "" {
			g.Term, g.Voters = q.Term, len(q.Voters)
			g.Image, g.Index, err = b.groups.Backup(ctx, name, true)
		}
	}
	b.keep(g, err)
}

func (b groupBackup) keep(g archive.Group, err error) {
	if err != nil {
		b.logger.Warn("a backup leaves a group out", slog.String("group", g.Name), slog.Any("err", err))
		b.to.LeftOut = append(b.to.LeftOut, g.Name)
		return
	}
	b.to.Groups = append(b.to.Groups, g)
}
