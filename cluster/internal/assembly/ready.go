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
	"github.com/gendac/gendac/cluster/spec"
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
	return n.readyWithoutReplica()
}

func (n *Member) readyIn(ctx context.Context, name string, group *genleader.Group) error {
	if group.View().Phase == genleader.Gathering {
		if waiting := n.applied.waiting.Load(); waiting != nil {
			return fmt.Errorf("%w: group %s has not begun here: this process %s", errNotReady, name, waiting.Text)
		}
		return fmt.Errorf("%w: group %s has not begun here, or this member has not joined it", errNotReady, name)
	}
	if _, err := group.ReadIndex(ctx); err != nil {
		return fmt.Errorf("%w: group %s: this member does not have all of the state: %w", errNotReady, name, err)
	}
	view := group.View()
	votes := slices.ContainsFunc(view.Voters, func(m genleader.Member) bool { return m == group.Member() })
	n.groupsMu.Lock()
	follows := name == ClusterGroup || n.roster.following[name].candidates
	n.groupsMu.Unlock()
	cfg := group.Config()
	awaited := slices.Contains(cfg.Candidates, n.cfg.Name) && len(view.Voters) < min(cfg.MaxVoters, len(cfg.Candidates))
	if s := n.Specification().Spec; follows && len(s.VotingTypes()) > 0 {
		awaited = awaitsSeat(s, view, n.cfg.Name, n.applied.memberFor() < n.timing().Probation())
	}
	if !votes && awaited {
		return fmt.Errorf("%w: group %s: this member does not vote yet", errNotReady, name)
	}
	if view.Changing {
		return fmt.Errorf("%w: group %s: the voters are being changed, and until that is done, a majority of the former voters is needed too", errNotReady, name)
	}
	return nil
}

// awaitsSeat reports whether a learner is about to vote, where admitted members do. A newcomer may be: a platform stops an old process as soon
// as a new one is ready, and the old one has to pass its vote on then.
func awaitsSeat(s *spec.Spec, view genleader.View, learner string, newcomer bool) bool {
	const quorate = 3
	present := slices.Concat(view.Voters, view.Learners)
	candidates := slices.DeleteFunc(s.Candidates(), func(name string) bool { return !named(present, name) })
	vacant := len(view.Voters) < s.Electorate.Seats(len(candidates))
	couldBeHeir := newcomer && len(view.Voters) < max(s.Electorate.MaxVoters, quorate)
	return slices.Contains(candidates, learner) && (vacant || couldBeHeir)
}

var errNotReady = errors.New("node: the member is not ready")
