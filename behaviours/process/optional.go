package process

// A StopDeferrer is an actor that may need its messages in order to end, as a supervisor does.
type StopDeferrer interface{ DefersStop() bool }

// A CastFailer is a genserver. CastError returns the error with which it has answered the latest message, if that was a cast.
type CastFailer interface{ CastError() error }

// A Terminator is an actor of this package. HasTerminatePanicked is for its own turn, after its end.
type Terminator interface{ HasTerminatePanicked() bool }

var (
	_ StopDeferrer = (*interpreter[any, any, any])(nil)
	_ Terminator   = (*interpreter[any, any, any])(nil)
)
