package app

import (
	"reflect"
	"regexp"
	"runtime/debug"
	"strconv"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/process"
)

// A step is one accepted message on its way through a tree.
type step struct {
	actor *treeActor
	kind  reflect.Type // nil until it is known, for a message that was under way when the backlog began
	cause *step        // the step whose handler has sent the message; nil if the message was there at the beginning
}

// hasPassed reports whether the step or one of its causes is a message of a kind to an actor.
func (s *step) hasPassed(a *treeActor, kind reflect.Type) bool {
	for ; s != nil; s = s.cause {
		if s.actor == a && s.kind == kind {
			return true
		}
	}
	return false
}

// A feed is the messages of one kind that come to one actor during a backlog.
type feed struct {
	step     *step // the latest that was accepted; nil if none was
	messages int
	hasStray bool
	stray    any // the latest one
}

// verifyEvery limits the cost of a long backlog, since reading a stack takes longer than most messages. Of a feed that has had this many
// accepted messages and no stray, only one in this many is verified.
const verifyEvery = 64

func (f *feed) isTrusted() bool {
	return !f.hasStray && f.messages > verifyEvery && f.messages%verifyEvery != 0
}

// post puts a message into an actor's mailbox, and notes whether that is accepted work. It runs in the sender's goroutine.
func (b *backlog) post(to *treeActor, msg any, isSystem bool) {
	q, isAccepted := b.classify(to, msg, isSystem)
	if !isAccepted {
		to.cell.Enqueue(msg, isSystem)
		return
	}
	defer func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		q.posting--
		if !isSystem {
			q.dueTo = q.finished + 1 + max(to.backlog(), 0) // the actor may be in a message, or about to begin one
		}
		b.owe(q)
	}()
	to.cell.Enqueue(msg, isSystem)
}

func (b *backlog) classify(to *treeActor, msg any, isSystem bool) (_ *queue, isAccepted bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.isClosed {
		return nil, false
	}
	q, kind := b.queueOf(to), kindOf(msg)
	f := q.feedOf(kind)
	f.messages++
	if !isSystem {
		q.arrived++
	}
	if !f.isTrusted() {
		b.mu.Unlock()
		address := handlerOnStack()
		b.mu.Lock()
		sender := b.queues[address]
		next := b.nextStep(sender, to, kind)
		if next == nil {
			f.hasStray = true
			if !isSystem {
				q.noteStray(f, bodyOf(msg), sender)
			}
			return nil, false
		}
		f.step = next
	}
	q.posting++
	b.owe(q)
	return q, true
}

func (q *queue) feedOf(kind reflect.Type) *feed {
	if q.feeds == nil {
		q.feeds = map[reflect.Type]*feed{}
	}
	if q.feeds[kind] == nil {
		q.feeds[kind] = &feed{}
	}
	return q.feeds[kind]
}

// nextStep returns the step of a message that an actor's handler sends, or nil if the message is a stray. It runs in that handler's goroutine.
func (b *backlog) nextStep(sender *queue, to *treeActor, kind reflect.Type) *step {
	if sender == nil || sender.turn == nil {
		return nil
	}
	if b.guard.declared.FinishBacklog {
		return &step{actor: to, kind: kind}
	}
	if sender.turn.kind == nil {
		sender.turn.kind = kindOf(sender.actor.ctx.Message())
	}
	if sender.turn.hasPassed(to, kind) {
		return nil
	}
	return &step{actor: to, kind: kind, cause: sender.turn}
}

func (q *queue) noteStray(f *feed, body any, sender *queue) {
	if sender != nil && sender.turn != nil {
		q.circled++
	}
	if isSame(body, f.stray) || isTimestamp(body) {
		q.ticks++
	}
	f.stray, q.hasStrays = body, true
	q.isPoller = sender == q && (q.actor.isRestless.Load() || isSame(body, bodyOf(q.actor.ctx.Message())))
}

// leastTicks is how many ticks show a rate.
const leastTicks = 3

// isSurplusTick reports whether the message that the actor has just taken is one of the ticks that keep its mailbox filled. Jobs may equal
// a tick, so nothing is skipped while the actor makes headway.
func (q *queue) isSurplusTick(body any) bool {
	f := q.feeds[reflect.TypeOf(body)]
	isTick := f != nil && f.hasStray && (isSame(body, f.stray) || isTimestamp(body))
	return isTick && q.ticks >= max(leastTicks, q.finished-q.skipped)
}

// isTimestamp reports whether a message is a time.Time, or a struct of just one.
func isTimestamp(body any) bool {
	t := reflect.TypeOf(body)
	if t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t != nil && t.Kind() == reflect.Struct && t.NumField() == 1 {
		t = t.Field(0).Type
	}
	return t != nil && t.ConvertibleTo(reflect.TypeFor[time.Time]())
}

// handlerFrame finds the receiver of the innermost treeActor.receive or treeActor.invokeSystem.
var handlerFrame = regexp.MustCompile(`app\.\(\*treeActor\)\.(?:receive|invokeSystem)\(0x([0-9a-f]+)`)

// handlerOnStack returns the address of the actor whose handler runs in this goroutine, or zero. Only the stack tells a handler from a
// timer: both may send through the actor's context, or through the root.
func handlerOnStack() uintptr {
	found := handlerFrame.FindSubmatch(debug.Stack())
	if found == nil {
		return 0
	}
	address, _ := strconv.ParseUint(string(found[1]), 16, 64)
	return uintptr(address)
}

// bodyOf returns a message as its sender has written it.
func bodyOf(msg any) any {
	if p, is := msg.(*posted); is {
		msg = &p.envelope
	}
	msg = actor.UnwrapEnvelopeMessage(msg)
	if call, is := msg.(*process.Request); is {
		return call.Body
	}
	return msg
}

func kindOf(msg any) reflect.Type { return reflect.TypeOf(bodyOf(msg)) }

// isSame is a == b, and false for nil and for values that cannot be compared.
func isSame(a, b any) bool { return a != nil && reflect.ValueOf(a).Comparable() && a == b }
