package store

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

var began = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func callOf(who, procedure string, n int) model.Call {
	return model.Call{At: began.Add(time.Duration(n) * time.Second), Caller: model.Caller{Who: who}, Procedure: procedure, Of: fmt.Sprint(n), Result: model.Accepted}
}

// TestNobodyHidesWhatAnotherHasDone: of more calls than are kept, those go first of which one caller has made most.
func TestNobodyHidesWhatAnotherHasDone(t *testing.T) {
	dict, cache := open(t)
	keep := func(calls ...model.Call) {
		t.Helper()
		if err := KeepCalls(t.Context(), dict, calls); err != nil {
			t.Fatal(err)
		}
	}
	keep(callOf("ann", "Control/Switchover", 0))
	for from := 1; from <= 3*MaxCalls; from += 64 {
		var many []model.Call
		for n := from; n < from+64; n++ {
			many = append(many, callOf("bob", "Dictionary/Store", n))
		}
		keep(many...)
	}
	keep(callOf("ann", "Control/Switchover", 9999))
	calls := Calls(dict, cache.Wishes())
	if len(calls) != MaxCalls {
		t.Fatalf("%d calls are kept", len(calls))
	}
	if first, last := calls[0], calls[MaxCalls-1]; first.Of != "0" || last.Of != "9999" {
		t.Errorf("the first is %+v, and the last %+v", first, last)
	}
	if oldest := calls[1].Of; oldest != fmt.Sprint(2*MaxCalls+3) {
		t.Errorf("the first of bob's is %s", oldest)
	}
}

// TestMembersKeepCallsAtOnce: none is lost when two take the same place, and none is there twice when it is stored again.
func TestMembersKeepCallsAtOnce(t *testing.T) {
	dict, _ := open(t)
	const members, each = 4, 10
	var all sync.WaitGroup
	for m := range members {
		all.Go(func() {
			for n := range each {
				for range 2 {
					if err := KeepCalls(t.Context(), dict, []model.Call{callOf(fmt.Sprint(m), "Member/Stop", n)}); err != nil {
						t.Error(err)
					}
				}
			}
		})
	}
	all.Wait()
	if calls := Calls(dict, nil); len(calls) != members*each {
		t.Errorf("%d calls are kept, of %d", len(calls), members*each)
	}
}

// TestWishesAndVersionsAreCallsThemselves if they came by the admin API.
func TestWishesAndVersionsAreCallsThemselves(t *testing.T) {
	dict, cache := open(t)
	ann := model.Caller{Who: "root", From: "process 7", Member: "a1"}
	for _, w := range []model.Wish{
		{What: model.Block, Member: "b1", By: "ann", Why: "new disk", Caller: ann, At: began},
		{What: model.Pause, At: began},
	} {
		if _, err := Ask(t.Context(), dict, w); err != nil {
			t.Fatal(err)
		}
	}
	next := specification(t, "pair")
	next.Caller = ann
	written(t, dict, next.Next(nil, "ann", "more", began.Add(time.Second))...)
	cache.CatchUp()
	want := []model.Call{
		{At: began, Caller: ann, Procedure: "Control/Ask", Of: "block b1", By: "ann", Why: "new disk", Result: model.Accepted},
		{At: began.Add(time.Second), Caller: ann, Procedure: "Specification/Apply", Of: "version 1", By: "ann", Why: "more", Result: model.Accepted},
	}
	if got := Calls(dict, cache.Wishes()); len(got) != 2 || got[0] != want[0] || got[1] != want[1] {
		t.Errorf("the calls are %+v, want %+v", got, want)
	}
}
