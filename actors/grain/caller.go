package grain

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity"
)

// WithContext gives the call of a kind that has moved the baggage, the span, the headers of entity.WithHeader and the end of a context.
// Put it behind cluster.WithContext, if you use both.
func WithContext(ctx context.Context) cluster.GrainCallOption {
	return func(config *cluster.GrainCallConfig) { config.Context = withContext{config.Context, ctx} }
}

type withContext struct {
	actor.SenderContext
	ctx context.Context
}

// contextOf returns the context of a call. A grain that calls with its own actor.Context passes its span and baggage on.
func contextOf(sender actor.SenderContext) context.Context {
	switch sender := sender.(type) {
	case withContext:
		return withRootHeader(sender.ctx, sender.SenderContext)
	case actor.Context:
		if e := entity.From(sender); e != nil {
			return context.WithoutCancel(e.Context()) // a future may outlive the message
		}
	}
	return withRootHeader(context.Background(), sender)
}

func withRootHeader(ctx context.Context, sender actor.SenderContext) context.Context {
	if root, is := sender.(*actor.RootContext); is {
		return withHeader(ctx, root.MessageHeader().ToMap())
	}
	return ctx
}

func withHeader(ctx context.Context, header map[string]string) context.Context {
	for key, value := range header {
		ctx = entity.WithHeader(ctx, key, value)
	}
	return ctx
}

// A future is the result of RequestFuture: a pointer in older versions of Proto.Actor, and an interface in newer ones.
type future interface{ Result() (any, error) }

type requestFuture[F future] = func(cluster.Context, string, string, any, ...cluster.GrainCallOption) (F, error)

// A caller is the cluster.Context that generated clients call.
type caller[F future] struct {
	router       *Router
	cluster      *cluster.Cluster
	former       cluster.Context
	formerFuture requestFuture[F]
}

// newCaller lets the compiler infer F.
func newCaller[F future](r *Router, c *cluster.Cluster, former cluster.Context, formerFuture requestFuture[F]) *caller[F] {
	return &caller[F]{r, c, former, formerFuture}
}

// Request implements cluster.Context. It never repeats the call of an entity.
func (c *caller[F]) Request(identity, kind string, msg any, options ...cluster.GrainCallOption) (any, error) {
	call, err := c.begin(identity, kind, options)
	if err != nil {
		return nil, err
	}
	if call.entities == nil {
		defer call.route.leave()
		return c.former.Request(identity, kind, msg, options...)
	}
	reply, err := call.send(msg).Result()
	if failure := call.failure.Load(); failure != nil {
		return nil, *failure
	}
	return reply, err
}

// RequestFuture implements cluster.Context. If the call of an entity fails, the future's result is a *cluster.GrainErrorResponse.
func (c *caller[F]) RequestFuture(identity, kind string, msg any, options ...cluster.GrainCallOption) (result F, err error) {
	call, err := c.begin(identity, kind, options)
	if err != nil {
		return result, err
	}
	if call.entities == nil {
		defer call.route.leave()
		return c.formerFuture(c.former, identity, kind, msg, options...)
	}
	result, _ = call.send(msg).(F)
	return result, nil
}

// begin waits while the kind is held.
func (c *caller[F]) begin(identity, kind string, options []cluster.GrainCallOption) (_ *call, err error) {
	config := cluster.NewGrainCallOptions(c.cluster)
	for _, option := range options {
		option(config)
	}
	next := &call{
		route: c.router.route(kind), system: c.cluster.ActorSystem, sender: config.Context, identity: identity,
		ctx: contextOf(config.Context), deadline: time.Now().Add(config.Timeout),
	}
	ctx, cancel := context.WithDeadline(next.ctx, next.deadline)
	defer cancel()
	if next.entities, err = next.route.enter(ctx); err != nil {
		return nil, fmt.Errorf("grain: %s: %w", kind, err)
	}
	if next.entities == nil && c.cluster.IdentityLookup == nil {
		next.route.leave()
		return nil, fmt.Errorf("grain: %w: the kind %s has not been moved, and Proto.Actor's cluster is not started", active.ErrNobody, kind)
	}
	return next, nil
}

// A call is one request for a grain. It is the process that the request is sent to, so that the sender's middleware sees the request.
type call struct {
	route    *route
	entities *entity.Group // nil: the call is for Proto.Actor's cluster
	system   *actor.ActorSystem
	sender   actor.SenderContext
	identity string
	ctx      context.Context
	deadline time.Time
	pid      *actor.PID
	failure  atomic.Pointer[error] // why there is no reply of the grain
}

var _ actor.Process = (*call)(nil)

var lastCall atomic.Uint64

// futureMargin lets the entity's call fail before the future, because that error says whether anything was done.
const futureMargin = time.Second

func (c *call) send(msg any) future {
	timeout := max(0, time.Until(c.deadline)) + futureMargin
	c.pid, _ = c.system.ProcessRegistry.Add(c, "gendac-grain-call/"+strconv.FormatUint(lastCall.Add(1), 36))
	defer c.system.ProcessRegistry.Remove(c.pid)
	return c.sender.RequestFuture(c.pid, msg, timeout)
}

// SendUserMessage implements actor.Process.
func (c *call) SendUserMessage(_ *actor.PID, envelope any) {
	header, msg, sender := actor.UnwrapEnvelope(envelope)
	ctx := c.ctx
	if header != nil {
		ctx = withHeader(ctx, header.ToMap())
	}
	go func() {
		reply, err := c.ask(ctx, msg)
		if err != nil {
			c.failure.Store(&err)
			reply = cluster.NewGrainErrorResponse(reasonOf(err), err.Error())
		}
		c.system.Root.Send(sender, reply)
	}()
}

func (c *call) ask(ctx context.Context, msg any) (any, error) {
	request, is := msg.(proto.Message)
	if !is {
		return nil, fmt.Errorf("grain: %T is no protobuf message", msg)
	}
	ctx, cancel := context.WithDeadline(ctx, c.deadline)
	defer cancel()
	reply, err := entity.Call[any](ctx, c.entities, c.identity, request)
	if err != nil {
		return nil, err
	}
	return unwrapError(reply)
}

func reasonOf(err error) string {
	if errors.Is(err, active.ErrNobody) {
		return cluster.ErrorReason_UNAVAILABLE
	}
	return cluster.ErrorReason_UNKNOWN
}

// SendSystemMessage implements actor.Process.
func (*call) SendSystemMessage(*actor.PID, any) {}

// Stop implements actor.Process.
func (*call) Stop(*actor.PID) {}
