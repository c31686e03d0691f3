//go:build process

package node

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
)

// TestARoleIsHeldOnlyUnderALease: a balancer sends its requests to the active only, and to nobody once that may not act any more.
func TestARoleIsHeldOnlyUnderALease(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	c.eventually("settled", c.settled("w1", "a1", "b1"))
	if held, err := c.nodes["a1"].Role("pair", app.Active); err != nil || held.Epoch == 0 || held.Since.IsZero() || held.Member != "a1" {
		t.Errorf("the active: %+v, %v", held, err)
	}
	if _, err := c.nodes["b1"].Role("pair", app.Standby); err != nil {
		t.Errorf("the standby: %v", err)
	}
	for member, role := range map[string]app.Role{"a1": app.Standby, "b1": app.Active, "w1": app.Active} {
		if _, err := c.nodes[member].Role("pair", role); !errors.Is(err, admin.ErrNotHeld) {
			t.Errorf("%v at %s: %v", role, member, err)
		}
	}
	if _, err := c.nodes["a1"].Role("shop", app.Active); !errors.Is(err, admin.ErrUnknownGroup) {
		t.Errorf("an unknown group: %v", err)
	}
	if err := c.nodes["a1"].Alive(t.Context()); err != nil {
		t.Errorf("alive: %v", err)
	}
	c.kill("b1")
	c.kill("w1")
	c.eventually("a1 has no lease, and says so", func() bool {
		_, err := c.nodes["a1"].Role("pair", app.Active)
		return errors.Is(err, admin.ErrNotHeld) && strings.Contains(err.Error(), "a1")
	})
}

func TestAWatchOfRolesSeesAFailoverAndTheEndOfTheLease(t *testing.T) {
	t.Parallel()
	c := newCluster(t)
	c.start("a1", "b1", "w1")
	c.eventually("settled", c.settled("w1", "a1", "b1"))
	w := c.nodes["b1"].WatchRoles()
	defer w.Close()
	await := func(active bool) {
		t.Helper()
		for deadline := time.After(30 * time.Second); ; {
			select {
			case <-w.Changed():
				if changes := w.Take(); len(changes) == 1 && (changes[0].Held && changes[0].Role == app.Active) == active {
					return
				}
			case <-deadline:
				t.Fatalf("b1 holds %v, want active: %v", w.Held(), active)
			}
		}
	}
	await(false)
	c.kill("a1")
	await(true)
	c.kill("w1")
	await(false)
}
