package entity

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/metadata"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
)

const (
	maxWaiting = 16 << 10 // calls of one Group that wait for a unit

	minPause = time.Millisecond // before the second attempt; it doubles
	maxPause = 32 * time.Millisecond

	// movingPatience is how long the call of an entity that has to move waits for a unit. That unit may be waiting for the entity.
	// In a planned stop the lateDoor rules that out, and the call waits for process.DefaultTimeout.
	movingPatience = 100 * time.Millisecond
)

// call is Call, or CallOnce if there is an id.
func call[R any](ctx context.Context, g *Group, key, id string, msg any) (R, error) {
	var none R
	value, err := g.send(ctx, key, id, msg, reflect.TypeFor[R]())
	if err != nil {
		return none, err
	}
	r, is := value.(R)
	if !is && (value != nil || reflect.TypeFor[R]().Kind() != reflect.Interface) {
		return none, fmt.Errorf("%w: from the entity %q: want %v, got %T", process.ErrBadReply, key, reflect.TypeFor[R](), value)
	}
	return r, nil
}

func (g *Group) cast(ctx context.Context, key string, msg any) error {
	_, err := g.send(ctx, key, "", msg, nil)
	return err
}

// A sending is one call or cast, with all its attempts.
type sending struct {
	*Group
	request   wire.LeanRequest[string]
	buf       *buffer // has the body and the trace of the request; each attempt and its reply use the room behind them
	deadline  time.Time
	attempted time.Time         // when the latest attempt began
	doubtful  time.Time         // when the first attempt began that may have been handled
	lostAt    active.Activation // the first one that has taken the request and has not answered
	mayBeLate bool              // the request may use the lateDoor of a unit that is stopping
	lastLost  string            // the latest one whose member was lost meanwhile; only for a request with a tag
}

// send returns what the entity has answered. A cast has no type of reply.
func (g *Group) send(ctx context.Context, key, id string, msg any, reply reflect.Type) (any, error) {
	cast := reply == nil
	if err := checkKey(key, id); err != nil {
		return nil, err
	}
	s := sending{Group: g, buf: newBuffer(), request: wire.LeanRequest[string]{Key: key, ID: id, Cast: cast}}
	defer s.buf.release()
	s.request.Tag = string(g.tagOf(ctx, id))
	name, body, err := packFor(g.name, s.buf.bytes, msg)
	if err != nil {
		return nil, fmt.Errorf("%w: %T: %w", process.ErrUnsupported, msg, err)
	}
	if len(body) > maxRequest {
		return nil, fmt.Errorf("%w: the %T has %d bytes, and may have %d", ErrTooLarge, msg, len(body), maxRequest)
	}
	ctx, way := g.beginRoute(ctx, key, cast)
	if s.buf.bytes, err = metadata.Append(ctx, body); err != nil {
		way.end(&s, wire.LeanReply[[]byte]{}, err)
		return nil, err
	}
	s.request.Type, s.request.Body, s.request.Trace = name, body, s.buf.bytes[len(body):]
	r, err := s.repeat(ctx)
	way.end(&s, r, err)
	if err != nil {
		s.noteLoss(ctx, err)
	}
	switch {
	case errors.Is(err, ErrOutlived) && !s.doubtful.IsZero():
		return nil, fmt.Errorf("entity %q of %s: %w", key, g.name, &worded{outcomeIsUnknown + err.Error(), []error{active.ErrUncertain, ErrOutlived}})
	case err != nil && s.doubtful.IsZero():
		return nil, fmt.Errorf("entity %q of %s: %w", key, g.name, err)
	case err != nil:
		return nil, fmt.Errorf("entity %q of %s: %w", key, g.name, unknownOutcome(err.Error())) // a sentinel of err would say that nothing was changed
	case len(r.Error) > 0:
		err = process.UnmarshalError(r.Error)
		s.noteLoss(ctx, err)
		return nil, err
	case string(r.Type) == jsonRejection:
		return nil, &rejection{text: string(r.Body), code: string(r.Code)}
	}
	value, err := unpackReply(r, reply, msg)
	if err != nil {
		return nil, fmt.Errorf("%w: from the entity %q: %w", process.ErrBadReply, key, err)
	}
	return value, nil
}

// unpackReply decodes a reply. If two releases have a Go type of its name, the package of the request decides.
func unpackReply(r wire.LeanReply[[]byte], expected reflect.Type, request any) (any, error) {
	if !bytes.HasPrefix(r.Type, []byte(wire.GoPrefix)) {
		return unpack(process.TypeName(r.Type), r.Body, "")
	}
	if known := gotypes.Of(expected); known != nil && known.Name == string(r.Type) {
		return known.Decode(r.Body)
	}
	return unpackGo(string(r.Type), r.Body, gotypes.PackageOf(reflect.TypeOf(request)))
}

var (
	errCallerMoves     = errors.New("the calling entity is moving to another member, and cannot wait")
	errCallerAbandoned = errors.New("the calling actor has been abandoned")
)

// repeat makes attempts until the entity has answered, or another one is of no use.
func (s *sending) repeat(ctx context.Context) (r wire.LeanReply[[]byte], err error) {
	if err := ctx.Err(); err != nil {
		return r, fmt.Errorf("%w: %w", active.ErrNobody, err)
	}
	if err := s.commitEarlierTurns(ctx); err != nil {
		return r, fmt.Errorf("%w: %w", active.ErrNobody, err)
	}
	caller, _ := ctx.Value(callerKey{}).(*slot)
	if caller != nil && caller.abandoned.Load() {
		return r, fmt.Errorf("%w: %w", active.ErrNobody, errCallerAbandoned)
	}
	now := time.Now()
	deadline, has := ctx.Deadline()
	if s.deadline = deadline; !has {
		s.deadline = now.Add(waits.Of(s.systemFor(s.request.Key)).Call)
	}
	r, again, err := s.attempt(ctx, now)
	if !again {
		return r, err
	}
	defer s.waiting.Add(-1)
	if s.waiting.Add(1) > maxWaiting {
		return r, fmt.Errorf("%w: %d calls wait for their units already: %v", process.ErrOverload, maxWaiting, err) //nolint:errorlint // one sentinel
	}
	ctx, cancel := context.WithDeadline(ctx, s.deadline)
	defer cancel()
	for pause := minPause; again; pause = min(2*pause, maxPause) {
		patience := movingPatience
		if from := cmp.Or(caller, s.caller); from != nil {
			s.mayBeLate, patience = from.lateRights(s.request.Cast)
		}
		if caller != nil && caller.isMoving() && time.Since(now) >= patience {
			return r, gaveUp(err, errCallerMoves, !s.doubtful.IsZero())
		}
		if !timing.Sleep(ctx, pause) {
			return r, gaveUp(err, context.Cause(ctx), !s.doubtful.IsZero())
		}
		if caller != nil && caller.abandoned.Load() {
			return r, fmt.Errorf("%w: %w", active.ErrNobody, errCallerAbandoned)
		}
		r, again, err = s.attempt(ctx, time.Now())
	}
	return r, err
}

func (s *sending) attempt(ctx context.Context, began time.Time) (r wire.LeanReply[[]byte], again bool, err error) {
	s.attempted = began
	target, err := s.route(dictstore.Hash(s.request.Key))
	if err != nil {
		return r, false, err
	}
	if target == nil {
		return r, true, ownership.ErrMoving
	}
	s.request.Within = int64(s.deadline.Sub(began))
	if !s.doubtful.IsZero() {
		s.request.Age = int64(began.Sub(s.doubtful))
	}
	data := s.request.Append(s.buf.bytes[len(s.buf.bytes):])
	call := process.EncodedCall{Request: process.Encoded{Type: wire.RequestType, Data: data}, Deadline: s.deadline, Buffer: data}
	isRepeatable := s.request.ID != ""
	var takenBy active.Activation
	if isRepeatable { // a member that is cut off answers nothing, so look out for a failover
		asked := target.Activation()
		takenBy = asked
		call.Abandon = func() bool { return target.Activation() != asked }
	} else if s.request.Tag != "" {
		takenBy = target.Activation()
	}
	encoded, err := target.CallEncoded(ctx, call)
	if s.mayBeLate && errors.Is(err, active.ErrNobody) {
		encoded, err = callLate(ctx, target, call, err)
	}
	r, err = replyIn(encoded, err)
	outcome := r.Outcome
	switch {
	case err == nil && outcome == wire.Outcome_OUTCOME_ANSWERED:
		return r, false, nil
	case err == nil:
		err = process.UnmarshalError(r.Error)
	case errors.Is(err, active.ErrNobody):
		outcome = wire.Outcome_OUTCOME_AWAY
	case errors.Is(err, process.ErrUnsupported):
		outcome = wire.Outcome_OUTCOME_FAILED
	case isRepeatable && ctx.Err() == nil && s.outlives(takenBy):
		target.System().Logger().Error("a request has outlived two members, and is not repeated",
			slog.String("group", s.name), slog.String("key", s.request.Key), slog.String("type", s.request.Type))
		return r, false, fmt.Errorf("%w: %s and %s", ErrOutlived, s.lostAt.Member, takenBy.Member)
	default:
		outcome = wire.Outcome_OUTCOME_UNCERTAIN
		if s.request.Tag != "" && (errors.Is(err, process.ErrNodeDown) || target.Activation() != takenBy) {
			s.lastLost = fmt.Sprint(takenBy)
		}
	}
	if err == nil {
		err = fmt.Errorf("%w: %v without a reason", process.ErrBadReply, outcome)
	}
	if outcome == wire.Outcome_OUTCOME_AWAY || outcome == wire.Outcome_OUTCOME_FAILED {
		return r, outcome == wire.Outcome_OUTCOME_AWAY, err
	}
	if s.doubtful.IsZero() {
		s.doubtful = began
	}
	return r, isRepeatable, err
}

// outlives notes that an activation has left the request without an answer, and reports whether an earlier one has too.
func (s *sending) outlives(takenBy active.Activation) bool {
	if s.lostAt == (active.Activation{}) {
		s.lostAt = takenBy
	}
	return s.lostAt != takenBy && time.Now().Before(s.deadline)
}

func replyIn(encoded process.Encoded, err error) (wire.LeanReply[[]byte], error) {
	if err == nil && encoded.Type != wire.ReplyType {
		err = fmt.Errorf("%w: the unit has answered with %q", process.ErrBadReply, encoded.Type)
	}
	if err != nil {
		return wire.LeanReply[[]byte]{}, err
	}
	return wire.ParseReply(encoded.Data)
}

// A route measures a call or a cast on the member of its sender. The zero value measures nothing.
type route struct {
	observer *entityhost.Observer
	began    time.Time
	span     trace.Span // nil unless the sender's trace is sampled
}

// beginRoute returns the context whose span the request carries.
func (g *Group) beginRoute(ctx context.Context, key string, isCast bool) (context.Context, route) {
	o := g.observer(key)
	if o == nil {
		return ctx, route{}
	}
	r := route{observer: o, began: time.Now()}
	if o.Tracer != nil && trace.SpanContextFromContext(ctx).IsSampled() {
		name := "call "
		if isCast {
			name = "cast "
		}
		ctx, r.span = o.Tracer.Start(ctx, name+g.name, trace.WithSpanKind(trace.SpanKindClient), entityAttributes(g.name, key))
	}
	return ctx, r
}

// observer returns that of the member from which the group is used; nil if there is none.
func (g *Group) observer(key string) *entityhost.Observer {
	all := observers.Load()
	if all == nil {
		return nil
	}
	return (*all)[g.systemFor(key)]
}

// systemFor returns the actor system of the member from which the group is used; nil while that member does not know the unit of the key.
func (g *Group) systemFor(key string) *actor.ActorSystem {
	system := g.system.Load()
	if system == nil {
		target, _ := g.route(dictstore.Hash(key))
		if target == nil {
			return nil
		}
		system = target.System()
		g.system.Store(system)
	}
	return system
}

// end reports all time as routing that the unit has not accounted for. If a unit has taken a call and does not say for how long, only the
// time before the last attempt counts.
func (r route) end(s *sending, answer wire.LeanReply[[]byte], err error) {
	if r.observer == nil {
		return
	}
	took := time.Since(r.began) - time.Duration(answer.Took)
	isUnaccounted := answer.Took == 0 && !s.request.Cast && !errors.Is(err, active.ErrNobody)
	if isUnaccounted {
		took = s.attempted.Sub(r.began)
	}
	took = max(took, 0)
	if r.observer.Staged != nil {
		r.observer.Staged(s.name, entityhost.StageRouting, took)
	}
	if r.span == nil {
		return
	}
	childSpan(r.observer.Tracer, r.span, entityhost.StageRouting, r.began, took)
	if err == nil && len(answer.Error) > 0 {
		err = process.UnmarshalError(answer.Error)
	}
	if err != nil {
		r.span.SetStatus(codes.Error, err.Error())
	}
	r.span.End()
}
