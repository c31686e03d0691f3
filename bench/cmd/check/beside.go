package main

import (
	"bytes"
	"fmt"
	"slices"
)

// fillers are the steps that only compute. They measure no time, so they can run at the lowest priority.
var fillers = []string{"platforms", "compatible", "splits", "operations", "compile"}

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

// runBeside runs steps at the lowest priority. Wait shows their output when they have ended, and says whether all have held.
func (r *runner) runBeside(steps []step) (wait func() bool) {
	var out bytes.Buffer
	low, held := *r, make(chan bool, 1)
	low.out, low.nice = &out, true
	go func() { held <- !slices.ContainsFunc(steps, func(s step) bool { return !low.runStep(s) }) }()
	return func() bool {
		all := <-held
		fmt.Fprint(r.out, &out)
		return all
	}
}
