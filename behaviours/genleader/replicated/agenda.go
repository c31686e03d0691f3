package replicated

import (
	"cmp"
	"time"

	"github.com/tidwall/btree"

	"github.com/gendac/gendac/behaviours/genleader"
)

// An agenda is the replicated state beside the user's: callers that wait, and timers. Its JSON is a stored format.
type agenda struct {
	Time    int64              `json:"time,omitempty"`    // the latest that an entry has had, in Unix nanoseconds
	Waiters map[uint64]*waiter `json:"waiters,omitempty"` // by the index of their entries
	Timers  map[string]timer   `json:"timers,omitempty"`  // by name

	byTime *btree.BTreeG[timer] // has Timers; nil if there have been none
}

// A waiter is a call that the function has left waiting. Either its caller gets an answer, or IfGivenUp is applied, and never both:
//
//  1. The result of the call only names the waiter. The caller keeps asking the leader whether it has an answer: see attendance.
//  2. An answer stays in the agenda, so it outlasts leaders and snapshots.
//  3. The caller collects the answer by an entry of the log, which it may repeat.
//  4. A caller whose context ends leaves by an entry, which collects the answer if there is one, and gives up otherwise.
//  5. Once the call has returned, its member has the waiter dismissed, and repeats that until it succeeds. Dismissing gives up unless the
//     answer was collected.
//  6. If a collected answer has not arrived, the member says so. The leader then broadcasts IfGivenUp as a plain request before it dismisses.
//  7. The leader dismisses a waiter whose process is gone, and one that nobody asks for unless its member owes the word of 5 and 6.
//
// The entries of 5 and 6 change no stored digest. So Unconfirmed guides only the leader, and is in no digest.
type waiter struct {
	Caller    genleader.Member `json:"caller"` // zero: nobody waits
	IfGivenUp []byte           `json:"if_given_up"`
	Result    []byte           `json:"result,omitempty"`
	Collected bool             `json:"collected,omitempty"`
	// Unconfirmed is true if the answer is collected, and the caller's member has yet to say whether it has arrived.
	Unconfirmed bool `json:"unconfirmed,omitempty"`
}

type timer struct {
	At      time.Time `json:"at"`
	Request []byte    `json:"request"`

	name string
}

func (a *agenda) sortTimers() {
	a.byTime = btree.NewBTreeG(func(x, y timer) bool { return cmp.Or(x.At.Compare(y.At), cmp.Compare(x.name, y.name)) < 0 })
	for name, t := range a.Timers {
		t.name = name
		a.byTime.Set(t)
	}
}

func (a *agenda) setTimer(t timer) {
	if a.Timers == nil {
		a.Timers = map[string]timer{}
		a.sortTimers()
	}
	a.cancelTimer(t.name)
	a.Timers[t.name] = t
	a.byTime.Set(t)
}

func (a *agenda) cancelTimer(name string) {
	if t, isSet := a.Timers[name]; isSet {
		a.byTime.Delete(timer{At: t.At, name: name})
		delete(a.Timers, name)
	}
}

// timers yields the earliest first.
func (a *agenda) timers(yield func(timer) bool) {
	if len(a.Timers) > 0 {
		a.byTime.Scan(yield)
	}
}

func (a *agenda) firstTimer() (first timer, has bool) {
	if len(a.Timers) == 0 {
		return first, false
	}
	return a.byTime.Min()
}

// digest is zero for an empty agenda. It leaves out encoded values, which may differ between releases.
func (a *agenda) digest() (sum uint64) {
	for index, w := range a.Waiters {
		sum += pair(index, uint64(min(1, len(w.Result))))
	}
	for name, t := range a.Timers {
		sum += pair(hashText(name), uint64(t.At.UnixMicro()))
	}
	return sum
}
