package genleader

import (
	"context"
	"errors"

	outcomes "github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
)

// counter returns where the calls of this member's program to a group are counted.
func (h *Host) counter(group string) *outcomes.Counter {
	c, has := h.counters.Load(group)
	if !has {
		c, _ = h.counters.LoadOrStore(group, &outcomes.Counter{Board: process.Outcomes(h.system), Subject: outcomes.Subject{Leader: group}})
	}
	return c.(*outcomes.Counter)
}

// count takes the error of a call or read. A call that its caller has cancelled says nothing about the group.
func (h *Host) count(ctx context.Context, group string, err error) {
	if err == nil {
		h.add(group, nil)
		return
	}
	isCancelled := errors.Is(ctx.Err(), context.Canceled) && !errors.Is(context.Cause(ctx), context.DeadlineExceeded)
	switch overdue, isOverdue := errors.AsType[overdueError](err); {
	case isCancelled || errors.Is(err, ErrNotAsked):
	case isOverdue:
		go func() { h.add(group, overdue.reason()) }()
	default:
		h.add(group, err)
	}
}

func (h *Host) add(group string, err error) {
	kind, counter := kindOfOutcome(err), h.counter(group)
	if errors.Is(err, noReplyError{}) {
		kind, err = counter.Board.KindWithoutReply(group), errNoReply
	}
	counter.Tally().Add(kind, "", err)
}

func kindOfOutcome(err error) outcomes.Kind {
	switch {
	case err == nil:
		return outcomes.Answered
	case errors.Is(err, leftWaitingError{}):
		return outcomes.Rejected
	case errors.Is(err, ErrLeaderStopped):
		return outcomes.Crashed
	case errors.Is(err, ErrUncertain), errors.Is(err, ErrBehind):
		return outcomes.Unanswered
	case errors.Is(err, ErrNoLeader), errors.Is(err, ErrOverloaded):
		return outcomes.Retryable
	default:
		return outcomes.Broken
	}
}

// callCounter implements ledger.Counter. It counts nothing for a group without a Host, such as a dictionary.
type callCounter struct{ group *Group }

func (c callCounter) Count(ctx context.Context, err error) {
	if h := c.group.cfg.Host; h != nil {
		h.count(ctx, c.group.name, err)
	}
}

func (c callCounter) CountAs(kind outcomes.Kind, why error) {
	if h := c.group.cfg.Host; h != nil {
		h.counter(c.group.name).Tally().Add(kind, "", why)
	}
}
