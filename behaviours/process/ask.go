package process

import (
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/buffers"
	"github.com/gendac/gendac/behaviours/plumbing/gotypes"
)

// Ask is Call for actors: it sends req and does not wait. The request keeps its order among the caller's other messages
// to the target, and the answer among the target's other messages to the caller.
//
// wrap turns the reply or the error into a message, which the caller receives once, at the latest after timeout. The
// errors are those of Call. wrap may run in any goroutine and must not block. If the caller's incarnation ends first, the
// answer is dropped.
func Ask[R any](ctx actor.Context, to *actor.PID, req any, timeout time.Duration, wrap func(reply R, err error) (msg any)) {
	a := newAsker(ctx)
	a.wrap = func(out outcome) any { return wrap(replyOf[R](to, req, out)) }
	a.late = func() error { return fmt.Errorf("%w: call of %T to %s after %v", ErrTimeout, req, to.GetId(), timeout) }
	p := planeOf(ctx.ActorSystem())
	switch {
	case timeout <= 0:
		a.expired()
	case to != nil && !p.local(to):
		p.askRemote(a, to, req, timeout)
	default:
		p.ask(a, to, req, timeout)
	}
}

// asker is an actor that handles other messages while it waits for an answer.
type asker struct {
	life *life  // nil for a plain actor
	id   uint64 // among its timers and asks
	self *actor.PID
	proc actor.Process
	wrap func(outcome) any
	late func() error
}

var _ waiter = (*asker)(nil)

func newAsker(ctx actor.Context) *asker {
	a := &asker{self: ctx.Self()}
	l, ours := lifeOf(ctx)
	if !ours {
		a.proc, _ = ctx.ActorSystem().ProcessRegistry.Get(ctx.Self())
		return a
	}
	l.lastTimer++
	a.life, a.id, a.proc = l, l.lastTimer, l.proc
	if l.asks == nil {
		l.asks = make(map[uint64]*relay)
	}
	l.asks[a.id] = nil
	return a
}

// keep lets the end of the asker's incarnation end the ask.
func (a *asker) keep(r *relay) {
	if a.life != nil {
		a.life.asks[a.id] = r
	}
}

func (a *asker) answered(out outcome) (bool, error) {
	a.tell(out)
	return true, out.err
}

func (a *asker) tell(out outcome) {
	msg := a.wrap(out)
	if a.life != nil {
		msg = &fired{owner: a.life, id: a.id, msg: msg}
	}
	a.proc.SendUserMessage(a.self, msg)
}

func (a *asker) expired() { a.tell(outcome{err: a.late()}) }

func (a *asker) closed(r *relay) {
	if r.port != nil {
		r.port.Forget(r.ref.Seq)
	}
}

func (p *plane) ask(a *asker, to *actor.PID, req any, timeout time.Duration) {
	proc, ok := p.system.ProcessRegistry.GetLocal(to.GetId())
	if !ok {
		a.tell(outcome{err: fmt.Errorf("%w: call of %T to %s", ErrNoProc, req, to.GetId())})
		return
	}
	r := p.newRelay(p.newRef(), a, to, proc)
	a.keep(r)
	r.call(req, timeout)
}

func (p *plane) askRemote(a *asker, to *actor.PID, req any, timeout time.Duration) {
	t := p.connection.Load()
	if t == nil {
		a.tell(outcome{err: fmt.Errorf("%w: call of %T to %s: %w", ErrNodeDown, req, to, errNoCarrier)})
		return
	}
	body, buf, err := encodePayload(req)
	if err != nil {
		gotypes.UsesOf(p.system).NoteFailure(err)
		a.tell(outcome{err: fmt.Errorf("process: call to %s: %w", to, err)})
		return
	}
	defer buffers.Put(buf)
	r := &relay{plane: p, port: t.port, ref: p.newRef(), waiter: a, to: to}
	r.open.Store(true)
	a.keep(r)
	t.port.Call(r, r.ref.Seq, to, body, timeout)
	r.arm(timeout)
}
