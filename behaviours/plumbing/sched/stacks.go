package sched

import (
	"bytes"
	"regexp"
	"runtime"
	"strconv"
	"sync/atomic"
	"time"
)

// Reading all stacks stops the world, so these bound its length and its share of the time.
const (
	mostStacks    = 4000
	bytesPerStack = 4 << 10
	restPerLook   = 20
)

// blindHold replaces maxHold if there are too many stacks to read.
const blindHold = time.Second

var (
	parked = regexp.MustCompile(`^goroutine [^[]*\[(chan |select|sync\.|sleep|IO wait|syscall)`)
	// inLane finds the receiver of Lane.Run in a stack.
	inLane   = regexp.MustCompile(`sched\.\(\*Lane\)\.Run\(0x([0-9a-f]+)`)
	nextLook atomic.Int64 // on the clock
	// mayCompute is replaced in tests.
	mayCompute = lookAtStacks
)

// checkedVerdict is judge, but holds nothing back for handlers that only wait: they may wait for one that has yet to begin.
func checkedVerdict(r round, lanes []*Lane) verdict {
	if v := judge(r); !v.holdsAny() {
		return v
	}
	if n := runtime.NumGoroutine(); n > mostStacks || !isBearable(dumpTime(n), r.lease) {
		if r.held >= blindHold {
			return verdict{open: slice}
		}
		return judge(r)
	}
	if computing := mayCompute(); computing != nil {
		for at, l := range lanes {
			r.handlers[at] = min(r.handlers[at], computing[l.address()])
		}
	}
	return judge(r)
}

// lookAtStacks returns how many handlers compute now, by the address of their lane. It returns nil if it costs too much to find out.
func lookAtStacks() map[uintptr]int {
	if clock() < nextLook.Load() {
		return nil
	}
	stacks := make([]byte, runtime.NumGoroutine()*bytesPerStack)
	began := clock()
	size := runtime.Stack(stacks, true)
	nextLook.Store(began + restPerLook*min(clock()-began, int64(5*slice))) // a longer time was mostly spent in the run queue
	if size == len(stacks) {
		return nil
	}
	computing := map[uintptr]int{}
	for stack := range bytes.SplitSeq(stacks[:size], []byte("\n\n")) {
		if parked.Match(stack) {
			continue
		}
		if found := inLane.FindSubmatch(stack); found != nil {
			address, _ := strconv.ParseUint(string(found[1]), 16, 64)
			computing[uintptr(address)]++
		}
	}
	return computing
}
