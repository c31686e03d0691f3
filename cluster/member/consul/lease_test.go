package consul

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

// ttlNoted is a catalogue that notes the TTL of the latest renewal.
type ttlNoted struct {
	catalogue
	ttl atomic.Int64
}

func (c *ttlNoted) renew(_ context.Context, ttl time.Duration) (bool, error) {
	c.ttl.Store(int64(ttl))
	return false, nil
}

func TestTheTTLFollowsTheLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var lease atomic.Int64
		source := roles.NewSource(func(model.Unit) roles.State { return roles.State{} }, func() []model.Unit { return nil })
		source.Lease = func() time.Duration { return time.Duration(lease.Load()) }
		noted := &ttlNoted{catalogue: &published{}}
		defer newPublication(noted, source.Watch(), time.Second, config{logger: slog.New(slog.DiscardHandler)}).Close(t.Context())
		for _, want := range []time.Duration{9 * time.Second, 2 * time.Second} {
			lease.Store(int64(want))
			time.Sleep(4 * time.Second)
			if got := time.Duration(noted.ttl.Load()); got != want {
				t.Errorf("the TTL is %v, want %v", got, want)
			}
		}
	})
}
