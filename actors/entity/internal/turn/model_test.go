package turn_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/gendac/gendac/actors/entity/internal/turn"
)

// A request is a job, beside what has really happened to it. The judge reads only the latter.
type request struct {
	turn.Job
	isCall, isDurable, hasID bool

	unfinished     int // continuations
	replied, broke bool
	inMemory       int // changes that are not stored
	inStore        int
	hasEntry       bool // the store has a reply or a marker under its id
	toldUnchanged  bool
	givenUp        bool
}

// A world is one key with a random actor, and a store that may fail.
type world struct {
	t        *testing.T
	dice     *rand.Rand
	actor    turn.Actor
	known    []*request // to the present actor
	open     []*request
	queue    []*request
	outcomes map[string]int
}

func (w *world) chance(n int) bool { return w.dice.IntN(n) == 0 }

func (w *world) require(holds bool, invariant string) {
	if !holds {
		w.t.Fatal(invariant)
	}
}

// handle is a callback or a continuation.
func (w *world) handle(r *request) {
	r.Ran = true
	if w.chance(2) && (!r.isCall || !r.Closed) { // what a call does after its answer is no part of the call
		r.inMemory++
		sends := w.chance(4)
		w.actor.Writes, w.actor.Sends = w.actor.Writes || !sends, w.actor.Sends || sends
	}
	switch {
	case w.chance(3):
		r.unfinished++
		r.Continuations++
		r.Interleaves = true
	case r.Answer != turn.NoAnswer:
	case w.chance(5) && (r.isCall || r.isDurable):
		r.broke, r.Answer = true, turn.Voids
	case r.isCall && !w.chance(5):
		r.replied, r.Answer = true, turn.Counts
	}
}

// goOn runs a continuation, if there is one.
func (w *world) goOn() {
	continuing := slices.DeleteFunc(slices.Clone(w.known), func(r *request) bool { return r.unfinished == 0 })
	if len(continuing) == 0 {
		return
	}
	r := continuing[w.dice.IntN(len(continuing))]
	w.require(!r.givenUp || (!r.isDurable && !r.hasID), "5: the actor goes on with a job that will be handled again")
	r.unfinished--
	r.Continuations--
	w.actor.SawOther = true
	w.handle(r)
}

func (w *world) step() {
	switch what := w.dice.IntN(12); {
	case what < 5:
		way := []turn.Way{turn.Call, turn.Call, turn.Cast, turn.Durable}[w.dice.IntN(4)]
		isBusy := slices.ContainsFunc(slices.Concat(w.open, w.queue), func(r *request) bool { return r.isDurable })
		if r := (&request{isCall: way == turn.Call, isDurable: way == turn.Durable}); !r.isDurable || !isBusy {
			r.hasID = r.isCall && w.chance(2)
			r.Way, r.HasID = way, r.hasID
			w.queue = append(w.queue, r)
		}
		if task, i := turn.Next(turn.Key{Live: true}, w.open, w.queue); task == turn.Serve {
			r := w.queue[i]
			w.queue, w.open, w.known = slices.Delete(w.queue, i, i+1), append(w.open, r), append(w.known, r)
			w.handle(r)
		}
	case what < 9:
		w.goOn()
	case what == 9: // a timer, or a call by PID
		w.actor.SawOther, w.actor.Writes, w.actor.OwesReplies = true, w.actor.Writes || w.chance(2), w.actor.OwesReplies || w.chance(2)
	case what == 10 && len(w.open) > 0:
		w.open[w.dice.IntN(len(w.open))].Overdue = true
	case what == 11 && w.chance(3):
		w.actor.Ended, w.actor.Failed = true, w.chance(2)
	}
}

func (w *world) settle() {
	verdict := turn.Settle(w.actor, w.open)
	w.outcomes[fmt.Sprint("verdict ", verdict)]++
	isOver := verdict == turn.Drop || w.actor.Ended
	if verdict == turn.Commit && w.chance(20) {
		verdict, isOver = turn.Drop, true
	} else if verdict == turn.Commit {
		w.write()
	}
	for _, r := range w.open {
		switch {
		case r.Standing == turn.Void:
			why, stop := r.Voided(w.actor)
			r.Closed, r.givenUp, isOver = true, why == turn.TimedOut || r.isDurable, isOver || stop
			r.toldUnchanged = r.isCall && why != turn.TimedOut && !r.IsExposed()
			w.require(!r.toldUnchanged || r.inStore == 0, "3: a call is told that it has changed nothing")
			w.outcomes[fmt.Sprint("void ", why)]++
		case r.Standing == turn.Concluded && verdict == turn.Commit:
			w.require(r.inMemory == 0 && (r.replied || !r.isCall), "1: a job is acknowledged early")
			r.Closed = true
		}
	}
	w.open = slices.DeleteFunc(w.open, func(r *request) bool { return r.Closed })
	w.actor.SawOther = false
	if isOver {
		w.actor, w.open, w.known = turn.Actor{}, nil, nil
	}
}

func (w *world) write() {
	for _, r := range w.known {
		entry := r.Entry()
		w.outcomes[fmt.Sprint("entry ", entry)]++
		r.hasEntry = r.hasEntry || entry == turn.Reply || entry == turn.Marker
		w.require(entry != turn.Erasure || (r.unfinished == 0 && !r.broke && !w.actor.Failed), "2: a message is erased, and has not succeeded")
		if r.inMemory == 0 {
			continue
		}
		w.require(!r.isDurable || entry == turn.Erasure, "2: a change of a message is stored, and the message stays")
		w.require(!r.toldUnchanged, "3: a change of a refused call is stored")
		w.require(!r.hasID || r.hasEntry, "4: a change of a call with an id is stored without a trace")
		r.inStore, r.inMemory = r.inStore+r.inMemory, 0
	}
	turn.Committed(w.actor, w.open)
	w.actor.Writes, w.actor.Sends, w.actor.OwesReplies = false, false, false
}

// TestTheInvariantsHoldForAnyActor settles after one message or two, as the shell does.
func TestTheInvariantsHoldForAnyActor(t *testing.T) {
	outcomes := map[string]int{}
	for seed := range uint64(2000) {
		w := &world{t: t, dice: rand.New(rand.NewPCG(seed, 0)), outcomes: outcomes}
		for range 60 {
			if w.step(); w.chance(4) && !w.actor.Ended {
				w.goOn()
			}
			w.settle()
		}
	}
	if len(outcomes) != 3+3+4 {
		t.Errorf("not every verdict, cause and entry was drawn: %v", outcomes)
	}
}
