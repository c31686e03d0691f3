package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/archive"
)

// addBehaviour adds a group that is no dictionary to a backup. It leaves out one that has failed, has not begun, or has no Snapshot.
func addBehaviour(ctx context.Context, a *archive.Archive, name string, group *genleader.Group, local bool) error {
	if group == nil || group.Err() != nil || group.Applied() == 0 {
		a.LeftOut = append(a.LeftOut, name)
		return nil
	}
	var stale error
	if !local {
		stale = catchUp(ctx, group)
	}
	image, err := group.Snapshot(ctx)
	if errors.Is(err, genleader.ErrUnsupported) {
		a.LeftOut = append(a.LeftOut, name)
		return nil
	}
	if err := errors.Join(stale, err); err != nil {
		return fmt.Errorf("group %s: %w", name, err)
	}
	view := group.View()
	a.Groups = append(a.Groups, archive.Group{Name: name, Index: group.Applied(), Term: view.Term, Voters: len(view.Voters), Image: image})
	return nil
}

// catchUp returns when this member has applied every broadcast that was acknowledged.
func catchUp(ctx context.Context, group *genleader.Group) error {
	index, err := group.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return group.WaitApplied(ctx, index)
}
