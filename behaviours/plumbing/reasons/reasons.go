// Package reasons is not for users. It has the errors of package process that the packages below it return too.
package reasons

import (
	"errors"
)

// Each of these is the error of package process with the same name, which says what it means.
var (
	ErrShutdown    = errors.New("process: shutdown")
	ErrUnknown     = errors.New("process: ended without giving a reason")
	ErrNodeDown    = errors.New("process: connection to the node lost")
	ErrUnsupported = errors.New("process: unsupported")
)
