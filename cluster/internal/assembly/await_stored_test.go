package assembly

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
)

func TestAnApplyWaitsBrieflyForTheFirstVersion(t *testing.T) {
	for storedAfter, want := range map[time.Duration]uint64{0: 1, time.Second: 1, time.Hour: 0} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			got := awaitStored(t.Context(), func() *store.Specification {
				var s store.Specification
				if time.Since(began) >= storedAfter {
					s.Number = 1
				}
				return &s
			})
			if waited := time.Since(began); got.Number != want || waited > min(storedAfter, readyTimeout)+lookAgain {
				t.Errorf("stored after %v: version %d after %v", storedAfter, got.Number, waited)
			}
		})
	}
}
