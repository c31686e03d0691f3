package genleader

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// arrivals are what callers of this member have said and the group's actor has not taken yet, in their order. A call costs
// a place in a list, and one message makes the actor take all that there are.
type arrivals struct {
	mu       sync.Mutex
	calls    []arrival
	spare    []arrival
	gathered bool        // the actor is told when that is over
	yielding atomic.Bool // also when that was too long to be waited for
	letRun   func()      // runtime.Gosched
}

type arrival struct {
	called
	answer     chan outcome // nil for a cast
	thinCaller Member       // zero: the call is this member's own
}

// arrivalsWait is the message.
type arrivalsWait struct{}

// add says whether the actor has to be told.
func (a *arrivals) add(one arrival) (first bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.calls = append(a.calls, one)
	return len(a.calls) == 1 && !a.gathered
}

// gathering begins or ends, and says whether there is anything to take.
func (a *arrivals) gathering(on bool) (some bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.gathered = on
	return len(a.calls) > 0
}

// take returns what has come since the last time. It is good until the next.
func (a *arrivals) take() []arrival {
	a.mu.Lock()
	defer a.mu.Unlock()
	taken := a.calls
	a.calls, a.spare = a.spare[:0], taken
	return taken
}

// withdraw takes a call back whose caller waits no longer. It says whether that was in time: the actor has not taken it.
func (a *arrivals) withdraw(seq uint64) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	at := slices.IndexFunc(a.calls, func(one arrival) bool { return one.answer != nil && one.seq == seq })
	switch at {
	case -1:
		return false
	case 0: // most go in the order in which they came
		a.calls[0] = arrival{}
		a.calls = a.calls[1:]
	default:
		a.calls = slices.Delete(a.calls, at, at+1)
	}
	return true
}

func (a *arrivals) count() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.calls)
}

const (
	patientYields = 16               // bounds how often yield lets others run
	patientFor    = time.Millisecond // bounds how long the end of a turn waits for them
)

// yield lets others run, as long as that makes more calls come. With nobody to run it takes no time.
func (a *arrivals) yield() {
	for range patientYields {
		before := a.count()
		a.letRun()
		if a.count() == before {
			return
		}
	}
}

// maxInbox is how many bytes of frames and casts may wait for a group's turn. What comes beyond is dropped, as a network
// would: raft and the streams send it again, a call in it is uncertain at its deadline.
const maxInbox = 64 << 20

// inbox counts what waits in a group's mailbox.
type inbox struct {
	bytes   atomic.Int64
	dropped atomic.Uint64
}

// take says whether there is room for n bytes more, and keeps it then.
func (i *inbox) take(n int) bool {
	if i.bytes.Add(int64(n)) <= maxInbox {
		return true
	}
	i.bytes.Add(int64(-n))
	i.dropped.Add(1)
	return false
}

// give returns the room of what has had its turn.
func (i *inbox) give(n int) { i.bytes.Add(int64(-n)) }

type outcome struct {
	reply   []byte
	index   uint64 // of a read
	answers Answers
	err     error
	late    bool // nobody has answered
}
