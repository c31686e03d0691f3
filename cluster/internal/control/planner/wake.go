package planner

import (
	"container/heap"
	"time"
)

// wakes are the units that are planned again by themselves, the first one on top.
type wakes []*unit

func (w wakes) Len() int           { return len(w) }
func (w wakes) Less(i, j int) bool { return w[i].wake.Before(w[j].wake) }
func (w wakes) Swap(i, j int) {
	w[i], w[j] = w[j], w[i]
	w[i].heap, w[j].heap = i, j
}

// Push and Pop are for package heap.
func (w *wakes) Push(x any) {
	u := x.(*unit)
	u.heap = len(*w)
	*w = append(*w, u)
}

// Pop is for package heap.
func (w *wakes) Pop() any {
	last := len(*w) - 1
	u := (*w)[last]
	*w, u.heap = (*w)[:last], -1
	return u
}

// set wakes a unit at a moment of the monotonic clock, and at no other; never if it is zero.
func (w *wakes) set(u *unit, at time.Time) {
	u.wake = at
	switch {
	case u.heap >= 0 && at.IsZero():
		heap.Remove(w, u.heap)
	case u.heap >= 0:
		heap.Fix(w, u.heap)
	case !at.IsZero():
		heap.Push(w, u)
	}
}

// next is how long it is until the first one wakes; zero if none does.
func (w wakes) next(now time.Time) time.Duration {
	if len(w) == 0 {
		return 0
	}
	return max(w[0].wake.Sub(now), 1)
}

// ring touches the units whose time has come.
func (p *Planner) ring() {
	for len(p.woken) > 0 && !p.woken[0].wake.After(p.clock) {
		u := p.woken[0]
		p.woken.set(u, time.Time{})
		p.touched.put(u.index, true)
	}
}
