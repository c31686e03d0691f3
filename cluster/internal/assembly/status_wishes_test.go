package assembly

import (
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
)

func TestTheStatusSaysHowTheClusterBeganAndThatItIsPaused(t *testing.T) {
	pause := func(id uint64, by string, state model.WishState, group string) store.Wish {
		return store.Wish{Wish: model.Wish{ID: id, What: model.Pause, By: by, Why: "why", State: state, Unit: model.Unit{Group: group}}}
	}
	for name, c := range map[string]struct {
		wishes         []store.Wish
		origin, notice string
	}{
		"new":            {nil, "new and empty", ""},
		"one unit":       {[]store.Wish{pause(1, "ann", model.Done, "db")}, "new and empty", ""},
		"paused":         {[]store.Wish{pause(1, "ann", model.Done, "")}, "new and empty", "paused: the cluster is paused by ann, so units get no new members: why"},
		"resumed":        {[]store.Wish{pause(7, store.Restorer, model.Withdrawn, "")}, "why", ""},
		"records pruned": {[]store.Wish{pause(300, "ann", model.Withdrawn, "")}, "empty or from a restore", ""},
	} {
		origin, notice := originOf(c.wishes), strings.Join(adminserver.Texts(pauseNotices(c.wishes)), "\n")
		if origin != c.origin || notice != c.notice {
			t.Errorf("%s: %q, %q", name, origin, notice)
		}
	}
}
