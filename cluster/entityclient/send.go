package entityclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/admin"
)

// A sending is one call with all its attempts. Each attempt has the caller's whole deadline, because a slow handler and a silent member
// look the same. Only a request with an id is with several members at once.
type sending struct {
	*Client
	request  admin.EntityCall
	outcomes chan outcome // has room for one of each member
	asked    map[int]bool // the members whose outcome is awaited
	at       int          // the member to ask next
	attempts int
	lost     int   // attempts during which the member has gone
	doubt    error // the error of the first attempt that may have taken effect
	last     error
}

type outcome struct {
	member int
	reply  []byte
	err    error
}

// send makes attempts until the entity has answered, or another one is of no use.
func (c *Client) send(ctx context.Context, request admin.EntityCall) ([]byte, error) {
	deadline, has := ctx.Deadline()
	if !has {
		deadline = time.Now().Add(process.DefaultTimeout)
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	s := &sending{Client: c, request: request, outcomes: make(chan outcome, len(c.members)), asked: map[int]bool{}, at: int(c.first.Load())}
	ended := ctx.Done()
	for next := s.ask(ctx); next != nil || len(s.asked) > 0; {
		select {
		case <-next:
			next = s.ask(ctx)
		case <-ended: // the attempts under way end by themselves, and say whether they may have taken effect
			ended = nil
		case o := <-s.outcomes:
			if o.err == nil || isAny(o.err, entity.ErrRejected, entity.ErrDeleted, entity.ErrReusedID, entity.ErrOutlived) {
				return o.reply, o.err
			}
			if ctx.Err() == nil && s.outlives(o.err) {
				return nil, fmt.Errorf("%w: %w", entity.ErrOutlived, o.err)
			}
			next = s.afterFailure(o)
		}
		if ctx.Err() != nil {
			next = nil
		}
	}
	return nil, cmp.Or(s.doubt, s.last)
}

// ask begins an attempt at a member that has none. It returns when the next is due if no outcome comes first; nil means never.
func (s *sending) ask(ctx context.Context) (next <-chan time.Time) {
	for s.asked[s.at] {
		s.passOver(s.at)
	}
	member := s.at
	s.asked[member] = true
	s.attempts++
	go func() {
		reply, err := s.members[member].CallEntity(ctx, s.request)
		s.outcomes <- outcome{member, reply, err}
	}()
	if s.request.ID == "" || len(s.asked) == len(s.members) {
		return nil
	}
	deadline, _ := ctx.Deadline()
	return time.After(max(time.Until(deadline)/2, time.Second))
}

// outlives counts a member that has taken the request and has said nothing, and reports whether it is the second.
func (s *sending) outlives(err error) bool {
	if _, hasAnswered := errors.AsType[*admin.Refusal](err); !hasAnswered && errors.Is(err, admin.ErrUncertain) {
		s.lost++
	}
	return s.lost > 1
}

// afterFailure returns when the next attempt is due; nil means never.
func (s *sending) afterFailure(o outcome) (next <-chan time.Time) {
	delete(s.asked, o.member)
	s.last = o.err
	isUncertain := errors.Is(o.err, admin.ErrUncertain)
	if isUncertain && s.doubt == nil {
		s.doubt = o.err
	}
	mayPass := isUncertain || isAny(o.err, admin.ErrUnreachable, admin.ErrNotDone, admin.ErrOverloaded, admin.ErrNotJoined, admin.ErrNotFound)
	if mayPass {
		s.passOver(o.member)
	}
	switch {
	case s.doubt != nil && errors.Is(o.err, entity.ErrTryAgain):
		return time.After(roundPause)
	case !mayPass, isUncertain && s.request.ID == "":
		return nil
	case s.attempts%len(s.members) != 0:
		return time.After(0)
	case s.doubt != nil || len(s.asked) > 0: // only a doubt is worth asking all members again
		return time.After(roundPause)
	}
	return nil
}

// passOver has this call, and later ones, go on at the member after the given one.
func (s *sending) passOver(member int) {
	s.at = (member + 1) % len(s.members)
	s.first.CompareAndSwap(int64(member), int64(s.at))
}

func isAny(err error, sentinels ...error) bool {
	return slices.ContainsFunc(sentinels, func(sentinel error) bool { return errors.Is(err, sentinel) })
}
