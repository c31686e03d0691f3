package hostapi

import (
	"reflect"
	"sync"
	"unsafe"

	"github.com/asynkron/protoactor-go/actor"
)

var queueField, _ = hostMailbox.Elem().FieldByName("userMailbox")

// A userQueue is what Proto.Actor's mailboxes keep their user messages in.
type userQueue interface {
	Push(msg any)
	Pop() any // nil if there is none
}

// defaultMailbox returns Proto.Actor's default mailbox, with a batchQueue in place of its ring. An actor and its senders contend for the ring's
// lock at each message, and the ring never shrinks.
func defaultMailbox() actor.Mailbox {
	mailbox := actor.UnboundedLockfree()()
	slot := unsafe.Add(reflect.ValueOf(mailbox).UnsafePointer(), queueField.Offset)
	reflect.NewAt(queueField.Type, slot).Elem().Set(reflect.ValueOf(&batchQueue{}))
	return mailbox
}

// keptMessages is the capacity up to which a batchQueue uses an array again.
const keptMessages = 1024

// A batchQueue has any number of senders and one reader, who takes all that waits at once.
type batchQueue struct {
	mu   sync.Mutex
	sent []any

	taken []any // only the reader uses this and next
	next  int
}

// Push implements userQueue.
func (q *batchQueue) Push(msg any) {
	q.mu.Lock()
	q.sent = append(q.sent, msg)
	q.mu.Unlock()
}

// Pop implements userQueue.
func (q *batchQueue) Pop() (msg any) {
	if q.next == len(q.taken) {
		spare := q.taken[:0]
		if cap(spare) > keptMessages {
			spare = nil
		}
		q.mu.Lock()
		q.taken, q.sent = q.sent, spare
		q.mu.Unlock()
		q.next = 0
		if len(q.taken) == 0 {
			return nil
		}
	}
	msg, q.taken[q.next] = q.taken[q.next], nil
	q.next++
	return msg
}
