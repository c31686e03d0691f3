package appctrl

import (
	"reflect"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
)

// journalSize is how many of its latest steps a controller remembers. A crash loop with the default number of restarts fits.
const journalSize = 32

// A journal is the latest steps of one controller: what it was told, and what came of that. What led to the first of them is kept
// as a state, so that all of them can be taken again.
type journal struct {
	began time.Time // the first step of all
	first *state    // before the first step that is remembered; nil: a new one
	notes []note
}

// A note is one step. It is small, because every instance has some.
type note struct {
	after    time.Duration // since the journal began, on the monotonic clock
	held     lease.Term
	event    event  // without the bytes of a handover
	digest   uint32 // of what the step decided
	from, to Phase
	writing  bool
}

// add notes a step. For a new note the oldest one goes into the state before the others. Start makes the controller's very first.
func (j *journal) add(start func() state, before state, in input, next state, fx []effect) {
	if len(j.notes) == 0 {
		j.began = in.At
	}
	if len(j.notes) == journalSize {
		first, _ := step(j.start(start), j.input(j.notes[0]))
		j.first = &first
		j.notes = j.notes[:copy(j.notes, j.notes[1:])]
	}
	j.notes = append(j.notes, note{
		after: in.At.Sub(j.began), held: in.Held, event: lean(in.Event),
		digest: digest(next, fx), from: before.Phase, to: next.Phase, writing: in.Writing,
	})
}

// start is the state before the first note.
func (j *journal) start(start func() state) state {
	if j.first != nil {
		return *j.first
	}
	return start()
}

func (j *journal) input(n note) input {
	return input{At: j.began.Add(n.after), Held: n.held, Event: n.event, Writing: n.writing}
}

// tooLarge stands for every handover that is dropped for its size.
var tooLarge [app.MaxHandover + 1]byte

// lean returns an event without the bytes of a handover. They decide nothing, unless there are too many of them.
func lean(ev event) event {
	switch ev := ev.(type) {
	case Goal:
		ev.Handover = nil
		return ev
	case stopped:
		if len(ev.Handover) > app.MaxHandover {
			ev.Handover = tooLarge[:]
		} else {
			ev.Handover = nil
		}
		return ev
	default:
		return ev
	}
}

// digest tells decisions apart: by the kinds of the effects, and by what of the state later steps depend on. Texts do not count.
func digest(s state, fx []effect) uint32 {
	const offset, prime = 14695981039346656037, 1099511628211 // FNV-1a
	sum := uint64(offset)
	add := func(ns ...uint64) {
		for _, n := range ns {
			sum = (sum ^ n) * prime
		}
	}
	flag := func(b bool) uint64 {
		if b {
			return 1
		}
		return 0
	}
	add(uint64(s.Phase), uint64(s.Then), uint64(s.Role), uint64(s.Goal.Want), s.Goal.Epoch, s.Epoch, s.Acted, s.Spent, s.Gen, s.Born)
	add(uint64(s.Term), uint64(s.Lapsed), uint64(s.Unstarted), uint64(len(s.Crashes)), flag(s.Down), flag(s.Cut), flag(s.Entered))
	for _, f := range fx {
		for _, c := range reflect.TypeOf(f).Name() {
			add(uint64(c))
		}
	}
	return uint32(sum ^ sum>>32)
}
