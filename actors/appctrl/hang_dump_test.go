package appctrl_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/process"
)

func TestAFailureDoesNotWaitForALongDump(t *testing.T) {
	for lease, isLocated := range map[time.Duration]bool{time.Minute: true, time.Second: false} {
		byDefault(t, app.Props("tree", actor.PropsFromFunc(doer)), func(t *testing.T, s *stage) {
			process.GateOf(s.system).Protect(func() time.Duration { return lease })
			for range 2000 {
				go time.Sleep(time.Minute)
			}
			if err := <-s.callAside(deed(blockForLong)); !strings.HasSuffix(fmt.Sprint(err), "actor tree hangs") {
				t.Errorf("with a lease of %v, the caller hears: %v", lease, err)
			}
			time.Sleep(5 * time.Second)
			if got := appctrl.Hangs(s.system); len(got) != 1 || strings.Contains(got[0].Why, "in appctrl_test.blockForLong") != isLocated {
				t.Errorf("with a lease of %v, the hangs are %v", lease, got)
			}
		})
	}
}
