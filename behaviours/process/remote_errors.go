package process

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
	"github.com/gendac/gendac/behaviours/process/internal/protocol"
	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// RemoteError is an error that came from another member. errors.Is finds the same sentinels in it as in the original, if
// both members know them: those of this package, the two of package context, and those given to RegisterError.
type RemoteError struct {
	Text   string // of the original
	codes  []string
	ending Ending
}

func (e *RemoteError) Error() string { return e.Text }

// Ending is the original's.
func (e *RemoteError) Ending() Ending { return e.ending }

// Is reports whether the original was target.
func (e *RemoteError) Is(target error) bool {
	known := vocabulary.snapshot()
	for _, code := range e.codes {
		if known[code] == target {
			return true
		}
	}
	return false
}

// ownErrors are registered from the start.
var ownErrors = map[string]error{
	"normal": ErrNormal, "shutdown": ErrShutdown, "killed": ErrKilled, "unknown": ErrUnknown,
	"noproc": ErrNoProc, "nodedown": ErrNodeDown, "timeout": ErrTimeout, "badreply": ErrBadReply,
	"unsupported": ErrUnsupported, "overload": ErrOverload, "nametaken": ErrNameTaken, "gendac/forwarded": ErrForwarded,
	"gendac/context/canceled": context.Canceled, "gendac/context/deadline": context.DeadlineExceeded,
}

// vocabulary has the errors that members share, by their codes.
var vocabulary = &words{errs: ownErrors}

type words struct {
	mu   sync.RWMutex
	errs map[string]error // replaced, never changed
}

func (w *words) snapshot() map[string]error {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return w.errs
}

// RegisterError lets errors.Is find a sentinel in errors that come from other members. Every member must register it
// under the same code, best in an init function. It panics if the code is taken.
func RegisterError(code string, sentinel error) {
	w := vocabulary
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, twice := w.errs[code]; twice {
		panic(fmt.Sprintf("process: RegisterError(%q): the code is taken", code))
	}
	errs := maps.Clone(w.errs)
	errs[code] = sentinel
	w.errs = errs
}

// CodeOf returns the code that a program has given to a sentinel of err with RegisterError, or the least if there are several. It is empty
// if err has only sentinels of gendac, or none.
func CodeOf(err error) string {
	for _, code := range failureOf(err).GetCodes() {
		if ownErrors[code] == nil && !strings.HasPrefix(code, "gendac/") {
			return code
		}
	}
	return ""
}

// failureOf encodes an error.
func failureOf(err error) *wire.Failure {
	if err == nil {
		return nil
	}
	f := &wire.Failure{Text: strings.ToValidUTF8(err.Error(), "\uFFFD"), Ending: int32(EndingOf(err))}
	f.Codes = appendRemoteCodes(nil, err)
	for code, sentinel := range vocabulary.snapshot() {
		if errors.Is(err, sentinel) {
			f.Codes = append(f.Codes, code)
		}
	}
	slices.Sort(f.Codes)
	f.Codes = slices.Compact(f.Codes)
	if exit, ok := err.(*ExitError); ok { //nolint:errorlint // one that is wrapped is a text
		f.Exit = &wire.Exit{
			Address: exit.Who.GetAddress(), Id: exit.Who.GetId(), Taken: exit.Taken, Reason: failureOf(exit.Reason),
		}
	}
	return f
}

// appendRemoteCodes appends the codes of every RemoteError that err wraps. A member thus passes on sentinels that it does not know itself.
func appendRemoteCodes(codes []string, err error) []string {
	switch err := err.(type) { //nolint:errorlint // errors.As would stop at the first
	case *RemoteError:
		return append(codes, err.codes...)
	case interface{ Unwrap() error }:
		return appendRemoteCodes(codes, err.Unwrap())
	case interface{ Unwrap() []error }:
		for _, wrapped := range err.Unwrap() {
			codes = appendRemoteCodes(codes, wrapped)
		}
	}
	return codes
}

// errorOf decodes an error. A bare sentinel becomes itself.
func errorOf(f *wire.Failure) error {
	if f == nil {
		return nil
	}
	if x := f.GetExit(); x != nil {
		return &ExitError{Who: actor.NewPID(x.GetAddress(), x.GetId()), Taken: x.GetTaken(), Reason: errorOf(x.GetReason())}
	}
	known := vocabulary.snapshot()
	for _, code := range f.GetCodes() {
		if s, ok := known[code]; ok && s.Error() == f.GetText() {
			return s
		}
	}
	return &RemoteError{Text: f.GetText(), codes: f.GetCodes(), ending: Ending(f.GetEnding())}
}

// A carriedError is an error that is sent as a message, as by ctx.Respond(err).
type carriedError struct{ err error }

const carriedErrorName = "process.error"

// Carried implements Carried.
func (m carriedError) Carried() (as string, body any) { return carriedErrorName, failureOf(m.err) }

func init() {
	CarryAs(carriedErrorName, func(body any) any {
		failure, _ := body.(*wire.Failure)
		return errorOf(failure)
	})
}

// encodePayload is protocol.EncodePayload. An error whose type is not declared crosses as the error of a call does.
func encodePayload(msg any) (protocol.Payload, *[]byte, error) {
	payload, buf, err := protocol.EncodePayload(msg)
	if sent, isError := msg.(error); isError && errors.Is(err, gotypes.ErrUndeclared) {
		return protocol.EncodePayload(carriedError{sent})
	}
	return payload, buf, err
}

// ErrorOf implements protocol.Local.
func (*connection) ErrorOf(f *wire.Failure) error { return errorOf(f) }

// FailureOf implements protocol.Local. Actors of this system have the address in it by which other members know them.
func (t *connection) FailureOf(err error) *wire.Failure {
	f := failureOf(err)
	if t.beside == nil {
		return f
	}
	for x := f.GetExit(); x != nil; x = x.GetReason().GetExit() {
		if t.plane.local(actor.NewPID(x.GetAddress(), x.GetId())) {
			x.Address = t.beside.address
		}
	}
	return f
}
