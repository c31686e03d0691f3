//go:build !race

package likeness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/behaviours/process"
)

const (
	patience  = 9 * time.Second  // of a caller
	afterglow = 12 * time.Second // for which a program is watched after its last step
)

// An entrance is where messages from outside are sent.
type entrance struct {
	system *actor.ActorSystem
	pid    *actor.PID
	target *active.Target // nil on bare Proto.Actor, where a call is a future
}

// A batch is unpacked by the mailbox.
type batch []any

func (b batch) GetMessages() []any { return b }

// An answeredBatch is what PubSub delivers.
type answeredBatch struct{ batch }

func (answeredBatch) GetAutoResponse(actor.Context) any { return note("batch done") }

// runScript returns when the program has come to rest.
func (p *play) runScript(enter func(step) entrance) {
	p.began = time.Now()
	var steps sync.WaitGroup
	for _, st := range p.steps {
		time.Sleep(time.Until(p.began.Add(st.at)))
		if p.isBare && p.isPastComparison() { // a pool without workers would panic in its sender
			break
		}
		steps.Go(func() { p.send(st, enter(st)) })
	}
	time.Sleep(afterglow)
	p.differs(scriptEnds)
	steps.Wait()
	p.cancelTimers()
}

func (p *play) send(st step, e entrance) {
	root, msg, sequence := e.system.Root, p.message(st), fmt.Sprint("reply to ", st.id)
	switch st.way {
	case "call":
		if reply, err := p.call(st, e, patience); err == nil { // see callFails
			p.record(sequence, p.describe(reply))
		}
		return
	case "send":
		root.Send(e.pid, msg)
		return
	case "header":
		root.Send(e.pid, &actor.MessageEnvelope{Header: map[string]string{"trace": "7"}, Message: msg})
		return
	case "request":
		client := root.SpawnPrefix(actor.PropsFromFunc(func(c actor.Context) { p.record(sequence, p.describe(c.Message())) }), "client")
		root.RequestWithCustomSender(e.pid, msg, client)
		return
	case "touch":
		msg = &actor.Touch{}
	case "batch":
		msg = batch{msg}
	case "answered batch":
		msg = answeredBatch{batch{msg}}
	}
	reply, err := root.RequestFuture(e.pid, msg, patience).Result()
	p.record(sequence, p.describe(reply), err)
}

func (p *play) call(st step, e entrance, within time.Duration) (reply any, err error) {
	if e.target == nil {
		reply, err = e.system.Root.RequestFuture(e.pid, p.message(st), within).Result()
	} else {
		ctx, cancel := context.WithTimeout(context.Background(), within)
		defer cancel()
		reply, err = active.Call[any](ctx, e.target, p.message(st))
	}
	if errors.Is(err, active.ErrNobody) || errors.Is(err, process.ErrOverload) || (errors.Is(err, process.ErrNoProc) && !errors.Is(err, active.ErrUncertain)) {
		defer p.lock()()
		p.notDone[st.id] = err
	}
	if _, isAnswer := reply.(*wrapperspb.StringValue); err == nil && !isAnswer {
		return nil, fmt.Errorf("the reply is %v", reply)
	}
	return reply, err
}

// judgeService calls along the way of the last message, until a call succeeds or an alarm names the pair.
func (p *play) judgeService(e entrance, hasAlarm func() bool) {
	const calls, every = 180, 500 * time.Millisecond
	var way []deed
	if len(p.steps) > 0 {
		way = slices.DeleteFunc(slices.Clone(p.steps[len(p.steps)-1].deeds), func(d deed) bool { return passes[d.verb] == nil })
	}
	var err error
	for i := range calls {
		if _, err = p.call(step{id: 100 + i, deeds: way}, e, 3*time.Second); err == nil || (i%5 == 4 && hasAlarm()) {
			return
		}
		time.Sleep(every)
	}
	defer p.lock()()
	p.find("silent outage", "%d calls have failed without an alarm: %v", calls, err)
}
