package entity

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/turn"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
)

var outcomes = [...]entityhost.Outcome{
	outcome.Answered: entityhost.Answered, outcome.Rejected: entityhost.Rejected, outcome.Broken: entityhost.Broken, outcome.Crashed: entityhost.Broken,
	outcome.Retryable: entityhost.Retryable, outcome.Deferred: entityhost.Retryable, outcome.Unanswered: entityhost.Retryable,
}

var (
	brokenErrors    = []error{errNoGroup, ErrUnavailable, ErrFull, ErrTooLarge, process.ErrUnsupported}
	retryableErrors = []error{ErrTryAgain, process.ErrOverload, active.ErrNobody}
)

// kindOf classifies the error of a handler, or of a refusal that has changed nothing.
func kindOf(err error) outcome.Kind {
	is := func(sentinel error) bool { return errors.Is(err, sentinel) }
	switch {
	case err == nil:
		return outcome.Answered
	case is(ErrCrashed):
		return outcome.Crashed
	case slices.ContainsFunc(brokenErrors, is):
		return outcome.Broken
	case slices.ContainsFunc(retryableErrors, is) || slices.ContainsFunc(doubtfulErrors, is):
		return outcome.Retryable
	}
	return outcome.Rejected
}

// countOutcome is for any goroutine. Only the first outcome of a job counts.
func countOutcome(u *unit, key string, j *job, kind outcome.Kind, why error) {
	if j.name == operationType || !j.isCounted.CompareAndSwap(false, true) {
		return
	}
	if kind == outcome.Retryable && j.kind == turn.Durable {
		kind = outcome.Deferred
	}
	u.local.tally.Add(kind, key, why)
	if o := u.member.observer.Load(); o != nil && o.Ended != nil {
		o.Ended(u.group, outcomes[kind])
	}
}

// count takes the end of a job that has a slot.
func (j *job) count(how wire.Outcome, why error) {
	switch s := j.slot; {
	case how == wire.Outcome_OUTCOME_UNCERTAIN && why != nil:
		countOutcome(s.unit, s.key, j, outcome.Broken, why)
	case how != wire.Outcome_OUTCOME_AWAY:
		countOutcome(s.unit, s.key, j, kindOf(why), why)
	}
}

func (j *job) countReply(r *reply) {
	var why error
	if len(r.Error) > 0 {
		why = process.UnmarshalError(r.Error)
	}
	j.count(r.Outcome, why)
}

var errCallerGone = errors.New("entity: the entity has not answered within its caller's deadline")

// countExpired counts the calls whose callers have given up. Their jobs may last for Config.Timeout, and then even succeed.
func countExpired(u *unit) {
	u.mu.Lock()
	defer u.mu.Unlock()
	now := u.clock()
	for _, s := range u.watched {
		kind := outcome.Unanswered // the actor has put the call off
		if s.busy {
			kind = outcome.Broken
		}
		for _, j := range slices.Concat(s.open, s.queue) {
			if j.kind == turn.Call && now-j.came >= j.within {
				countOutcome(u, s.key, j, kind, errCallerGone)
			}
		}
	}
}

// judgeCalls closes a sample of the group's outcomes each second, until ctx ends.
func judgeCalls(ctx context.Context, local *localGroup) {
	for timing.Sleep(ctx, time.Second) {
		units := local.allUnits()
		for _, u := range units {
			countExpired(u)
		}
		local.drifts.refill()
		if v, hasChanged := local.tally.Close(time.Now()); hasChanged && len(units) > 0 {
			v.Log(units[0].role.Logger(), local.group)
		}
	}
}

func addOutcomes(g *entityhost.GroupStats, r outcome.Report) {
	v := r.All
	g.Outcomes = r
	g.Recent, g.RecentFailed, g.RecentFailedKeys = v.Counts.Total(), v.Counts.Failed(), v.Keys
	switch v.Code {
	case outcome.Failing:
		g.CallsFailing = entityhost.Trouble{Key: v.Key, Since: v.Since, Why: v.String()}
	case outcome.OneKey:
		g.KeyFailing = entityhost.Trouble{Key: v.Key, Since: v.Since, Why: v.String()}
	case outcome.Well:
	}
}
