package assembly

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
)

// readyTimeout bounds one look at whether a member is ready.
const readyTimeout = 2 * time.Second

// Ready implements node.Node.Ready.
func (n *Member) Ready(ctx context.Context) error {
	if n.stopping.Load() {
		return admin.ErrStopping
	}
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	groups := n.openGroups()
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		if err := n.readyIn(ctx, name, groups[name]); err != nil {
			return err
		}
	}
	return nil
}

func (n *Member) readyIn(ctx context.Context, name string, group *genleader.Group) error {
	if group.View().Phase == genleader.Gathering {
		return fmt.Errorf("%w: group %s has not begun here, or this member has not joined it", errNotReady, name)
	}
	if _, err := group.ReadIndex(ctx); err != nil {
		return fmt.Errorf("%w: group %s: this member does not have all of the state: %w", errNotReady, name, err)
	}
	view := group.View()
	votes := slices.ContainsFunc(view.Voters, func(m genleader.Member) bool { return m == group.Member() })
	candidates := group.Config().Candidates
	if name == ClusterGroup && group.Config().Open {
		candidates = slices.DeleteFunc(n.Specification().Spec.Candidates(), func(name string) bool { return !named(slices.Concat(view.Voters, view.Learners), name) })
	}
	if !votes && slices.Contains(candidates, n.cfg.Name) && len(view.Voters) < min(group.Config().MaxVoters, len(candidates)) {
		return fmt.Errorf("%w: group %s: this member does not vote yet", errNotReady, name)
	}
	if view.Changing {
		return fmt.Errorf("%w: group %s: the voters are being changed, and until that is done, a majority of the former voters is needed too", errNotReady, name)
	}
	return nil
}

var errNotReady = errors.New("node: the member is not ready")
