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
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/gendac/gendac/behaviours/process/internal/wire"
)

// A Carried message is a behaviour's envelope that can cross members: it travels as its name and its body. With CarryAs
// the behaviour registers how the other member makes an envelope of them.
type Carried interface {
	Carried() (as string, body any)
}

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

// vocabulary is what members share: the names of errors and of envelopes.
var vocabulary = &words{
	errs:      ownErrors,
	envelopes: map[string]func(any) any{},
}

type words struct {
	mu        sync.RWMutex
	errs      map[string]error // replaced, never changed
	envelopes map[string]func(any) any
}

func (w *words) snapshot() map[string]error {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return w.errs
}

func (w *words) envelope(as string) (func(any) any, bool) {
	w.mu.RLock()
	defer w.mu.RUnlock()
	f, ok := w.envelopes[as]
	return f, ok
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

// CarryAs registers how to rebuild the envelope of this name around a body from another member; see Carried. Call it in an init
// function. It panics if the name is empty or taken.
func CarryAs(as string, wrap func(body any) any) {
	w := vocabulary
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, twice := w.envelopes[as]; twice || as == "" {
		panic(fmt.Sprintf("process: CarryAs(%q): the name is empty or taken", as))
	}
	w.envelopes[as] = wrap
}

// A payload is a message as it crosses members.
type payload struct {
	as   string // the name of its envelope, if it is Carried
	body Encoded
}

// typeURLPrefix is what a protobuf Any has before the name of its message.
const typeURLPrefix = "type.googleapis.com/"

// encode puts a message, which must be a protobuf message or nil, into the empty buffer.
func (b *buffer) encode(msg any) (payload, error) {
	var out payload
	if c, ok := msg.(Carried); ok {
		out.as, msg = c.Carried()
	}
	if msg == nil {
		return out, nil
	}
	m, ok := msg.(proto.Message)
	if !ok {
		return payload{}, fmt.Errorf("%w: %T is no protobuf message, and only those cross members", ErrUnsupported, msg)
	}
	var err error
	if out.body, err = Encode(b.bytes, m); err != nil {
		return payload{}, fmt.Errorf("%w: %T: %w", ErrUnsupported, msg, err)
	}
	b.bytes = out.body.Data
	return out, nil
}

func (p payload) decode() (any, error) {
	msg, err := p.body.Decode()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnsupported, err)
	}
	if p.as == "" {
		return msg, nil
	}
	wrap, ok := vocabulary.envelope(p.as)
	if !ok {
		return nil, fmt.Errorf("%w: envelope %.200q", ErrUnsupported, p.as)
	}
	return wrap(msg), nil
}

// outcome decodes a reply.
func (p payload) outcome() outcome {
	value, err := p.decode()
	if err != nil {
		return outcome{err: fmt.Errorf("%w: %w", ErrBadReply, err)}
	}
	return outcome{value: value}
}

// wire returns the payload for a wire.Frame. It shares the bytes of the message.
func (p payload) wire() *wire.Payload {
	out := &wire.Payload{As: p.as}
	if p.body.Type != "" {
		out.Value = &anypb.Any{TypeUrl: typeURLPrefix + p.body.Type, Value: p.body.Data}
	}
	return out
}

func payloadOf(in *wire.Payload) payload {
	url := in.GetValue().GetTypeUrl()
	name := url[strings.LastIndexByte(url, '/')+1:]
	return payload{as: in.GetAs(), body: Encoded{Type: name, Data: in.GetValue().GetValue()}}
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
