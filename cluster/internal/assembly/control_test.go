package assembly

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// TestAWishThatNobodyCouldCarryOutIsRefused before it is stored: it would be there for ever.
func TestAWishThatNobodyCouldCarryOutIsRefused(t *testing.T) {
	fine := model.Wish{What: model.Bar, Member: "a1", Unit: model.Unit{Group: "web", Copy: "3"}, Why: "new disk"}
	if err := checkWish(fine); err != nil {
		t.Error(err)
	}
	for problem, change := range map[string]func(*model.Wish){
		"say what is asked for":   func(w *model.Wish) { w.What = model.NothingAsked },
		"cannot be stored":        func(w *model.Wish) { w.What = 99 },
		"year outside of range":   func(w *model.Wish) { w.Until = time.Date(20_000, 1, 1, 0, 0, 0, 0, time.UTC) },
		"neither group nor group": func(w *model.Wish) { w.Unit.Copy = "3/web" },
		"is about a member":       func(w *model.Wish) { w.Member = "" },
		"a mode is for all":       func(w *model.Wish) { w.What, w.Mode = model.Mode, "night" },
		"none for anything else":  func(w *model.Wish) { w.Mode = "night" },
		"name one of the spec":    func(w *model.Wish) { w.What, w.Unit = model.Mode, model.Unit{} },
		"a block is for all":      func(w *model.Wish) { w.What = model.Block },
		"shorten By or Why":       func(w *model.Wish) { w.Why = strings.Repeat("x", maxWish) },
	} {
		w := fine
		change(&w)
		if err := checkWish(w); !errors.Is(err, admin.ErrBadRequest) || !strings.Contains(err.Error(), problem) {
			t.Errorf("%s: %v", problem, err)
		}
	}
}

// TestASwitchoverThatHasNotBegunIsNoSuccess, however its order has ended.
func TestASwitchoverThatHasNotBegunIsNoSuccess(t *testing.T) {
	for _, c := range []struct {
		wish model.Wish
		want error
	}{
		{model.Wish{State: model.Open, Begun: true}, nil},
		{model.Wish{State: model.Done}, nil},
		{model.Wish{State: model.Withdrawn, Begun: true}, nil},
		{model.Wish{State: model.Refused, Code: model.NoStandby}, admin.ErrNoStandby},
		{model.Wish{State: model.Refused, Code: "of a later version"}, admin.ErrInTransition},
		{model.Wish{State: model.Superseded}, admin.ErrInTransition},
		{model.Wish{State: model.TimedOut}, admin.ErrInTransition},
		{model.Wish{State: model.Withdrawn}, admin.ErrInTransition},
	} {
		if err := begun(c.wish); !errors.Is(err, c.want) {
			t.Errorf("%+v: %v, want %v", c.wish, err, c.want)
		}
	}
}
