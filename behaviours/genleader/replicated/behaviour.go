package replicated

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"runtime/debug"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process"
)

// A broadcast is a callID and the JSON of a request. An image is the JSON of the state. Both are stored formats.
type behaviour[S, Req, Reply any] struct {
	genleader.Defaults
	state *State[S, Req, Reply]
}

var _ genleader.Pipelined = behaviour[int, int, int]{}

func (behaviour[S, Req, Reply]) DecidesInFromLeader() {}

func parse[Req any](msg []byte) (id callID, request Req, err error) {
	if len(msg) < len(id) {
		return id, request, errors.New("it was not sent by State.Call")
	}
	err = decode(msg[len(id):], &request)
	return callID(msg), request, err
}

func (behaviour[S, Req, Reply]) HandleLeaderCall(_ *genleader.Election, _ genleader.From, msg []byte) genleader.Answer {
	if _, _, err := parse[Req](msg); err != nil {
		return genleader.Reply([]byte(err.Error()))
	}
	return genleader.Broadcast(msg)
}

// FromLeader ends the group on a member that cannot read a request, because the others apply it.
func (b behaviour[S, Req, Reply]) FromLeader(_ *genleader.Election, msg []byte) []byte {
	id, request, err := parse[Req](msg)
	if err != nil {
		panic(fmt.Errorf("replicated: this program cannot read a request that the leader has accepted: %w", err))
	}
	reply, err := b.state.applyOne(request)
	waiting, _ := b.state.callers.Load(id)
	failure, isOurs := waiting.(chan error)
	if !isOurs {
		return nil
	}
	var encoded []byte // a copy, since the reply may point into the state
	if err == nil {
		if encoded, err = encode(&reply); err != nil {
			err = fmt.Errorf("replicated: the request was applied, but its reply is lost: %w", err)
		}
	}
	failure <- err
	return encoded
}

func (s *State[S, Req, Reply]) applyOne(request Req) (reply Reply, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer func() {
		if v := recover(); v != nil {
			err = &process.PanicError{Value: v, Stack: process.TakeStack()}
			if s.group != nil { // nil while Open replays the log
				s.group.Config().Logger.Error("apply panicked", slog.Any("reason", v), slog.String("stack", string(debug.Stack())))
			}
		}
	}()
	return s.apply(s.value, request)
}

func (b behaviour[S, Req, Reply]) Snapshot() (genleader.Image, error) {
	data, err := encode(b.state.value)
	if err == nil {
		err = checkSharing(b.state.value)
	}
	if err != nil {
		return nil, fmt.Errorf("replicated: the state: %w", err)
	}
	return bytes.NewReader(data), nil
}

func (b behaviour[S, Req, Reply]) Restore(r io.Reader) (install func(), err error) {
	data, err := io.ReadAll(r)
	if err != nil {
		return nil, err
	}
	value := new(S)
	if err := decode(data, value); err != nil {
		return nil, fmt.Errorf("replicated: this program cannot read the state: %w", err)
	}
	return func() {
		b.state.mu.Lock()
		defer b.state.mu.Unlock()
		b.state.value = value
	}, nil
}
