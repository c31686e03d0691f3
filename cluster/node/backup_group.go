package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/assembly/usergroups"
	"github.com/gendac/gendac/cluster/internal/storage/archive"
)

// A groupBackup adds the groups that are no dictionaries to an archive. A group that has no image is left out, so that it does not cost the
// cluster its backup.
type groupBackup struct {
	to     *archive.Archive
	groups *usergroups.Set
	listed fitness.Quorums // none for a local backup
	local  bool
	logger *slog.Logger

	whyLeftOut map[string]error
}

// add takes a group from this member's replica, or from the leader's if this member has none that serves.
func (b groupBackup) add(ctx context.Context, name string) {
	group := b.groups.Find(name)
	if group == nil || !serves(group) {
		b.addFromLeader(ctx, name)
		return
	}
	var err error
	if !b.local {
		err = group.CatchUp(ctx)
	}
	view := group.View()
	g := archive.Group{Name: name, Term: view.Term, Voters: len(view.Voters)}
	if err == nil {
		g.Image, g.Index, err = b.groups.Backup(ctx, name, false)
	}
	b.keep(g, err)
}

func serves(g *genleader.Group) bool {
	return g.View().Phase != genleader.Departed && g.Applied() > 0 && cmp.Or(g.Diverged(), g.Stuck()) == nil
}

// incomplete returns nil if the archive has every group.
func (b groupBackup) incomplete() error {
	var lacks []string
	for _, name := range b.to.LeftOut {
		lacks = append(lacks, fmt.Sprintf("it lacks the group %q: %v", name, cmp.Or(b.whyLeftOut[name], errors.New("it is not open"))))
	}
	if len(lacks) == 0 {
		return nil
	}
	return fmt.Errorf("%w: %s; if no program needs a group: gendac group retire GROUP", admin.ErrIncompleteBackup, strings.Join(lacks, "; "))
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
		b.to.LeftOut, b.whyLeftOut[g.Name] = append(b.to.LeftOut, g.Name), err
		return
	}
	b.to.Groups = append(b.to.Groups, g)
}
