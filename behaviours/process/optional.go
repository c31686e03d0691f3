package process

import "github.com/gendac/gendac/behaviours/internal/hostapi"

// A StopDeferrer is an actor that may need its messages in order to end, as a supervisor does.
type StopDeferrer interface{ DefersStop() bool }

// An Unmade stands in for an actor whose producer has panicked. See WithDeferredProducerPanic.
type Unmade interface{ ProducerPanic() any }

// A PrimedMailbox is a mailbox of WithPrimedMailbox. IsDefault reports whether the Props have chosen no mailbox.
type PrimedMailbox interface{ IsDefault() bool }

// A CastFailer is a genserver. CastError returns the error with which it has answered the latest message, if that was a cast.
type CastFailer interface{ CastError() error }

// A Terminator is an actor of this package. HasTerminatePanicked is for its own turn, after its end.
type Terminator interface{ HasTerminatePanicked() bool }

// A Reclaimer is an invoker of a mailbox of this package. Reclaim gets each message that is left when the actor has ended. After true the
// message has been taken care of, and is not refused.
type Reclaimer interface{ Reclaim(msg any) bool }

var (
	_ StopDeferrer  = (*interpreter[any, any, any])(nil)
	_ Terminator    = (*interpreter[any, any, any])(nil)
	_ Unmade        = hostapi.Unmade{}
	_ PrimedMailbox = (*hostapi.PrimedMailbox)(nil)
)
