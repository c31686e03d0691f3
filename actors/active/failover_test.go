package active_test

import (
	"errors"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/behaviours/process/actorstest"
)

// succession is a cluster whose moves are all failovers, or all orderly.
type succession struct {
	*cluster
	failsOver bool
}

func (succession) IsLeaderless() bool      { return false }
func (succession) IsDown(string) bool      { return false }
func (succession) IsPausedByRestore() bool { return false }

func (s succession) IsLost(epoch uint64) bool {
	return s.failsOver && s.Activation().Epoch > epoch
}

func TestACallToASilentMemberEndsWithTheFailover(t *testing.T) {
	for failsOver, want := range map[bool]time.Duration{true: time.Second, false: process.DefaultTimeout} {
		actorstest.Run(t, func(t *testing.T, here *actor.ActorSystem) {
			there := actorstest.System()
			here.ProcessRegistry.Address, there.ProcessRegistry.Address = "here:1", "there:1"
			unread := make(link, 16)
			process.Connect(here, unread)
			c := &cluster{system: there, next: make(chan struct{}), now: &activation{epoch: 1}}
			time.AfterFunc(950*time.Millisecond, func() { c.choose(&activation{epoch: 2}) })
			began := time.Now()
			_, err := active.Call[any](t.Context(), active.New(here, "till/app", succession{c, failsOver}, &active.Routers{}), &emptypb.Empty{})
			if took := time.Since(began); took != want || !errors.Is(err, active.ErrUncertain) || len(unread) != 1 {
				t.Errorf("failover: %v; after %v and %d frames: %v", failsOver, took, len(unread), err)
			}
		})
	}
}
