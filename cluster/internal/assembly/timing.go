package assembly

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/gendac/gendac/actors/plumbing/health"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

func groupTiming(t spec.Timing) genleader.Timing {
	return genleader.Timing{Heartbeat: t.Heartbeat.Std(), Election: t.Election.Std(), Lease: t.Lease.Std(), StartAfter: t.StartAfter.Std()}
}

// timing is that of the cluster's specification, or of this member's file until that is known.
func (n *Member) timing() genleader.Timing { return groupTiming(n.Specification().Spec.Timing) }

func (n *Member) leaseLength() time.Duration { return n.timing().Lease }

// Waits returns the defaults that follow from the timing of a specification, and from the limits that it sets for Go code.
func Waits(s *spec.Spec) waits.Defaults {
	defaults := waits.For(s.Timing.Election.Std(), s.Timing.StartAfter.Std())
	for _, a := range s.Applications {
		if start := s.StartWithin(a); !a.Guarded() && start > 0 && start < defaults.Start {
			defaults = defaults.Within(start)
		}
		if c := a.Check; c != nil && !a.Guarded() {
			defaults = defaults.Within(health.Rules{Interval: c.Interval.Std(), Timeout: c.Timeout.Std(), Failures: c.Failures}.HangAfter())
		}
	}
	return defaults
}

// setWaits gives the member the defaults of a specification, and warns if a call does not outlast a failover by them.
func setWaits(n *Member, s *spec.Spec) {
	defaults := Waits(s)
	waits.Set(n.cfg.System, defaults)
	if defaults.Call < defaults.Failover {
		n.cfg.Logger.Warn("calls without a deadline do not outlast a failover", slog.String("reason",
			fmt.Sprintf("they give up after %v, before the start timeout or the hang limit of an application; a failover can take %v", defaults.Call, defaults.Failover)))
	}
}

// watchTiming tells the groups the timing of the stored specification. The member's file has no say.
func (n *Member) watchTiming() {
	news := make(chan struct{}, 1)
	feed := n.records.Feed(store.OnlyMembers, func() { news <- struct{}{} }) // it rings once for all that waits
	defer feed.Close()
	for {
		select {
		case <-news:
		case <-n.ended:
			return
		}
		feed.Take()
		s := n.records.Specification()
		if s == nil {
			continue
		}
		t := groupTiming(s.Spec.Timing)
		if err := n.group.SetTiming(t); err != nil {
			n.cfg.Logger.Error("the group keeps its timing", slog.Any("err", err))
		}
		n.Groups.Retime(t)
	}
}

// checkElection refuses to shorten the election time so far that no leader could last: undoing that would need a leader.
func checkElection(ctx context.Context, group *genleader.Group, was, next spec.Duration) error {
	if next >= was {
		return nil
	}
	in, err := group.Inspect(ctx)
	if err != nil {
		return fmt.Errorf("timing.election: the measured delays are not available: %w", err)
	}
	if commit := (in.Delays.RoundTrip + in.Delays.Write).Round(time.Millisecond); next.Std() < 2*commit {
		return fmt.Errorf("%w: timing.election: %v: must be at least %v to keep a leader, because a round trip and a write to disk take %v",
			admin.ErrBadRequest, next, 2*commit, commit)
	}
	return nil
}

// AdviseTiming returns a lease, and a sentence with all values, if a timing is too short for the measured delays.
func AdviseTiming(t spec.Timing, d genleader.Delays) (lease time.Duration, advice string) {
	heartbeat, election := t.Heartbeat.Std(), t.Election.Std()
	// A lease is two rounds old when it arrives, and must last through the wait for the leader and the election of the next.
	others := 2*max(heartbeat, d.RoundTrip) + d.RoundTrip*7/2 + 3*d.Write
	wait := max(election-3*d.RoundTrip, election*3/5) // on slow links the group shortens it
	if heartbeat+d.Stall <= wait && wait+others <= t.Lease.Std()*9/10 {
		return 0, ""
	}
	const step = 100 * time.Millisecond
	up := func(d time.Duration) time.Duration { return (d + step - 1).Truncate(step) }
	election = max(election, up(heartbeat+d.Stall*3/2+3*d.RoundTrip))
	lease = max(t.Lease.Std(), up((election+others)*3/2))
	margin := max(t.ClockMargin.Std(), up(lease/5))
	return lease, fmt.Sprintf("round trips take %v, writes to disk %v, and stalls up to %v, which needs timing: {election: %v, lease: %v, start_after: %v, clock_margin: %v}",
		d.RoundTrip.Round(time.Millisecond), d.Write.Round(time.Millisecond), d.Stall.Round(time.Millisecond),
		election, lease, max(t.StartAfter.Std(), lease+margin+step), margin)
}
