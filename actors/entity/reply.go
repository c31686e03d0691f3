package entity

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

// A reply is what a unit tells a caller. The zero value is an answer of nil.
type reply = wire.LeanReply[string]

// answered returns the reply with what an entity has said, and the error among that. The body is appended to buf. A value that cannot
// reach the caller becomes an error that voids the turn.
func answered(buf []byte, value any, err error, wantsJSON bool) (reply, error) {
	if asError, is := value.(error); is {
		value, err = nil, asError
	}
	var r reply
	if err == nil {
		r, err = packReply(buf, value, wantsJSON)
	}
	if err != nil {
		return reply{Error: process.MarshalError(err)}, err
	}
	return r, nil
}

func packReply(buf []byte, value any, wantsJSON bool) (r reply, err error) {
	r.Type, r.Body, err = pack(buf, value)
	if err == nil && wantsJSON && len(r.Body) <= maxRequest {
		_, err = wire.JSONOf(r.Type, r.Body)
	}
	switch {
	case err != nil:
		return r, fmt.Errorf("%w: %w: the entity has answered with %T: %w", ErrCrashed, process.ErrBadReply, value, err)
	case len(r.Body) > maxRequest:
		return r, fmt.Errorf("%w: the reply, a %T, has %d bytes, and may have %d", ErrTooLarge, value, len(r.Body), maxRequest)
	}
	return r, nil
}

// A refusal says why a job has no answer of its entity, and what its caller may conclude.
type refusal struct {
	outcome wire.Outcome
	why     error
}

func away(why error) *refusal      { return &refusal{wire.Outcome_OUTCOME_AWAY, why} }
func uncertain(why error) *refusal { return &refusal{wire.Outcome_OUTCOME_UNCERTAIN, why} }
func failed(why error) *refusal    { return &refusal{wire.Outcome_OUTCOME_FAILED, why} }

func (r *refusal) reply() reply { return reply{Outcome: r.outcome, Error: process.MarshalError(r.why)} }

var (
	// unchangedErrors tell a caller that no state has changed.
	unchangedErrors = []error{active.ErrNobody, process.ErrOverload, ErrUnavailable, ErrCrashed, ErrFull, ErrTooLarge, ErrTryAgain}
	// doubtfulErrors tell a caller that an outcome is unknown.
	doubtfulErrors = []error{
		active.ErrUncertain, process.ErrTimeout, process.ErrNodeDown, process.ErrNoProc, context.DeadlineExceeded, context.Canceled,
	}
)

// voids reports whether an error that an entity answers must leave nothing stored. An error that it passes on from another entity has to
// mean to its caller what it meant to the entity, and a request with an id has to stay open to another attempt.
func voids(err error, hasID bool) bool {
	if err == nil {
		return false
	}
	is := func(sentinel error) bool { return errors.Is(err, sentinel) }
	if hasID {
		return slices.ContainsFunc(unchangedErrors, is) || slices.ContainsFunc(doubtfulErrors, is)
	}
	return slices.ContainsFunc(unchangedErrors, is) && !is(active.ErrUncertain)
}

// respond sends a reply.
func respond(to process.From, r reply) {
	buf := newBuffer()
	buf.bytes = r.Append(buf.bytes)
	process.RespondEncoded(to, process.Encoded{Type: wire.ReplyType, Data: buf.bytes})
	buf.release()
}

// maxPooled is the capacity of the largest buffer that is kept for another message.
const maxPooled = 64 << 10

// A buffer holds the bytes of one call or one reply.
type buffer struct{ bytes []byte }

var buffers = sync.Pool{New: func() any { return &buffer{make([]byte, 0, 512)} }}

func newBuffer() *buffer { return buffers.Get().(*buffer) }

func (b *buffer) release() {
	if cap(b.bytes) <= maxPooled {
		b.bytes = b.bytes[:0]
		buffers.Put(b)
	}
}

// replyInJSON turns what an entity has answered, now or as it was remembered, into the reply to a call in JSON.
func replyInJSON(r reply) reply {
	if r.Outcome != wire.Outcome_OUTCOME_ANSWERED {
		return r
	}
	if len(r.Error) > 0 {
		return errorInJSON(process.UnmarshalError(r.Error))
	}
	body, err := wire.JSONOf(r.Type, r.Body)
	if err != nil {
		return errorInJSON(fmt.Errorf("%w: the request was handled, and its reply cannot be JSON: %v", process.ErrBadReply, err)) //nolint:errorlint // one sentinel
	}
	return reply{Type: jsonReply, Body: body}
}

// errorInJSON tells the entity's own errors from those that it passes on, which mean to its caller what they meant to it.
func errorInJSON(err error) reply {
	is := func(sentinel error) bool { return errors.Is(err, sentinel) }
	switch {
	case voids(err, false), is(ErrDeleted) && err.Error() == ErrDeleted.Error():
		return reply{Error: process.MarshalError(err)}
	case slices.ContainsFunc(doubtfulErrors, is):
		return reply{Error: process.MarshalError(fmt.Errorf("%w: %v", active.ErrUncertain, err))} //nolint:errorlint // one sentinel
	}
	return reply{Type: jsonRejection, Body: []byte(err.Error()), Code: process.CodeOf(err)}
}

func mayBeStored(r *refusal) bool {
	return errors.Is(r.why, errMayNotBeStored) && !errors.Is(r.why, ErrConflict)
}
