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

var (
	_ StopDeferrer  = (*interpreter[any, any, any])(nil)
	_ Unmade        = hostapi.Unmade{}
	_ PrimedMailbox = (*hostapi.PrimedMailbox)(nil)
)
