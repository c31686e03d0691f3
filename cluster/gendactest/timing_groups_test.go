package gendactest

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/gdict"
)

func TestAnOpenDictionaryFollowsTheTiming(t *testing.T) {
	next := parse(t, pair+"timing: {lease: 4s, start_after: 5s}")
	own := genleader.Timing{Heartbeat: 100 * time.Millisecond, Election: time.Second, Lease: 2 * time.Second, StartAfter: 3 * time.Second}
	passes(t, pair, "", once(t, afterFaults, func(ctx context.Context, c *Cluster) error {
		wanted := map[*genleader.Group]time.Duration{}
		for _, m := range c.Members() {
			for lease, timing := range map[time.Duration]genleader.Timing{4 * time.Second: {}, own.Lease: own} {
				dict := gdict.New()
				group, err := m.core.Groups.Open(lease.String(), genleader.Config{Behaviour: dict.Behaviour(), Timing: timing}, func(g *genleader.Group) { dict.Attach(g) })
				if err != nil {
					return err
				}
				wanted[group] = lease
			}
		}
		time.Sleep(20 * time.Second) // they hibernate
		if _, err := c.named("m2").core.Control().Apply(ctx, next, admin.ApplyOptions{By: "test"}); err != nil {
			return err
		}
		time.Sleep(10 * time.Second)
		for group, lease := range wanted {
			if got := group.CurrentTiming().Lease; got != lease {
				return fmt.Errorf("a lease of %v, want %v", got, lease)
			}
		}
		return nil
	}), InMemory())
}
