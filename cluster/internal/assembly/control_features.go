package assembly

import (
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/feature"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/model"
)

// featuresOf returns what all members must know for a wish. A failed stop holds a unit during an upgrade too, so it has to be confirmable then.
// Its alarm shows that the leader and the member concerned know how; the others need not.
func featuresOf(w model.Wish, alarms []model.Alarm) []string {
	if w.What == model.ConfirmStopped && slices.ContainsFunc(alarms, func(a model.Alarm) bool { return a.Name == planner.StopFailed }) {
		return nil
	}
	return feature.OfWish(w)
}
