package ranking_test

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/ranking"
	"github.com/gendac/gendac/cluster/placement"
)

func TestAFunctionThatHangsIsGivenUpOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var calls atomic.Int32
		release := make(chan struct{})
		f := ranking.Bounded(map[string]placement.Func{"f": func(placement.Request) []string {
			calls.Add(1)
			<-release
			return []string{"a"}
		}})["f"]
		request, began := placement.Request{Candidates: []placement.Available{{Name: "a"}}}, time.Now()
		refused := func() bool {
			_, err := ranking.Ask(f, request)
			return err != nil && strings.Contains(err.Error(), "has not answered within 1s")
		}
		if first, second := refused(), refused(); !first || !second || time.Since(began) != ranking.Patience {
			t.Fatalf("refused: %v and %v, after %v", first, second, time.Since(began))
		}
		time.Sleep(time.Hour)
		stuck := refused()
		close(release)
		synctest.Wait()
		if rests := refused(); !stuck || !rests || calls.Load() != 1 {
			t.Fatalf("refused while it hangs: %v, just after: %v, with %d calls", stuck, rests, calls.Load())
		}
		time.Sleep(time.Minute)
		if names, err := ranking.Ask(f, request); err != nil || !slices.Equal(names, []string{"a"}) {
			t.Errorf("a minute later: %v, %v", names, err)
		}
	})
}

func TestABoundedFunctionThatPanicsIsAnError(t *testing.T) {
	f := ranking.Bounded(map[string]placement.Func{"f": func(placement.Request) []string { panic("no racks") }})["f"]
	if _, err := ranking.Ask(f, placement.Request{}); err == nil || err.Error() != "it panicked: no racks" {
		t.Errorf("the error is %v", err)
	}
}
