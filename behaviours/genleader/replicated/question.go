package replicated

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/process"
)

// The first byte of what Consult gets says what follows.
const (
	attendTopic   = iota // the index of a waiter, in big-endian
	questionTopic        // the name of a Question, a newline, and its encoded argument
	timeTopic            // nothing: the answer is the group's time
)

// A Question reads a part of a group's state at the leader. So a thin member need not fetch the whole state, and nothing is written to the log.
type Question[Arg, Answer any] struct {
	find   func(context.Context, *actor.ActorSystem) (*genleader.Group, ledger.Counter, error)
	name   string
	codecs machine[Arg, Answer]
}

// An answerer takes an encoded argument, and returns a result.
type answerer[S any] func(state *S, arg []byte) (result []byte)

// QuestionOf adds a question to a kind. Call it before the member starts, on servers too. The function must be quick, and must not change the
// state. QuestionOf panics if the function is nil, if the name is taken or has a newline, or if JSON would lose a part of Arg or Answer.
func QuestionOf[S, Req, Reply, Arg, Answer any](k *Kind[S, Req, Reply], name string, answer func(state *S, arg Arg) (Answer, error)) *Question[Arg, Answer] {
	if answer == nil || k.questions[name] != nil || strings.Contains(name, "\n") {
		panic(fmt.Sprintf("replicated: %s: question %q: want a function, and a new name without a newline", k.Name(), name))
	}
	seen := map[reflect.Type]bool{}
	if err := cmp.Or(check(reflect.TypeFor[Arg](), "the argument", seen), check(reflect.TypeFor[Answer](), "the answer", seen)); err != nil {
		panic(fmt.Sprintf("replicated: %s: question %q: %v", k.Name(), name, err))
	}
	q := &Question[Arg, Answer]{name: name}
	q.find = func(ctx context.Context, system *actor.ActorSystem) (*genleader.Group, ledger.Counter, error) {
		s, err := k.state(ctx, system)
		if err != nil {
			return nil, nil, err
		}
		return s.group, s.replica.group, nil
	}
	q.codecs.requests, q.codecs.replies = codecOf[Arg](), codecOf[Answer]()
	k.questions[name] = func(state *S, data []byte) (result []byte) {
		var arg Arg
		var reply Answer
		defer func() {
			if v := recover(); v != nil {
				result = q.codecs.result(thinCall, reply, &process.PanicError{Value: v})
			}
		}()
		err := decode(data, &arg)
		if err == nil {
			reply, err = answer(state, arg)
		}
		return q.codecs.result(thinCall, reply, err)
	}
	return q
}

// Ask returns the answer for a state that has every request which was acknowledged before. An error of the function works with errors.Is, but
// loses its type. If the leader's release lacks the question, the error is genleader.ErrUnsupported.
func (q *Question[Arg, Answer]) Ask(ctx context.Context, system *actor.ActorSystem, arg Arg) (answer Answer, _ error) {
	data, err := q.codecs.requests.request(&arg)
	if err != nil {
		return answer, fmt.Errorf("replicated: the argument: %w", err)
	}
	g, counter, err := q.find(ctx, system)
	if err != nil {
		return answer, err
	}
	result, err := g.Consult(ctx, slices.Concat([]byte{questionTopic}, []byte(q.name+"\n"), data))
	if err != nil {
		counter.Count(ctx, err)
		return answer, err
	}
	answer, err = q.codecs.readResult(thinCall, result)
	counter.CountAs(kindOfResult(result, err), err)
	return answer, err
}

func (b *behaviour[S, Req, Reply]) Consult(ctx context.Context, g *genleader.Group, question []byte) ([]byte, error) {
	if len(question) == 1+8 && question[0] == attendTopic {
		return b.attendance.await(ctx, g, binary.BigEndian.Uint64(question[1:])), nil
	}
	if bytes.Equal(question, []byte{timeTopic}) {
		if err := g.CatchUp(ctx); err != nil { // the time of a deposed leader may be behind
			return nil, err
		}
		return b.group.Time().UTC().MarshalBinary()
	}
	name, arg, _ := bytes.Cut(bytes.TrimPrefix(question, []byte{questionTopic}), []byte("\n"))
	answer := b.questions[string(name)]
	if answer == nil {
		return nil, fmt.Errorf("%w: the leader's program has no question %.64q", genleader.ErrUnsupported, name)
	}
	var result []byte
	err := b.read(ctx, g, func(state *S) { result = answer(state, arg) })
	return result, err
}
