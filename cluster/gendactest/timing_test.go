package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
)

// ledFromOutside is the pair on m2 and m3, while m1 leads.
var ledFromOutside = strings.Replace(pair, "[m1, m2]", "[m2, m3]", 1)

func (o outcome) startedOnce(t *testing.T) {
	t.Helper()
	if n := strings.Count(o.timeline(), "starts as active"); n != 1 {
		t.Errorf("%d activations:\n%s", n, o.timeline())
	}
}

func (c *Cluster) named(name string) *Member {
	all := c.Members()
	return all[slices.IndexFunc(all, func(m *Member) bool { return m.Name() == name })]
}

// once runs a function beside the faults, at the first check at which when says yes.
func once(t *testing.T, when func(*Cluster) bool, do func(context.Context, *Cluster) error) Option {
	done := false
	t.Cleanup(func() {
		if !done {
			t.Error("the moment did not come")
		}
	})
	return Invariant("once", func(c *Cluster) error {
		if done || !when(c) {
			return nil
		}
		done = true
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		return do(ctx, c)
	})
}

func afterFaults(c *Cluster) bool { return c.Rest }

func TestTheActiveOutlastsAFrozenOrDeafLeader(t *testing.T) {
	for _, fault := range []string{"pause", "drop-in"} {
		passes(t, ledFromOutside, "2s "+fault+" m1 for 1.6s", Latency(40*time.Millisecond)).startedOnce(t)
	}
}

func TestLargeWritesLeaveTheActiveAlone(t *testing.T) {
	passes(t, ledFromOutside, "", Bandwidth(50_000_000), once(t, afterFaults, func(ctx context.Context, c *Cluster) error {
		time.Sleep(time.Second)
		var writers sync.WaitGroup
		for i := range 20 {
			writers.Go(func() {
				if _, err := c.named("m1").Dict().Store(ctx, fmt.Sprint("large/", i), make([]byte, 900_000)); err != nil {
					t.Error(err)
				}
			})
		}
		writers.Wait()
		time.Sleep(2 * time.Second)
		return nil
	})).startedOnce(t)
}

func TestAStalledDiskIsAnAlarmAndNoVote(t *testing.T) {
	write := Load(500*time.Millisecond, func(ctx context.Context, m *Member) { _, _ = m.Dict().Store(ctx, "k", nil) })
	for _, stalled := range [][]string{{"m1"}, {"m1", "m2"}} {
		script := ""
		for _, name := range stalled {
			script += "2s stall-disk " + name + " for 8s\n"
		}
		known := func(c *Cluster) bool { return slices.Equal(c.named("m3").view().Stalled, stalled) }
		out := passes(t, pair, script, write, once(t, known, func(ctx context.Context, c *Cluster) error {
			time.Sleep(500 * time.Millisecond) // for the change of leaders
			for _, m := range c.Members() {
				losses, err := m.core.Control().OkToStop(ctx, "m3")
				alarms := slices.DeleteFunc(m.core.Status().Alarms, func(a string) bool { return !strings.HasPrefix(a, "disk-stalled") })
				if len(alarms) != len(stalled) || err == nil && (len(losses) == 0 || losses[0].Of != admin.LossOfMajority) {
					return fmt.Errorf("%s has the alarms %v, and without m3 would lose %v", m.Name(), alarms, losses)
				}
			}
			return nil
		}))
		if len(stalled) > 1 {
			out.startedOnce(t)
		} else if took, _ := out.after(t, "the disk of m1", "till/till starts as active on m2"); took > 4*time.Second {
			t.Errorf("the unit moved after %v", took)
		}
	}
}

func TestApplyChangesTheTimingWhileAMemberIsDown(t *testing.T) {
	for lease, timing := range map[time.Duration]string{
		12 * time.Second:       "timing: {heartbeat: 1200ms, election: 5s, lease: 12s, start_after: 15s}",
		500 * time.Millisecond: "timing: {election: 200ms, lease: 500ms, start_after: 600ms}",
	} {
		next := parse(t, pair+timing)
		oneDown := func(c *Cluster) bool { return len(c.Members()) == 2 }
		passes(t, pair, "0s kill m3 for 4s", once(t, oneDown, func(ctx context.Context, c *Cluster) error {
			_, err := c.named("m2").core.Control().Apply(ctx, next, admin.ApplyOptions{By: "test"})
			return err
		}), atRest(func(c *Cluster) error {
			for _, m := range c.Members() {
				_, until := m.core.Group().Lease().Current()
				if left, alarms := time.Until(until), fmt.Sprint(m.core.Status().Alarms); left > lease || left < lease/2 || strings.Contains(alarms, "timing") {
					return fmt.Errorf("%s has %v left of %v; alarms: %s", m.Name(), left, lease, alarms)
				}
			}
			return nil
		})).startedOnce(t)
	}
}

func TestApplyRefusesAnElectionTimeThatKeepsNoLeader(t *testing.T) {
	next := parse(t, pair+"timing: {election: 50ms}")
	passes(t, pair, "", Latency(40*time.Millisecond), once(t, afterFaults, func(ctx context.Context, c *Cluster) error {
		_, err := c.named("m2").core.Control().Apply(ctx, next, admin.ApplyOptions{By: "test"})
		if !errors.Is(err, admin.ErrBadRequest) || !strings.Contains(err.Error(), "timing.election: 50ms") {
			t.Errorf("apply: %v", err)
		}
		return nil
	})).startedOnce(t)
}
