package sched

import (
	"bytes"
	"math"
	"regexp"
	"runtime"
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
	// inHandler matches the stack of any actor's or entity's turn.
	inHandler = regexp.MustCompile(`/actor\.\(\*actorContext\)|/actors/entity\.`)
	nextLook  atomic.Int64 // on the clock
	// mayCompute is replaced in tests.
	mayCompute = lookAtStacks
)

// checkedAllowance is allowance, but holds nothing back for handlers that only wait: they may wait for one that has yet to begin.
func checkedAllowance(r round) time.Duration {
	if allowance(r) == 0 {
		if runtime.NumGoroutine() > mostStacks && r.held >= blindHold {
			return slice
		}
		r.handlers = min(r.handlers, mayCompute())
	}
	return allowance(r)
}

// lookAtStacks returns the most handlers of the process that compute now; math.MaxInt if it costs too much to find out.
func lookAtStacks() int {
	goroutines := runtime.NumGoroutine()
	if goroutines > mostStacks || clock() < nextLook.Load() {
		return math.MaxInt
	}
	stacks := make([]byte, goroutines*bytesPerStack)
	began := clock()
	size := runtime.Stack(stacks, true)
	nextLook.Store(began + restPerLook*min(clock()-began, int64(5*slice))) // a longer time was mostly spent in the run queue
	if size == len(stacks) {
		return math.MaxInt
	}
	computing := 0
	for stack := range bytes.SplitSeq(stacks[:size], []byte("\n\n")) {
		if !parked.Match(stack) && inHandler.Match(stack) {
			computing++
		}
	}
	return computing
}
