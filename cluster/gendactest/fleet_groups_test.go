package gendactest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// allVote is a cluster in which each of the five workers may found a group.
var allVote = strings.Replace(nameless, "max_voters: 3", "max_voters: 5", 1)

// A stock is a user's dictionary, as the members have opened it last.
type stock struct {
	dicts  map[string]*gdict.Dict
	groups map[string]*genleader.Group
}

func newStock() stock { return stock{map[string]*gdict.Dict{}, map[string]*genleader.Group{}} }

func (s stock) open(c *Cluster, names ...string) (err error) {
	for _, name := range names {
		dict := gdict.New()
		s.dicts[name] = dict
		s.groups[name], err = c.named(name).core.Groups.Open("stock", genleader.Config{Behaviour: dict.Behaviour()}, func(g *genleader.Group) { dict.Attach(g) })
		if err != nil {
			return err
		}
	}
	return nil
}

func (s stock) store(ctx context.Context, name string) error {
	_, err := s.dicts[name].Store(ctx, "apples", []byte("3"))
	return err
}

func (s stock) notFounded(name string) error {
	if view := s.groups[name].View(); view.Phase != genleader.Gathering {
		return fmt.Errorf("%s has founded a second group: %v", name, view)
	}
	return nil
}

// inSecond runs a function once, so many seconds after the script has begun.
func inSecond(t *testing.T, second time.Duration, do func(context.Context, *Cluster) error) Option {
	t.Helper()
	return once(t, func(c *Cluster) bool { return c.run.opened > 0 && c.Now()-c.run.opened >= second*time.Second }, do)
}

func TestAGroupIsFoundedAlthoughItsClaimantHasDied(t *testing.T) {
	long.Test(t)
	for script, kept := range map[string]bool{
		"2s kill worker5 for 1s\n31s crash active:till": true, // it returns without the group
		"2s kill-proven worker5 for 35s":                false,
	} {
		s := newStock()
		passes(t, allVote, script, Operations(), InMemory(),
			inSecond(t, 1, func(ctx context.Context, c *Cluster) error {
				claimant := c.named("worker5").core
				claim := store.GroupClaim{Group: "stock", Voters: []string{"worker5"}, Kept: kept, Writer: model.Member(claimant.Self())}
				return store.Write(ctx, claimant.OwnDict(), []store.Record{claim.Record()})[0].Err
			}),
			inSecond(t, 10, func(_ context.Context, c *Cluster) error {
				if kept {
					return s.open(c, "worker1", "worker5")
				}
				return s.open(c, "worker1")
			}),
			inSecond(t, 30, func(ctx context.Context, _ *Cluster) error { return s.store(ctx, "worker1") }),
		)
	}
}

func TestAGroupInMemoryBeginsAnewWhenAllHaveClosedIt(t *testing.T) {
	s := newStock()
	passes(t, allVote, "17s crash active:till", Operations(), InMemory(),
		inSecond(t, 1, func(_ context.Context, c *Cluster) error { return s.open(c, "worker1", "worker2") }),
		inSecond(t, 6, func(ctx context.Context, c *Cluster) error {
			return errors.Join(s.store(ctx, "worker1"), s.groups["worker1"].Leave(ctx), s.groups["worker2"].Leave(ctx), s.open(c, "worker3"))
		}),
		inSecond(t, 16, func(ctx context.Context, _ *Cluster) error { return s.store(ctx, "worker3") }),
	)
}

func TestAFounderThatReachesNoHolderFoundsNoSecondGroup(t *testing.T) {
	long.Test(t)
	for _, script := range []string{
		"9s cut worker3 worker4 for 30s\n9s cut worker3 worker5 for 30s",
		"9s isolate worker4 for 30s\n9s isolate worker5 for 30s", // until they are forgotten
	} {
		s := newStock()
		passes(t, allVote, script, Operations(), InMemory(),
			inSecond(t, 1, func(ctx context.Context, c *Cluster) error {
				_, err := c.named("worker1").core.TransferLeadership(ctx, "gendac.cluster", "worker1")
				return errors.Join(err, s.open(c, "worker3"))
			}),
			inSecond(t, 3, func(_ context.Context, c *Cluster) error { return s.open(c, "worker4", "worker5") }),
			inSecond(t, 7, func(ctx context.Context, _ *Cluster) error {
				return errors.Join(s.store(ctx, "worker3"), s.groups["worker3"].Leave(ctx))
			}),
			inSecond(t, 13, func(_ context.Context, c *Cluster) error { return s.open(c, "worker3") }),
			inSecond(t, 38, func(context.Context, *Cluster) error { return s.notFounded("worker3") }),
		)
	}
}
