package assembly

import (
	"context"
	"errors"

	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/assembly/usergroups"
)

// A typedLeader is a replicated.Kind.
type typedLeader interface {
	Name() string
	usergroups.Typed
}

// checkLeaders bars each declared group whose types have changed, and returns the first obstacle.
func (p *preflight) checkLeaders(ctx context.Context) (first *fitness.Obstacle) {
	for _, leader := range p.leaders {
		err := usergroups.CheckTypes(ctx, p.dict, leader.Name(), leader, !p.cfg.isThin())
		if errors.Is(err, usergroups.ErrNoRecord) {
			err = errNotCurrent
		}
		if errors.Is(err, shape.ErrChanged) {
			p.bar(ctx, leader.Name(), err)
		}
		if err != nil && first == nil {
			first = &fitness.Obstacle{Group: leader.Name(), Err: err, Since: p.cfg.Now()}
		}
	}
	return first
}
