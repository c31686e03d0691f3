package replicated

import (
	"fmt"
	"time"
	"unicode/utf8"

	"github.com/gendac/gendac/behaviours/genleader"
)

// An Entry is the place in the log at which a function of [OfEntries] or Kind.Then applies a request. It is the same on every replica, and valid
// only until the function returns. Its methods panic if a request cannot be encoded.
type Entry[Req, Reply any] struct {
	// Index rises with each entry, also across a restore, so it can serve as a fencing token.
	Index uint64
	// Time is the group's time, in UTC. It never goes back. It advances with elapsed time, and is steered towards the wall clocks of a
	// majority of the voters, so no jump of a clock shortens or lengthens a timer.
	Time time.Time
	// Caller is the process that has called, as OnDown names it. For the request of a caller that has given up, it is that caller. It is zero
	// for a cast, a timer and OnDown.
	Caller genleader.Member

	of *machine[Req, Reply]
}

// A machine is the part of a behaviour that does not depend on the type of the state.
type machine[Req, Reply any] struct {
	requests   codec[Req]
	replies    codec[Reply]
	callers    *callers
	agenda     agenda
	attendance attendance
	changed    []uint64 // the waiters that the running function has made or answered
}

// announceWaiters tells attendance what a function has done to waiters, once that can no longer be undone.
func (m *machine[Req, Reply]) announceWaiters() {
	for _, index := range m.changed {
		m.attendance.update(index, m.agenda.Waiters[index])
	}
	m.changed = m.changed[:0]
}

func (e *Entry[Req, Reply]) encode(request Req) []byte {
	data, err := e.of.requests.request(&request)
	if err != nil {
		panic(fmt.Errorf("replicated: the request: %w", err))
	}
	return data
}

// Wait leaves the caller waiting for an Answer to this entry's Index. Keep that in the state. The reply that the function returns is dropped.
//
// Either the caller takes the answer, or the request ifGivenUp is applied once. A caller gives up when its context ends, when its process ends,
// when the version is undone, and after ten seconds without contact to the leader. If it has left unnoticed, or the answer was lost on its way,
// ifGivenUp comes after Answer, and has to take back what that has granted.
// IfGivenUp also follows if nobody has called, or if the function returns an error. A panic takes Wait back.
func (e *Entry[Req, Reply]) Wait(ifGivenUp Req) {
	a := &e.of.agenda
	if a.Waiters == nil {
		a.Waiters = map[uint64]*waiter{}
	}
	a.Waiters[e.Index] = &waiter{Caller: e.Caller, IfGivenUp: e.encode(ifGivenUp)}
	e.of.changed = append(e.of.changed, e.Index)
}

// Answer ends the wait of the call at an index with a reply, or with an error if that is not nil. The error works with errors.Is, but loses its
// type. Answer reports whether the call was still waiting.
func (e *Entry[Req, Reply]) Answer(index uint64, reply Reply, err error) bool {
	w := e.of.agenda.Waiters[index]
	if w == nil || w.Result != nil || w.Caller == (genleader.Member{}) {
		return false
	}
	w.Result = e.of.result(thinCall, reply, err)
	e.of.changed = append(e.of.changed, index)
	return true
}

// Withdraw replaces an Answer that the caller has not collected yet with an error, as for a lock that has expired meanwhile. It reports whether
// there was such an answer. If the caller does not take the error either, its request ifGivenUp still follows. Withdraw panics if err is nil.
func (e *Entry[Req, Reply]) Withdraw(index uint64, err error) bool {
	if err == nil {
		panic(fmt.Errorf("replicated: the answer to entry %d is withdrawn with a nil error", index))
	}
	w := e.of.agenda.Waiters[index]
	if w == nil || w.Result == nil || w.Collected {
		return false
	}
	var none Reply
	w.Result = e.of.result(thinCall, none, err)
	return true
}

// After sets the timer of a name, or sets it anew: the request is applied once, by an entry whose Time is at least d after this one's. It
// panics if the name is not UTF-8.
func (e *Entry[Req, Reply]) After(name string, d time.Duration, request Req) {
	if !utf8.ValidString(name) {
		panic(fmt.Errorf("replicated: the name %.64q of a timer is not UTF-8", name))
	}
	e.of.agenda.setTimer(timer{At: e.Time.Add(d), Request: e.encode(request), name: name})
}

// Cancel removes the timer of a name, if it is set. Its request is never applied afterwards.
func (e *Entry[Req, Reply]) Cancel(name string) { e.of.agenda.cancelTimer(name) }
