package recorder

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/member"
)

const (
	// sampleEvery is the pause between two samples, and how long each may take.
	sampleEvery = time.Second
	// clockEvery is how often the leader asks each member for its clock.
	clockEvery = time.Minute
)

// sampled is what the goroutine has found out last. Only the goroutine changes it.
type sampled struct {
	inspection genleader.Inspection
	alarms     map[planner.AlarmKind]int
	clocks     map[genleader.Member]clock // of the members that are up, while this one leads
	stall      peak
	discovered time.Time // when discovery was last seen to reach its source
}

type clock struct {
	asked time.Time
	skew  time.Duration
	known bool
}

func newSampled(now time.Time) sampled {
	return sampled{clocks: map[genleader.Member]clock{}, discovered: now}
}

func (r *Recorder) run(ctx context.Context) {
	defer r.record() // a member that stops in order has just handed its units over
	var due time.Time
	for answered := true; ; {
		if answered { // else the stall goes on
			due = time.Now().Add(sampleEvery)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(sampleEvery):
		}
		if r.cfg.MeterProvider != nil {
			answered = r.sample(ctx, due)
		}
		r.record()
		r.change(func(*sampled) { r.units.update(r.notes.takeRestarts()) }) // so that nothing piles up if nobody scrapes
	}
}

func (r *Recorder) change(change func(*sampled)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.sampled)
}

// sample asks the actors, and says whether the group has answered. If one does not answer, its last answer stays.
func (r *Recorder) sample(ctx context.Context, due time.Time) bool {
	ctx, cancel := context.WithTimeout(ctx, sampleEvery)
	defer cancel()
	in, err := r.from.Group.Inspect(ctx)
	now := time.Now()
	r.change(func(s *sampled) {
		s.stall.add(now, now.Sub(due))
		if r.from.Discovery().Source == member.Connected {
			s.discovered = now
		}
		if err != nil {
			return
		}
		if in.Term != s.inspection.Term {
			s.alarms = nil
		}
		s.inspection = in
		maps.DeleteFunc(s.clocks, func(m genleader.Member, _ clock) bool { return !isUp(in.Members, m) })
	})
	if err == nil && in.Phase == genleader.Leading {
		if alarms, err := r.from.Alarms(ctx); err == nil {
			r.change(func(s *sampled) { s.alarms = alarms })
		}
		r.askClock(ctx, in.Members, now)
	}
	return err == nil
}

func isUp(members []genleader.MemberStatus, who genleader.Member) bool {
	return slices.ContainsFunc(members, func(m genleader.MemberStatus) bool { return m.Member == who && m.State == genleader.Up })
}

// askClock asks at most one member: the one that was asked longest ago.
func (r *Recorder) askClock(ctx context.Context, members []genleader.MemberStatus, now time.Time) {
	var next genleader.Member
	before := now.Add(-clockEvery)
	for _, m := range members {
		if asked := r.sampled.clocks[m.Member].asked; m.State == genleader.Up && m.Name != r.member && asked.Before(before) {
			next, before = m.Member, asked
		}
	}
	if next.Name == "" {
		return
	}
	c := r.sampled.clocks[next]
	c.asked = now
	if ahead, within, ok := r.from.Clock(ctx, next.Name); ok {
		c.skew, c.known = ahead-max(-within, min(ahead, within)), true // a slow answer is no skew
	}
	r.change(func(s *sampled) { s.clocks[next] = c })
}
