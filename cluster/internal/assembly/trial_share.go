package assembly

import (
	"context"
	"time"

	"github.com/gendac/gendac/cluster/internal/assembly/rollout"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

const (
	// progressKeys begins the key of the rollout.Progress of a type of member. The type follows.
	progressKeys = store.Reserved + "rollout/"
	// shareWithin bounds how long takeShare delays the end of a trial.
	shareWithin = 30 * time.Second
)

// takeShare moves units to a process that has passed its trial in a rollout, one at a time. Any trouble ends it: an uneven spread is better
// than a stalled rollout or a second outage.
func (t *trial) takeShare(facts rollout.Trial) {
	n := t.member
	alive, end := n.lifetime()
	defer end()
	ctx, cancel := context.WithTimeout(alive, shareWithin)
	defer cancel()
	key := progressKeys + n.cfg.Open.Type
	progress, isStep := facts.Advance(recordAt[rollout.Progress](n.dict, key))
	if !isStep || storeRecord(ctx, n.dict, key, progress) != nil {
		return
	}
	facts.Immovable = map[model.Unit]bool{}
	for unit, found := facts.NextShare(); found; unit, found = facts.NextShare() {
		w := t.move(ctx, unit, n.cfg.Name, "its share after a rollout")
		if w.ID == 0 {
			return
		}
		if w, err := n.Control().Await(ctx, w.ID); err != nil || w.Code == model.Returned {
			return
		}
		facts.Immovable[unit] = true
		facts.Records = n.records.View()
	}
}
