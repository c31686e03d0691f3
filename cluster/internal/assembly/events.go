package assembly

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// Events implements node.Control.Events.
func (c Control) Events(ctx context.Context, since model.Since) iter.Seq[model.Occurrence] {
	_ = c.node.thin.observe(ctx) // the events begin when it has the records
	all := c.node.events.Read(ctx, since)
	names := admin.Selection{Group: since.Unit.String()}.Names
	if slices.ContainsFunc(c.node.Specification().Units.All, func(u spec.Unit) bool { return names(u.Name.String()) }) || since.Unit == (model.Unit{}) {
		return all
	}
	return func(yield func(model.Occurrence) bool) { // a wish for all units is not about one that the specification lacks
		for o := range all {
			isGeneral := o.Kind == model.Wished && len(o.Units) == 0
			if !isGeneral && !yield(o) {
				return
			}
		}
	}
}

// readAgain is how long a member that starts waits for a leader before it looks again.
const readAgain = 100 * time.Millisecond

// watchEvents begins to tell what happens when this member knows how everything is: what it learns before that has happened earlier.
func (n *Member) watchEvents() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		<-n.ended
		cancel()
	}()
	if n.thin != nil {
		select {
		case <-n.thin.observed:
		case <-ctx.Done():
		}
	}
	for ctx.Err() == nil {
		within, cancel := context.WithTimeout(ctx, readyTimeout)
		_, err := n.dict.Read(within, gdict.Linearizable)
		cancel()
		if err == nil {
			break
		}
		select {
		case <-time.After(readAgain):
		case <-ctx.Done():
		}
	}
	n.records.CatchUp()
	n.events.Follow(ctx, n.records) // which ends the log at once if the member has ended
}
