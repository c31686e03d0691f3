package assembly

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/cluster/admin"
)

// TestAChangeOfTheVotersIsWaitedFor, and not for long: it is over a moment after a member has started.
func TestAChangeOfTheVotersIsWaitedFor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for takes, changing := range map[time.Duration]bool{time.Second: false, time.Hour: true} {
			began := time.Now()
			look := func() admin.Status { return admin.Status{Changing: time.Since(began) < takes} }
			if s := settled(context.Background(), look); s.Changing != changing || time.Since(began) > votersChange+time.Second {
				t.Errorf("a change of %v: it goes on: %v, after %v", takes, s.Changing, time.Since(began))
			}
		}
	})
}
