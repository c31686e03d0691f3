package main

import (
	"bytes"
	"errors"
	"fmt"
	"runtime"
	"slices"
)

// fillers are the steps that only compute. They measure no time, so they can run at the lowest priority.
var fillers = []string{"platforms", "long", "compatible", "simulator", "splits", "operations", "compile"}

// waiting is the step whose tests mostly wait.
const waiting = "process"

// divide takes the fillers out, so that they can run beside the waiting step. Without that step all stay in turn.
func divide(chosen []step) (inTurn, beside []step) {
	waits := slices.ContainsFunc(chosen, func(s step) bool { return s.name == waiting })
	for _, s := range chosen {
		if waits && slices.Contains(fillers, s.name) {
			beside = append(beside, s)
		} else {
			inTurn = append(inTurn, s)
		}
	}
	return inTurn, beside
}

// runBeside runs steps at the lowest priority, one on each core. Wait shows their output when they have ended, and says whether all have held.
func (r *runner) runBeside(steps []step) (wait func() bool) {
	low, ended := *r, make(chan []outcome, 1)
	low.nice = true
	go func() {
		ended <- inPool(steps, func(running int) bool { return running < runtime.NumCPU() }, low.runAside)
	}()
	return func() bool {
		held := true
		for _, o := range <-ended {
			fmt.Fprint(r.out, o.output)
			held = held && o.err == nil
		}
		return held
	}
}

// runAside runs a step, and keeps its output for later.
func (r *runner) runAside(s step) outcome {
	var out bytes.Buffer
	own := *r
	own.out = &out
	if !own.runStep(s) {
		return outcome{output: out.String(), err: errors.New("the step has failed")}
	}
	return outcome{output: out.String()}
}
