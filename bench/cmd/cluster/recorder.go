package main

import (
	"io"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// sweepEvery is how often a member looks which of its units are active. An overlap that is shorter may go unseen.
	sweepEvery = 25 * time.Millisecond
	// sweepUnits are so many that a look at them costs little. A member with n times as many looks n times less often.
	sweepUnits = 1000
	// seldomEvery is the same while the members' idle processor time is measured: to ask 3,000 applications all the time whether
	// they are active costs more than the members do.
	seldomEvery = time.Second
)

// clock is the machine's, the same for all its processes.
func clock() int64 {
	var t unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &t); err != nil {
		panic(err) // every Unix has it
	}
	return t.Nano()
}

// A claim is what entitles a unit to act. An *app.Context is one.
type claim interface{ Active() bool }

// A recorder writes what the units of one member do. Each record is one write: what a member has said before it is killed is
// in the pipe, and not in a buffer that dies with it.
type recorder struct {
	out    io.Writer
	seldom chan bool
	begun  chan struct{} // holds a token once the member has hosted anything

	mu        sync.Mutex
	acting    map[uint32]*acting
	instances int
}

type acting struct {
	claim
	epoch uint64
	seen  int64 // the last moment at which it was known to be active
	over  bool  // a sweep has found that it is not active any more, and has said so
}

func newRecorder(out io.Writer) *recorder {
	return &recorder{out: out, seldom: make(chan bool), begun: make(chan struct{}, 1), acting: map[uint32]*acting{}}
}

func (r *recorder) write(rec record) {
	b := rec.encode()
	if _, err := r.out.Write(b[:]); err != nil {
		os.Exit(1) // the parent is gone
	}
}

// begin notes that a unit is active, if it is.
func (r *recorder) begin(unit uint32, epoch uint64, c claim) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if before := r.acting[unit]; before != nil {
		r.close(unit, before)
	}
	at := clock()
	if !c.Active() {
		return
	}
	r.acting[unit] = &acting{claim: c, epoch: epoch, seen: at}
	r.write(record{kind: began, unit: unit, value: epoch, at: at})
	r.wake()
}

// end notes that a unit has been told to stop. Entitled says whether it could have acted until now.
func (r *recorder) end(unit uint32, entitled func() bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	a := r.acting[unit]
	if a == nil {
		return
	}
	if at := clock(); entitled() {
		a.seen, a.over = at, false // more exact than what a sweep has said
	}
	r.close(unit, a)
	delete(r.acting, unit)
}

func (r *recorder) close(unit uint32, a *acting) {
	if !a.over {
		a.over = true
		how := ended
		if lease, has := a.claim.(interface{ HeldUntil() time.Time }); has && lease.HeldUntil().IsZero() {
			how = lapsed
		}
		r.write(record{kind: how, unit: unit, value: a.epoch, at: a.seen})
	}
}

// host counts instances up or down.
func (r *recorder) host(change int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.instances += change
	r.wake()
}

func (r *recorder) wake() {
	select {
	case r.begun <- struct{}{}:
	default:
	}
}

// sweep asks every unit whether it is active, and says so of all at once. The clock is read before they are asked. It returns
// how many there are.
func (r *recorder) sweep() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	at := clock()
	for unit, a := range r.acting {
		switch {
		case a.over:
		case a.Active():
			a.seen = at
		default:
			r.close(unit, a)
		}
	}
	r.write(record{kind: swept, unit: uint32(r.instances), at: at})
	return len(r.acting)
}

// run sweeps until the process ends. Before the member has hosted anything it sweeps seldom: the sweeps of many members would slow their start.
func (r *recorder) run() {
	begun := r.begun
	for seldom := false; ; {
		next := sweepEvery * time.Duration(max(1, r.sweep()/sweepUnits))
		if seldom || begun != nil {
			next = seldomEvery
		}
		select {
		case <-time.After(next):
		case seldom = <-r.seldom:
		case <-begun:
			begun = nil
		}
	}
}

// words are those that every member obeys which has a recorder.
func (r *recorder) words(look func()) map[string]func() {
	return map[string]func(){
		wordHeap: r.heap, wordLook: look,
		wordSeldom: func() { r.seldom <- true }, wordOften: func() { r.seldom <- false },
	}
}

// lookOfNobody is the answer of a member of a peer: nobody leads among them, and the log is elsewhere.
func (r *recorder) lookOfNobody() { r.write(record{kind: looked, at: clock()}) }

// heap is the size after a collection.
func (r *recorder) heap() { r.write(record{kind: heaped, value: heapNow(), at: clock()}) }
