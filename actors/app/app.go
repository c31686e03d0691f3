// Package app is what an application sees of the cluster that starts it, fails it over and takes it over.
//
// The recommended application is an ordinary actor or supervision tree, declared with Pair, Pool or Singleton of package cluster/program:
//
//	program.Pair("billing", actor.PropsFromProducer(newBilling))
//
// In the actor, [From] returns the [Context] of its role, and [StartOf] says why it has started. Put long work into [Context.Go], and keep
// state in [Context.Dict]. [Props] describes how the actor is run.
//
// For code that is no actor, implement [App]: embed [Defaults], write Start, and give program.Pair a func() App.
//
// An instance is one value of App on one member:
//
//	          Start{Role: Standby}               Start{Role: Active}
//	new value ------------------> standby ------------------------> active
//	    |                            ^                                |
//	    |  Start{Role: Active}       | Start{Role: Standby}           | Stop -> handover bytes
//	    +-------------------------------------- active                v
//	                                 +--------------------------- quiesced (acts no more, still in memory)
//
// A standby that becomes active gets a second Start on the same value, and no Stop between. Otherwise a role ends with Stop, or with the
// method of a [Demoter] or a [Detacher] in its place. Stop does not run if the process is killed. An instance that crashes is thrown away:
// its successor is a new value, started with Kind Restart.
//
// The methods of an instance run one at a time, except for Health, Lag, Probe and Depose. Those run concurrently with the others, as does
// the work of Context.Go, so guard what they share.
//
// Every entry into a role has its own Context, which is cancelled, and stops being Active, before Stop is called. An
// active application asks Context.Active right before each act that must not happen twice in the cluster, for example a
// message to the outside world. That check costs no lock, no message and no allocation; it is false as soon as the role is
// left, the member's lease has ended, or the lease ended once and was granted again.
//
// Promised: a Context is never Active again once it was left or its lease term ended;
// a panic in a callback is an error of that instance, not of the process. Not promised: an act that began just
// before the lease ended may still be on its way afterwards. To refuse it, the receiver compares Context.Epoch, which
// only rises, and refuses lower ones.
package app

import "github.com/gendac/gendac/behaviours/process"

// MaxHandover is how many bytes one instance may hand over. The handover is meant for small state, such as a counter or a
// name. Store larger state where the successor can read it.
const MaxHandover = 64 << 10

// An App is one instance of an application. Embed Defaults to implement only Start. Write one for code that is no actor; give an actor
// to program.Pair as it is.
//
// Callbacks may block; each is bounded by a timeout of the controller, after which the instance is abandoned: its Context
// is left, its mailbox closed, and a late return is ignored. Callbacks must not retain another entry's Context.
type App interface {
	// Start enters the role s.Role. It returns when the role is taken up: an error, or a panic, means that it was not.
	// It is called again on the same value when a standby becomes active and when a quiesced instance becomes standby
	// or active. Work that goes on after Start returned belongs in Context.Go.
	Start(ctx *Context, s Start) error

	// Stop leaves the role that ctx was entered with. ctx is cancelled and not Active by then. After Stop returned
	// nothing of that role may act any more. The handover bytes of an active instance travel to its successor's Start;
	// those of a standby are dropped. A handover of more than MaxHandover bytes is dropped and reported, and the
	// successor starts without it. If the handovers of all applications of a group do not fit into one record together,
	// the largest are dropped. An error means that the instance cannot be reused; it is reported, and its handover is
	// dropped.
	//
	// The handover of a planned stop is kept until a start takes it. After a failure of this application or the end of its lease, the next
	// Start has none, although its Kind may be Takeover. What must not be lost belongs in Context.Dict.
	Stop(ctx *Context) (handover []byte, err error)

	// Receive handles a message sent to the instance's PID, in the order of arrival. ctx is that of the latest
	// entry, which may have been left already while the instance is quiesced. What was sent to the active instance by its name (package
	// active) comes only while the role is held. A call is a *process.Request, and is answered with process.Respond, now or later.
	Receive(ctx *Context, msg any)
}

// A Phaser is an App that starts in phases, as the group's specification names them.
type Phaser interface {
	// Phase is called after Start for each phase, in order, in either role. A phase begins when all applications of the unit on this
	// member have ended the one before; the first, when their Starts have returned. The unit runs when the last has ended. An error, and
	// a panic, is a failed start. Each phase may take as long as Start.
	Phase(ctx *Context, name string, s Start) error
}

// Defaults implements the optional part of App: Stop hands over nothing, Receive ignores every message and refuses every call.
type Defaults struct{}

// Stop returns no handover and no error.
func (Defaults) Stop(*Context) ([]byte, error) { return nil, nil }

// Receive ignores msg. A call it answers with process.ErrUnsupported.
func (Defaults) Receive(_ *Context, msg any) {
	if call, is := msg.(*process.Request); is {
		process.Respond(call.From, nil, process.ErrUnsupported)
	}
}

// A Registry names the applications a member is able to run. Each call of a constructor returns a fresh value. Write one only for
// a specification of your own; otherwise prefer Groups of program.Program.
type Registry map[string]func() App
