// Package quota is not for users: it bounds the bytes of the messages that wait for the applications of one member, at their doors and in
// routers, and of those that wait for a link.
//
// The queues share one Budget by a dynamic threshold, as the ports of a network switch share its buffer. A queue may grow while it is
// smaller than three times what is free. So a single flooded queue gets three quarters, and some room is always left for the others.
package quota

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/memory"
)

const (
	// timesFree is the factor of the threshold.
	timesFree = 3
	// floorDivisor gives the part of the limit that a queue may have however full the budget is.
	floorDivisor = 128
	// reserveFactor gives the multiple of the limit up to which messages that were accepted before are kept.
	reserveFactor = 2
	// recountEvery is the least time between two recounts of all accounts for the sake of one that is full.
	recountEvery = 100 * time.Millisecond
	// overflowLasts is how long an Overflow is remembered after its latest refusal.
	overflowLasts = time.Minute
)

// hasRoom reports whether a queue may take one more message, of any size.
func hasRoom(own, total, limit int64) bool {
	return own < max(limit/floorDivisor, timesFree*(limit-total))
}

// A Budget belongs to one member. The zero value has the limit of the process's memory. It is safe for concurrent use.
type Budget struct {
	limit    atomic.Int64 // zero means the default
	total    atomic.Int64
	refused  atomic.Int64
	accounts sync.Map // has each *Account with a Recount that may have bytes, as a key

	mu          sync.Mutex
	recountedAt time.Time
	overflows   map[queueName]Overflow
}

type queueName struct{ instance, link string }

// An Overflow is a run of refusals of messages for one instance, or for one link.
type Overflow struct {
	Instance      string
	Link          string // the address of the peer, in place of Instance
	Since, Latest time.Time
	Refused       int
	Bytes         int64 // the bytes that waited at the latest refusal
}

// SetLimit replaces the default limit, for tests.
func (b *Budget) SetLimit(bytes int64) { b.limit.Store(bytes) }

// Limit returns the bytes that all queues together may have.
func (b *Budget) Limit() int64 { return cmp.Or(b.limit.Load(), memory.Limit().Waiting()) }

// Bytes returns the bytes that wait.
func (b *Budget) Bytes() int64 {
	b.recount()
	return b.total.Load()
}

// Refused returns how many messages have found no room.
func (b *Budget) Refused() int64 { return b.refused.Load() }

// Overflows returns those of the last minute, the oldest first.
func (b *Budget) Overflows() (all []Overflow) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for name, o := range b.overflows {
		if time.Since(o.Latest) < overflowLasts {
			all = append(all, o)
		} else {
			delete(b.overflows, name)
		}
	}
	slices.SortFunc(all, func(a, b Overflow) int {
		return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Instance, b.Instance), cmp.Compare(a.Link, b.Link))
	})
	return all
}

func (b *Budget) recount() {
	for key := range b.accounts.Range {
		a := key.(*Account)
		a.Recount()
		if a.bytes.Load() == 0 {
			a.unlist()
		}
	}
}

func (b *Budget) isRecountDue() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	if time.Since(b.recountedAt) < recountEvery {
		return false
	}
	b.recountedAt = time.Now()
	return true
}

// An Account has the bytes of one queue. Its exported fields are set before its first use.
type Account struct {
	Budget   *Budget
	Instance string
	// Recount releases the messages that have left the queue unnoticed. It is nil if none can.
	Recount func()

	bytes    atomic.Int64
	isListed atomic.Bool // the account is among Budget.accounts
}

// HasRoom reports whether the queue may take a new message. It may call the Recount of any account.
func (a *Account) HasRoom() bool {
	b := a.Budget
	fits := func() bool { return hasRoom(a.bytes.Load(), b.total.Load(), b.Limit()) }
	if fits() {
		return true
	}
	if b.isRecountDue() {
		b.recount()
	} else if a.Recount != nil {
		a.Recount()
	}
	return fits()
}

// HasReserve reports whether the queue may take a message that has been accepted before, and has come back.
func (a *Account) HasReserve() bool { return a.Budget.total.Load() < reserveFactor*a.Budget.Limit() }

// Charge adds bytes to the account.
func (a *Account) Charge(bytes int64) {
	a.bytes.Add(bytes)
	a.Budget.total.Add(bytes)
	a.list()
}

// Release undoes Charge.
func (a *Account) Release(bytes int64) {
	a.bytes.Add(-bytes)
	a.Budget.total.Add(-bytes)
}

// Close releases all bytes, and lets the budget forget the account. No Charge may follow.
func (a *Account) Close() {
	a.Release(a.bytes.Load())
	a.unlist()
}

func (a *Account) list() {
	if a.Recount != nil && !a.isListed.Load() && !a.isListed.Swap(true) {
		a.Budget.accounts.Store(a, nil)
	}
}

func (a *Account) unlist() {
	a.Budget.accounts.Delete(a)
	a.isListed.Store(false)
	if a.bytes.Load() > 0 { // a Charge has come between
		a.list()
	}
}

// CountRefusal notes a message that has found no room, and returns the Overflow that it belongs to.
func (a *Account) CountRefusal() Overflow {
	return a.Budget.count(queueName{instance: a.Instance}, a.bytes.Load())
}

// CountDrop is CountRefusal for a message that has found no room on the link to an address.
func (b *Budget) CountDrop(address string) Overflow { return b.count(queueName{link: address}, 0) }

func (b *Budget) count(name queueName, bytes int64) Overflow {
	now := time.Now()
	b.refused.Add(1)
	b.mu.Lock()
	defer b.mu.Unlock()
	o := b.overflows[name]
	if now.Sub(o.Latest) >= overflowLasts {
		o = Overflow{Instance: name.instance, Link: name.link, Since: now}
	}
	o.Latest, o.Bytes = now, bytes
	o.Refused++
	if b.overflows == nil {
		b.overflows = map[queueName]Overflow{}
	}
	b.overflows[name] = o
	return o
}

func (o Overflow) String() string {
	if o.Link != "" {
		return fmt.Sprintf("messages to the member at %s are dropped, because they come faster than its link takes them", o.Link)
	}
	return fmt.Sprintf("%.1f MiB of messages wait for %s, which is its share of the member's memory", float64(o.Bytes)/(1<<20), o.Instance)
}
