// Package process gives Proto.Actor's actors what OTP processes have: exit reasons, monitors, links, names, calls that never hang,
// and timers that can be cancelled reliably.
//
// Ask an actor with [Call], answer with [Respond], and learn of its end with [Monitor]. To write an actor that has all of this, use
// package genserver or genstatem, or give a pure state machine to [Props].
//
//	            Lift              Step               Perform
//	mailbox ----------> event ----------> effects ----------> sends, spawns, timers, Exit
//	                                |
//	                              State (fresh in every incarnation)
//
// An actor made with Props ends in one of three ways: Exit (its own reason), a stop from outside (ErrShutdown), or a
// panic anywhere in its code (*PanicError). In each case Terminate runs once, taken calls are answered with *ExitError,
// queued calls with an error that is ErrNoProc, other queued messages become dead letters (protoactor's event), and every
// monitor gets exactly one Down, in the user lane, after everything the actor sent to that watcher before. A panic also reaches the parent's
// supervision as a *PanicError; an actor without a parent is not restarted.
//
// Promised: a caller that has given up receives no reply. A cancelled timer is never handled. Neither is a Down for an
// earlier incarnation of the watcher, or of a monitor that was taken back.
//
// Not promised: an actor that never returns from Receive cannot be ended. A plain protoactor actor gives no reason
// (ErrUnknown), and its restarts are not reported. Call, Monitor, Link, Inspect and Send reach other members after
// Connect; names, protoactor's Watch and its Stop do not.
package process

// EnvelopeVersion is the version of Envelope that this code writes. A receiver refuses a newer one and survives it.
const EnvelopeVersion = 1

//go:generate sh -c "protoc --plugin=protoc-gen-go=$DOLLAR(go tool -n protoc-gen-go) -I gendac/process/v1=. --go_out=module=github.com/gendac/gendac/behaviours/process:. *.proto"
