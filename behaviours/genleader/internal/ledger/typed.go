package ledger

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
)

// Typed is what a behaviour of package replicated offers to its group beyond the public callbacks. Types and the last two methods also run
// outside of the group's turn. A reply of its HandleDown says why it cannot take the end of a process before other types are in effect.
type Typed interface {
	// IgnoresEndsOfProcesses is true if the ledger need not list processes.
	IgnoresEndsOfProcesses() bool

	// Types describes this program's state and requests.
	Types() []byte
	// NextTypes returns the types that a leader puts into effect beside replicas with other Types, or without any if all have the leader's.
	// With needsState, replicas may differ in a part of the state, and the leader's has to replace theirs.
	NextTypes(others [][]byte) (next []byte, needsState bool)
	// ProposedTypes tells a leader the types that will be in effect for its next broadcasts.
	ProposedTypes(types []byte)
	// HasMoreStateThan reports whether a program with other Types lacks a part of this program's state.
	HasMoreStateThan(types []byte) bool
	// TakeTypes tells a replica the types in effect.
	TakeTypes(types []byte)
	// CanCompare is false while this program lacks a part of the state that digests cover.
	CanCompare() bool
	// HasAppliedInPart reports whether this replica has applied a broadcast without a part of the state that digests cover.
	HasAppliedInPart() bool

	// Proposed tells a leader which version will apply its next broadcasts.
	Proposed(version int)
	// NextDue returns when a leader has to call Due; zero for never.
	NextDue() time.Time
	// Due returns the broadcasts that the passing of time causes.
	Due() [][]byte
	// TakesEntries is true if some version can read the time, set timers and leave callers waiting.
	TakesEntries() bool
	// Pending counts the waiters and timers.
	Pending() Pending
	// Timers yields the timers, the earliest first.
	Timers(yield func(name string, at time.Time) bool)
	// EndWaits returns the broadcasts that make all waiting callers give up.
	EndWaits() [][]byte
	// NeedsCurrentState is true if the leader must have applied all of its broadcasts before it handles a call.
	// Such calls must not depend on each other's broadcasts, unless their requests are equal.
	NeedsCurrentState(request []byte) bool

	// Trouble returns why the version in effect seems broken, if it does, or else an error that wraps memory.ErrNearlyFull, or nil.
	Trouble(version int) error
	// Attach is called before the start. The group counts the leader calls that fail, and the behaviour all other outcomes.
	Attach(Group)
}

// Pending is what a Typed behaviour holds beside the user's state.
type Pending struct {
	Waiters, Timers int
	LatestStamp     time.Time
}

// A Group is what a Typed behaviour gets from its group beyond the public methods. It is safe for any goroutine.
type Group interface {
	Counter
	// Time returns the group's time.
	Time() time.Time
	// Insist repeats a leader call in the background until it is answered, or the member ends. The call must be idempotent, and is not counted.
	Insist(request []byte)
	// Cast gives a message to HandleCast of this replica.
	Cast(msg any)
}

type callerKey struct{}

// Outlasting returns a context that does not end with a caller's. Its calls stay bound to the caller's session.
func Outlasting(caller context.Context) context.Context {
	return context.WithValue(context.WithoutCancel(caller), callerKey{}, caller)
}

// CallerContext returns the argument of Outlasting for a context from there, and any other context as it is.
func CallerContext(ctx context.Context) context.Context {
	if caller, has := ctx.Value(callerKey{}).(context.Context); has {
		return caller
	}
	return ctx
}

// A DroppedFieldsError is returned by Snapshot if the image would lose stored values of a field that this program lacks.
type DroppedFieldsError struct {
	Doubt   error       // names a value whose place in the state is not known
	Without io.WriterTo // the image without any such field
}

func (e *DroppedFieldsError) Error() string {
	return fmt.Sprintf("a snapshot would lose values of a field that this release lacks, so the log is kept. Start a release that has the field "+
		"on the servers that have the state, even if one that cannot join holds up their rollout. "+
		"Or give up all fields that this one lacks: gendac group adopt GROUP --from MEMBER (%v)", e.Doubt)
}

// A Counter counts how the calls of this member's program end, for alarms and canaries.
type Counter interface {
	// Count takes nil, or an error of package genleader.
	Count(ctx context.Context, err error)
	CountAs(kind outcome.Kind, why error)
}
