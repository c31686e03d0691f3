// Package farerror takes an error to another member of the same program, so that errors.Is finds the same sentinels in it.
package farerror

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

// Pack returns nil for nil.
func Pack(err error) *wire.Failure {
	if err == nil {
		return nil
	}
	f := &wire.Failure{Text: []byte(err.Error()), Causes: appendCauses(nil, err)}
	if panicked, is := errors.AsType[*process.PanicError](err); is {
		f.Panic = fmt.Append([]byte{}, panicked.Value)
	}
	return f
}

func appendCauses(causes [][]byte, err error) [][]byte {
	switch wrapper := err.(type) { //nolint:errorlint // this is the walk through the tree
	case nil:
		return causes
	case interface{ Unwrap() error }:
		causes = appendCauses(causes, wrapper.Unwrap())
	case interface{ Unwrap() []error }:
		for _, cause := range wrapper.Unwrap() {
			causes = appendCauses(causes, cause)
		}
	}
	return append(causes, describe(err))
}

func describe(err error) []byte { return fmt.Appendf(nil, "%T %v", err, err) }

// Unpack returns an error that matches each error with the type and text of one in the original's tree. It returns nil for nil.
func Unpack(f *wire.Failure) error {
	if f == nil {
		return nil
	}
	return unpacked{f}
}

type unpacked struct{ failure *wire.Failure }

func (e unpacked) Error() string { return string(e.failure.GetText()) }

func (e unpacked) Is(target error) bool {
	wanted := describe(target)
	return slices.ContainsFunc(e.failure.GetCauses(), func(cause []byte) bool { return bytes.Equal(cause, wanted) })
}

func (e unpacked) Unwrap() error {
	if e.failure.Panic == nil {
		return nil
	}
	return &process.PanicError{Value: string(e.failure.GetPanic())}
}
