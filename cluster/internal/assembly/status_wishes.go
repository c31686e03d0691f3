package assembly

import (
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// originOf says how a young cluster began. A restore leaves a wish behind, and a new cluster numbers its wishes from 1.
func originOf(wishes []store.Wish) string {
	for _, w := range slices.Backward(wishes) {
		if isRestore(w) {
			return w.Why
		}
	}
	if len(wishes) == 0 || wishes[len(wishes)-1].ID <= uint64(len(wishes)) { // none has been pruned
		return "new and empty"
	}
	return "empty or from a restore"
}

func isRestore(w store.Wish) bool { return w.By == store.Restorer && w.What == model.Pause }

// pauseNotices shows each pause of the whole cluster. The pause after the loss of many members has an alarm of its own.
func pauseNotices(wishes []store.Wish) (notices []admin.Alarm) {
	for _, w := range wishes {
		wholeCluster := w.What == model.Pause && w.Unit == model.Unit{}
		if !wholeCluster || !w.Holds() || w.ID == model.OwnPause {
			continue
		}
		text := fmt.Sprintf("%s: the cluster is paused by %s, so units get no new members", model.AlarmPaused, w.By)
		if w.Why != "" {
			text += ": " + w.Why
		}
		notices = append(notices, admin.Alarm{Name: model.AlarmPaused, Since: w.At, Text: text}.Declared())
	}
	return notices
}
