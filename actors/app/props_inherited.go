package app

import (
	"reflect"
	"slices"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/plumbing/hostapi"
)

// inheritedMail is what the top actor of a restart handles before its mailbox. The mail has passed a mailbox already, and another one might
// block, drop or unpack it. So each message is handled in a probe, and what the mailbox gives out meanwhile goes behind the mail.
type inheritedMail struct {
	top        *treeActor
	left       atomic.Int64 // the length of messages
	isReleased atomic.Bool  // the actor may begin with the mail

	// Only the actor's turn uses these.
	messages   []any
	first      int // the number of messages at the front that the actor has sent itself in its start
	isHandling bool
}

// succeed makes the spawn of the top actor take the name and the mail that its predecessor has kept.
func (s *spawning) succeed(props *actor.Props) {
	g := s.guard
	kept, _ := g.role().departure.Succession.Kept().(*keptMail)
	if kept == nil || !kept.top.ended.Load() || kept.top.guard.declared.Name != g.declared.Name {
		return
	}
	kept.isSucceeded.Store(true)
	props.Configure(hostapi.InPlaceOf(kept.top.pid, kept.top.proc), actor.WithOnInit(func(c actor.Context) {
		if kept == nil {
			return
		}
		mail := &inheritedMail{top: s.made[0], messages: kept.passOn(g)}
		kept = nil // the actor keeps its Props, which must not keep its predecessor
		if len(mail.messages) == 0 {
			return
		}
		mail.left.Store(int64(len(mail.messages)))
		g.inherited.Store(mail)
		if takesCallsItself(c.Actor()) { // a behaviour says by itself that it has started, and may need messages for that
			mail.release()
		}
	}))
}

// inheritedMail is nil unless the actor has some left.
func (a *treeActor) inheritedMail() *inheritedMail {
	if !a.isTop {
		return nil
	}
	return a.guard.inherited.Load()
}

// release lets the actor begin with the mail.
func (m *inheritedMail) release() {
	if m != nil && !m.isReleased.Swap(true) {
		m.goOn()
	}
}

// goOn is called after each message, and when a suspended mailbox is resumed.
func (m *inheritedMail) goOn() {
	if m != nil && m.isReleased.Load() {
		m.top.cell.Enqueue(probe(m.handleNext), true)
	}
}

func (m *inheritedMail) handleNext() {
	if len(m.messages) == 0 || m.top.cell.IsSuspended() {
		return
	}
	msg := m.messages[0]
	m.messages[0], m.messages = nil, m.messages[1:]
	m.first = max(m.first-1, 0)
	if m.left.Add(-1) == 0 {
		m.top.guard.inherited.Store(nil)
	}
	m.isHandling = true
	defer func() { m.isHandling = false }()
	m.top.cell.InvokeQueued(msg)
	m.goOn()
}

// putsFirst reports whether a message has gone before the mail, because the actor sends it to itself in its start. Such a message may
// prepare the actor for all others, as it does after a first start. It runs in the sender's goroutine.
func (m *inheritedMail) putsFirst(msg any) bool {
	if m == nil || !m.top.isStarting.Load() {
		return false
	}
	if isBatch(msg) || !outlastsRestart(msg) || handlerOnStack() != reflect.ValueOf(m.top).Pointer() {
		return false
	}
	m.messages = slices.Insert(m.messages, m.first, msg)
	m.first++
	m.left.Add(1)
	return true
}

// postpones reports whether a message of the mailbox has gone behind the mail.
func (m *inheritedMail) postpones(msg any) bool {
	if m == nil || m.isHandling || hostapi.IsStartTouch(msg) {
		return false
	}
	m.messages = append(m.messages, msg)
	m.left.Add(1)
	return true
}
