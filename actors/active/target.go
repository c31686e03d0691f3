package active

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/plumbing/doors"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
)

var (
	// ErrNobody says that no instance was active, or that its member could not be reached. Nothing has handled the message.
	ErrNobody = errors.New("active: nobody is active")
	// ErrUncertain says that an instance may have handled the call, or may yet: it has ended, or did not answer in time.
	ErrUncertain = genleader.ErrUncertain
)

func init() {
	process.RegisterError("gendac/active/nobody", ErrNobody)
	process.RegisterError("gendac/uncertain", ErrUncertain)
}

// A new activation wakes a call that waits. A door that opens or a link that returns does not, so the call also looks again after minPause,
// then after twice as long, up to maxPause.
const (
	minPause = 250 * time.Microsecond
	maxPause = 4 * time.Millisecond
)

// A Source is what this member knows of one instance. Its methods ask nobody and do not block.
type Source interface {
	// Activation returns the present one.
	Activation() Activation
	// Address returns the address that the PIDs of a member have. It is false if the member cannot be reached now.
	Address(member string) (string, bool)
	// Changed returns a channel that is closed when the activation may have changed, or this member ends. After that end it returns nil.
	Changed() <-chan struct{}
}

// A Target addresses the active instance of an application, wherever it runs. It is safe for concurrent use, and needs no closing.
type Target struct {
	system   *actor.ActorSystem
	source   Source
	instance string
	atOnce   bool
	routers  *Routers
	types    *gotypes.Uses
	latest   *atomic.Pointer[locatedDoor] // to save allocations
}

type locatedDoor struct {
	at     location
	pid    *actor.PID
	isLost func() bool // nil for a door of this member, and without a cluster
}

// New returns the target for an instance, GROUP/APPLICATION or GROUP/COPY/APPLICATION. Its router is one of routers.
func New(system *actor.ActorSystem, instance string, source Source, routers *Routers) *Target {
	return &Target{system: system, instance: instance, source: source, routers: routers, types: gotypes.UsesOf(system), latest: new(atomic.Pointer[locatedDoor])}
}

// AtOnce returns a copy of the target whose calls fail with ErrNobody at once if no instance is active, instead of waiting.
func (t *Target) AtOnce() *Target {
	now := *t
	now.atOnce = true
	return &now
}

// System returns the actor system from which the target is reached.
func (t *Target) System() *actor.ActorSystem { return t.system }

// String returns the name of the instance.
func (t *Target) String() string { return t.instance }

// PID returns the address of the current activation, or false if there is none. The PID does not follow a failover; Router does.
func (t *Target) PID() (*actor.PID, bool) {
	at, ok := t.locate()
	if !ok {
		return nil, false
	}
	return t.doorAt(at), true
}

// A location is where one activation is reached.
type location struct {
	address string
	epoch   uint64
}

func (t *Target) locate() (location, bool) {
	now := t.source.Activation()
	if now == (Activation{}) {
		return location{}, false
	}
	address, ok := t.source.Address(now.Member)
	return location{address, now.Epoch}, ok
}

// isPlaced reports whether the cluster has chosen a member, also one that cannot be reached.
func (t *Target) isPlaced() bool { return t.source.Activation() != Activation{} }

func (t *Target) doorAt(at location) *actor.PID {
	return actor.NewPID(at.address, doors.ID(t.instance, at.epoch))
}

// present is PID for calls, which share one PID for each activation.
func (t *Target) present() (*locatedDoor, bool) {
	at, ok := t.locate()
	if !ok {
		return nil, false
	}
	known := t.latest.Load()
	if known == nil || known.at != at {
		known = &locatedDoor{at: at, pid: t.doorAt(at)}
		if cluster, knows := t.source.(ClusterFacts); knows && !process.IsLocal(t.system, known.pid) {
			known.isLost = func() bool { return cluster.IsLost(at.epoch) }
		}
		t.latest.Store(known)
	}
	return known, true
}

// CallEncoded is Call by process.CallEncoded. It makes one attempt: it fails with ErrNobody at once if nobody is active, or if the
// instance has left its role before it handled the request.
func (t *Target) CallEncoded(ctx context.Context, call process.EncodedCall) (process.Encoded, error) {
	if door, ok := t.present(); ok {
		reply, err := process.CallEncoded(ctx, t.system, door.pid, call)
		if err = t.judge(door.pid, err); !errors.Is(err, errElsewhere) {
			return reply, err
		}
	}
	return process.Encoded{}, t.nobody()
}

// Call asks the active instance, and returns its answer. It waits while nobody is active, and asks the next one if the first has left its
// role before it handled the request. All of it takes at most as long as ctx says, or process.DefaultTimeout. A call whose
// instance has failed over without an answer ends within 100 ms, with ErrUncertain.
//
// An actor answers with ctx.Respond, and an app.App with process.Respond. Requests and replies that cross members are protobuf messages, or
// types of process.RegisterTypes. Errors: ErrNobody; ErrUncertain, which is also process.ErrBadReply if the reply cannot be used; process.ErrUnsupported;
// what the instance answered, unchanged.
func Call[R any](ctx context.Context, t *Target, req any) (R, error) {
	began := time.Now()
	reply, err := attempt[R](ctx, t, req) // it has the default timeout by itself, which saves most calls a context
	switch {
	case !errors.Is(err, errElsewhere):
		return reply, err
	case t.atOnce:
		return reply, t.nobody()
	}
	ctx, cancel := t.bounded(ctx, began)
	defer cancel()
	for again := t.retries(); again.wait(ctx); {
		if reply, err = attempt[R](ctx, t, req); !errors.Is(err, errElsewhere) {
			return reply, err
		}
	}
	return reply, fmt.Errorf("%w: %w", t.nobody(), context.Cause(ctx))
}

// attempt calls the present activation once.
func attempt[R any](ctx context.Context, t *Target, req any) (reply R, err error) {
	door, ok := t.present()
	if !ok {
		return reply, errElsewhere
	}
	reply, err = callDoor[R](ctx, t.system, door, req)
	if err == nil {
		t.types.Note(reply)
	} else {
		t.report(door.pid, err)
	}
	return reply, t.judge(door.pid, err)
}

// report tells a door of a failure that its own member has not seen.
func (t *Target) report(door *actor.PID, err error) {
	_, isAnswer := errors.AsType[*process.RemoteError](err)
	isBadReply := errors.Is(err, process.ErrBadReply)
	if !isAnswer && !process.IsLocal(t.system, door) && (isBadReply || errors.Is(err, gotypes.ErrUndeclared)) {
		t.system.Root.Send(door, doors.FailureReport{Why: err.Error(), WasAnswered: isBadReply})
	}
}

// retries paces the tries to reach an instance.
type retries struct {
	source  Source
	changed <-chan struct{} // from before the latest try; nil before the first wait, which is short
	pause   time.Duration
}

func (t *Target) retries() retries { return retries{source: t.source, pause: minPause} }

// wait returns when another try is due, or false when ctx ends.
func (r *retries) wait(ctx context.Context) bool {
	select {
	case <-r.changed:
		r.pause = minPause
	case <-time.After(r.pause):
		r.pause = min(2*r.pause, maxPause)
	case <-ctx.Done():
		return false
	}
	r.changed = r.source.Changed()
	return true
}

// errElsewhere says that the call may be sent to the next activation.
var errElsewhere = errors.New("active: not handled")

// An unreached error matches ErrNobody. It has its own text, because an instance may well be active.
type unreached string

func (e unreached) Error() string { return string(e) }
func (unreached) Unwrap() error   { return ErrNobody }

// nobody says why no instance has got a message.
func (t *Target) nobody() error {
	if source, knows := t.source.(ClusterFacts); knows && source.IsLeaderless() {
		return unreached("active: this member has no leader, and finds no active instance of " + t.instance)
	}
	if member := t.source.Activation().Member; member != "" {
		if _, isReached := t.source.Address(member); !isReached {
			return unreached("active: " + t.instance + " is placed on " + member + ", which this member cannot reach")
		}
	}
	return fmt.Errorf("%w: %s", ErrNobody, t.instance)
}

// An unanswered call matches ErrUncertain and its cause. It has its own text, because that of ErrUncertain names genleader.
type unanswered struct {
	instance string
	cause    error
}

func (e *unanswered) Error() string {
	if errors.Is(e.cause, process.ErrBadReply) {
		return fmt.Sprintf("active: %s has handled the call, but its reply cannot be used: %v", e.instance, e.cause)
	}
	return fmt.Sprintf("active: %s has not answered, and may have handled the call: %v", e.instance, e.cause)
}

func (e *unanswered) Unwrap() []error {
	if errors.Is(e.cause, ErrNobody) { // the instance has crashed on the error of a call of its own
		return []error{ErrUncertain}
	}
	return []error{ErrUncertain, e.cause}
}

// judge says what the error of a call to one activation means.
func (t *Target) judge(pid *actor.PID, err error) error {
	if err == nil {
		return nil
	}
	exit, unsent := (*process.ExitError)(nil), (*process.UnsentError)(nil)
	switch {
	case errors.As(err, &unsent) && unsent.To.Equal(pid):
		return errElsewhere
	case errors.As(err, &exit) && exit.Who.GetId() == pid.GetId():
		if !exit.Taken && err == error(exit) { //nolint:errorlint // a wrapped exit is the handler's answer
			return errElsewhere
		}
		return &unanswered{t.instance, err}
	case errors.Is(err, process.ErrForwarded), errors.Is(err, process.ErrTimeout), errors.Is(err, process.ErrNodeDown), errors.Is(err, context.Canceled),
		errors.Is(err, process.ErrBadReply):
		return &unanswered{t.instance, err}
	default:
		return err
	}
}

func (t *Target) bounded(ctx context.Context, began time.Time) (context.Context, context.CancelFunc) {
	if _, has := ctx.Deadline(); has {
		return ctx, func() {}
	}
	return context.WithDeadline(ctx, began.Add(waits.Of(t.system).Call))
}

// Send sends a message to the active instance, and does not wait. It fails with ErrNobody if nobody is active. Otherwise the message is on its
// way, and may be lost with the activation. To reach another member it must be a protobuf message or a declared type: any other is dropped by the
// sender's transport, which logs an error.
func (t *Target) Send(msg any) error {
	pid, ok := t.PID()
	if !ok {
		return t.nobody()
	}
	t.system.Root.Send(pid, msg)
	return nil
}
