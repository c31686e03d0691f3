package process

import (
	"testing"
	"testing/synctest"
	"time"

	outcomes "github.com/gendac/gendac/behaviours/plumbing/outcome"
)

func TestACallThatOneWorkerSkipsIsSkippedByAll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tally := (&outcomes.Counter{Board: &outcomes.Board{}}).Tally()
		tally.Begin()
		for range 20 {
			time.Sleep(time.Second)
			tally.IsOverloaded(outcomes.Gone)
		}
		call := (&Request{From: From{&slot{}, 1}, tally: tally}).Delegate(nil, nil)
		if first, second := call.Take(), call.Take(); first || second {
			t.Errorf("the first worker takes the call: %t; the second: %t", first, second)
		}
	})
}
