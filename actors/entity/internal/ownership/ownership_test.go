package ownership

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/gdicttest"
)

func TestAKeyHasOneUnitWhileTheCopiesChange(t *testing.T) {
	dict, ended := gdicttest.Start(t).Dict(), map[string]bool{}
	group := GroupOf("g", func(unit string, _ uint64) bool { return !ended[unit] })
	const key = "42" // the second copy has it among 2, and the 43rd among 64
	former, next := New(dict, group, 2, 1), New(dict, group, 43, 1)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	claim := func(c *Claims, copies int) {
		t.Helper()
		c.Want(copies, copies == 0)
		check(c.Store(t.Context(), copies, true, gdict.RevIs("no move", 0)))
		c.Take()
	}
	admits := func(c *Claims, want string) {
		t.Helper()
		if _, refusal := c.Admit(key, nil); !strings.Contains(fmt.Sprint(refusal), want) {
			t.Errorf("copy %d: %v, wanted %q", c.Number(), refusal, want)
		}
	}
	admits(former, "still starting")
	claim(former, 2)
	admits(former, "<nil>")
	if down := group.Unserved(dict.View(), 2); !slices.Equal(down, []int{1}) {
		t.Errorf("the copies %v are not served", down)
	}

	claim(next, 64)
	former.Want(64, false)
	admits(former, "another unit")
	admits(next, "g/2 has not released")
	check(former.Hold(t.Context(), key))
	claim(former, 64)
	admits(next, "still in a callback")
	ended["g/2"] = true
	admits(next, "<nil>")
	if holds := slices.Collect(next.ObsoleteHolds()); len(holds) != 1 {
		t.Errorf("the obsolete holds are %v", holds)
	}

	claim(next, 0)
	admits(next, "groups move")
	if serving, paused := group.Count(dict.View()); serving != 0 || paused != 1 {
		t.Errorf("%d units serve, and %d have paused", serving, paused)
	}
}
