//go:build !race

package hostapi_test

import (
	"errors"
	"testing"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/router"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// A router that is stopping looks for its head by name, and would wait for one that never starts.
func TestNoHeadIsRegisteredBelowATakenName(t *testing.T) {
	actorstest.Run(t, func(t *testing.T, system *actor.ActorSystem) {
		idle := func(actor.Context) {}
		holder, _ := system.Root.SpawnNamed(actor.PropsFromFunc(idle), "pool")
		defer system.Root.Stop(holder)
		front := hostapi.Front(func(r *hostapi.Router) actor.Process {
			t.Errorf("%v is registered", r.HeadPID)
			return r.Proxy
		})
		props := router.NewRandomPool(1, actor.WithFunc(idle)).Configure(front.Option)
		if _, err := system.Root.SpawnNamed(props, "pool"); !errors.Is(err, actor.ErrNameExists) {
			t.Errorf("the spawn: %v", err)
		}
	})
}
