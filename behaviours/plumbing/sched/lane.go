package sched

import (
	"reflect"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// A Lane is the way of one application's handlers through a Gate. It must not be copied.
type Lane struct {
	Gate *Gate
	// hold is nil unless the lane's long handlers keep its further ones from beginning. The channel is closed at the end of that.
	hold atomic.Pointer[chan struct{}]
	// first is filled by the one handler of the lane that waits at the gate, so that the lanes take turns there. A Mutex would not do: its
	// Unlock may yield to the next in line, and then all pass the open gate before any of them has computed.
	first     chan struct{}
	makeFirst sync.Once
}

// Look reports whether Wait would return at once, and returns the monotonic.Now that it has read.
func (l *Lane) Look() (now time.Duration, isOpen bool) {
	at := clock()
	return time.Duration(at), l.Gate.isOpenAt(at) && l.hold.Load() == nil
}

// Wait returns when a handler may begin.
func (l *Lane) Wait() {
	if l.Gate.isOpenAt(clock()) && l.hold.Load() == nil {
		return
	}
	l.makeFirst.Do(func() { l.first = make(chan struct{}, 1) })
	l.first <- struct{}{}
	defer func() { <-l.first }()
	for {
		if hold := l.hold.Load(); hold != nil {
			<-*hold
		}
		l.Gate.wait()
		if l.hold.Load() == nil {
			return
		}
	}
}

// Run runs a handler, which counts for the lane. It keeps its receiver in its frame, by which lookAtStacks finds the lane.
//
//go:noinline
func (l *Lane) Run(handler func()) {
	if c := l.Gate.census.Load(); c != nil {
		running := c.counterOf(l)
		running.Add(1)
		defer running.Add(-1)
	}
	handler()
	runtime.KeepAlive(l)
}

func (l *Lane) address() uintptr { return reflect.ValueOf(l).Pointer() }

func (l *Lane) setHeld(isHeld bool) {
	switch hold := l.hold.Load(); {
	case isHeld && hold == nil:
		l.hold.Store(new(make(chan struct{})))
	case !isHeld && hold != nil:
		l.hold.Store(nil)
		close(*hold)
	}
}

// A census counts, by lane, the handlers that have begun since the process was last calm, and have not ended. They may compute or wait.
type census struct {
	counters sync.Map // an *atomic.Int64 for each *Lane
}

func (c *census) counterOf(l *Lane) *atomic.Int64 {
	counter, has := c.counters.Load(l)
	if !has {
		counter, _ = c.counters.LoadOrStore(l, new(atomic.Int64))
	}
	return counter.(*atomic.Int64)
}

// running returns the lanes that have handlers, and how many each has. It forgets the others, which may have ended.
func (c *census) running() (lanes []*Lane, handlers []int) {
	for l, counter := range c.counters.Range {
		if n := int(counter.(*atomic.Int64).Load()); n > 0 {
			lanes, handlers = append(lanes, l.(*Lane)), append(handlers, n)
		} else {
			c.counters.Delete(l)
		}
	}
	return lanes, handlers
}
