package entity

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

const (
	maxWaiting = 16 << 10 // calls of one Group that wait for a unit

	minPause = time.Millisecond // before the second attempt; it doubles
	maxPause = 32 * time.Millisecond

	// followAfter is when an attempt that can be repeated begins to look out for a failover. A member that is cut off answers nothing.
	followAfter = 100 * time.Millisecond
)

// A Group is the way to the entities of a group, from one member. It is for any goroutine. Make it once and keep it.
type Group struct {
	name    string
	find    func(unit string) (*active.Target, error)
	routes  atomic.Pointer[routes]
	waiting atomic.Int32
}

// routes are the units of one version of the specification.
type routes struct {
	copies  int
	changed <-chan struct{}
	units   []atomic.Pointer[active.Target] // by copy; nil until it is needed
}

// In returns the way to the entities of a group. Find is the method Active of a node.Node or a gendactest.Member, or the method Group of
// an app.Context.
//
//	accounts := entity.In("accounts", n.Active)
func In(group string, find func(unit string) (*active.Target, error)) *Group {
	return &Group{name: group, find: find}
}

// copiesOf finds a group by its first unit, whose name depends on the number of copies. That may change between two looks.
func copiesOf(find func(string) (*active.Target, error), group string) (active.Copies, error) {
	var errs []error
	for _, number := range []int{1, onlyCopy, 1} {
		target, err := find(unitName(group, number))
		if err == nil && target.Copies() == nil {
			err = errors.New("its source does not know the copies")
		}
		if err == nil {
			return target.Copies(), nil
		}
		errs = append(errs, err)
	}
	return nil, fmt.Errorf("entity: %q is no group with copies and one application: %w; %w", group, errs[0], errs[1])
}

// route returns the unit of a key as this member knows it; nil if the specification is changing.
func (g *Group) route(h uint64) (*active.Target, error) {
	r := g.routes.Load()
	if r == nil || r.outdated() {
		copies, err := copiesOf(g.find, g.name)
		if err != nil {
			return nil, err
		}
		r = &routes{}
		r.copies, r.changed = copies.Count()
		if r.copies == 0 {
			return nil, fmt.Errorf("entity: %q is no group with copies", g.name)
		}
		r.units = make([]atomic.Pointer[active.Target], r.copies+1)
		g.routes.Store(r)
	}
	number := copyOf(h, r.copies)
	if target := r.units[number].Load(); target != nil {
		return target, nil
	}
	target, err := g.find(unitName(g.name, number))
	if err != nil {
		return nil, nil
	}
	target = target.AtOnce()
	r.units[number].Store(target)
	return target, nil
}

func (r *routes) outdated() bool {
	select {
	case <-r.changed:
		return true
	default:
		return false
	}
}

// Call asks the entity of a key, and returns its answer. It waits while the key moves, until ctx ends or for process.DefaultTimeout. The
// request is handled at most once. Keys have up to 512 bytes. Requests and replies are protobuf messages, or nil.
//
// An error that the entity answers keeps its text, and what errors.Is finds of the sentinels of process.RegisterError. With
// active.ErrUncertain the call may have taken effect. With active.ErrNobody, process.ErrOverload and the errors of this package it has
// changed no state.
func Call[R any](ctx context.Context, g *Group, key string, req proto.Message) (R, error) {
	reply, err := g.send(ctx, key, "", req, false)
	return replyOf[R](key, reply, err)
}

// CallOnce is Call for a request that has an id of up to 128 bytes. It goes on across a failover. The reply is stored together with the
// state, and every call with the same key and id gets that reply for Config.Remember. So repeat it after active.ErrUncertain.
//
// The state changes once. The actor may see the request again if its first handling was not stored.
func CallOnce[R any](ctx context.Context, g *Group, key, id string, req proto.Message) (R, error) {
	if id == "" {
		return replyOf[R](key, nil, errors.New("entity: CallOnce needs a request id; without one, use Call"))
	}
	reply, err := g.send(ctx, key, id, req, false)
	return replyOf[R](key, reply, err)
}

// Cast sends a message to the entity of a key. It returns when the unit has queued it, with the errors of Call. Messages of one goroutine
// are handled in order. A cast is lost if its unit stops or moves first.
func (g *Group) Cast(ctx context.Context, key string, msg proto.Message) error {
	_, err := g.send(ctx, key, "", msg, true)
	return err
}

func replyOf[R any](key string, reply *wire.Reply, err error) (R, error) {
	var none R
	if err == nil {
		err = process.UnmarshalError(reply.GetError())
	}
	if err != nil {
		return none, err
	}
	value, err := unpack(reply.GetType(), reply.GetBody())
	if err != nil {
		return none, fmt.Errorf("%w: from the entity %q: %w", process.ErrBadReply, key, err)
	}
	r, is := value.(R)
	if !is && (value != nil || reflect.TypeFor[R]().Kind() != reflect.Interface) {
		return none, fmt.Errorf("%w: from the entity %q: want %v, got %T", process.ErrBadReply, key, reflect.TypeFor[R](), value)
	}
	return r, nil
}

// A sending is one call or cast, with all its attempts.
type sending struct {
	*Group
	key, id, kind string
	body          []byte
	cast          bool
	doubtful      time.Time // when the first attempt began that may have been handled
}

func (g *Group) send(ctx context.Context, key, id string, msg any, cast bool) (*wire.Reply, error) {
	if err := checkKey(key, id); err != nil {
		return nil, err
	}
	kind, body, err := pack(nil, msg)
	if err != nil {
		return nil, fmt.Errorf("%w: %T: %w", process.ErrUnsupported, msg, err)
	}
	if _, has := ctx.Deadline(); !has {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, process.DefaultTimeout)
		defer cancel()
	}
	s := sending{Group: g, key: key, id: id, kind: kind, body: body, cast: cast}
	reply, err := s.repeat(ctx)
	switch {
	case err == nil:
		return reply, nil
	case s.doubtful.IsZero():
		return nil, fmt.Errorf("entity %q of %s: %w", key, g.name, err)
	}
	return nil, fmt.Errorf("entity %q of %s: %w: %v", key, g.name, active.ErrUncertain, err) //nolint:errorlint // its sentinel would say that nothing was changed
}

// repeat makes attempts until the entity has answered, or another one is of no use.
func (s *sending) repeat(ctx context.Context) (*wire.Reply, error) {
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("%w: %w", active.ErrNobody, err)
	}
	for pause := minPause; ; pause = min(2*pause, maxPause) {
		reply, again, err := s.attempt(ctx)
		if !again {
			return reply, err
		}
		if pause == minPause {
			defer s.waiting.Add(-1)
			if s.waiting.Add(1) > maxWaiting {
				return nil, fmt.Errorf("%w: %d calls wait for their units already: %v", process.ErrOverload, maxWaiting, err) //nolint:errorlint // one sentinel
			}
		}
		if !sleep(ctx, pause) {
			return nil, fmt.Errorf("%w: %v: %w", active.ErrNobody, err, context.Cause(ctx)) //nolint:errorlint // one sentinel
		}
	}
}

func (s *sending) attempt(ctx context.Context) (reply *wire.Reply, again bool, err error) {
	target, err := s.route(hash(s.key))
	if err != nil {
		return nil, false, err
	}
	if target == nil {
		return nil, true, errMoving
	}
	began := time.Now()
	deadline, _ := ctx.Deadline()
	req := &wire.Request{Key: []byte(s.key), Id: []byte(s.id), Type: s.kind, Body: s.body, Cast: s.cast, Within: int64(deadline.Sub(began))}
	if !s.doubtful.IsZero() {
		req.Age = int64(began.Sub(s.doubtful))
	}
	if s.id != "" {
		var done func()
		ctx, done = untilFailover(ctx, target)
		defer done()
	}
	reply, err = active.Call[*wire.Reply](ctx, target, req)
	outcome := reply.GetOutcome()
	switch {
	case err == nil && outcome == wire.Outcome_OUTCOME_ANSWERED:
		return reply, false, nil
	case err == nil:
		err = process.UnmarshalError(reply.GetError())
	case errors.Is(err, active.ErrNobody):
		outcome = wire.Outcome_OUTCOME_AWAY
	case errors.Is(err, process.ErrUnsupported):
		outcome = wire.Outcome_OUTCOME_FAILED
	default:
		outcome = wire.Outcome_OUTCOME_UNCERTAIN
	}
	if outcome == wire.Outcome_OUTCOME_AWAY || outcome == wire.Outcome_OUTCOME_FAILED {
		return nil, outcome == wire.Outcome_OUTCOME_AWAY, err
	}
	if s.doubtful.IsZero() {
		s.doubtful = began
	}
	return nil, s.id != "", err
}

// untilFailover returns a context that also ends when the unit has left its present activation.
func untilFailover(ctx context.Context, target *active.Target) (context.Context, func()) {
	ctx, cancel := context.WithCancel(ctx)
	asked := target.Activation()
	timer := time.AfterFunc(followAfter, func() {
		for now := range target.Follow(ctx) {
			if now != asked {
				cancel()
			}
		}
	})
	return ctx, func() {
		timer.Stop()
		cancel()
	}
}
