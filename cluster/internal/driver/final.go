package driver

import "errors"

// cannotStartStatus is osproc.CannotStartStatus.
const cannotStartStatus = 78

type finalError struct{ error }

func (e finalError) Unwrap() error { return e.error }

// Final marks the error of a start that has left nothing behind, and that another attempt on this machine would repeat.
func Final(err error) error { return finalError{err} }

// IsFinal says whether Final has marked an error.
func IsFinal(err error) bool {
	_, is := errors.AsType[finalError](err)
	return is
}
