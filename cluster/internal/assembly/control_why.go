package assembly

import (
	"context"
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// askLeaderFor is how long an explanation may wait for what the leader knows.
const askLeaderFor = time.Second

// Why implements node.Control.Why.
func (c Control) Why(ctx context.Context, unit model.Unit) (model.Explanation, error) {
	n := c.node
	if err := n.thin.observe(ctx); err != nil {
		return model.Explanation{}, err
	}
	asking, cancel := context.WithTimeout(ctx, askLeaderFor)
	defer cancel()
	_, _ = n.dict.Read(asking, gdict.Linearizable) // without a leader AsOf tells
	asOf := n.group.FreshAsOf()                    // first: what is heard later only makes the answer newer
	n.records.CatchUp()
	now, view := n.cfg.Now(), n.group.View()
	feed := n.records.Feed(store.Everything, func() {})
	defer feed.Close()
	told, known := leader.ExplainWith(n.Specification(), view, feed.Take(), n.places, unit, now)
	if !known {
		return told, fmt.Errorf("%w: %q", admin.ErrUnknownGroup, unit)
	}
	if view.Leader == (genleader.Member{}) {
		told.Awaits, told.Until = "a leader: without one nothing fails over, and nobody acts for longer than the rest of a lease", time.Time{}
	}
	told.Member, told.AsOf = n.cfg.Name, asOf.Round(0)
	return told, nil
}
