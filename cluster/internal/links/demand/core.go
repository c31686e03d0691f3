package demand

import "time"

// A Word is what the two ends of a link say to end it. It travels behind the frames that were sent before it. The numbers are on the wire.
type Word byte

const (
	rest  Word = 1 // the sender has nothing under way, and holds back further frames
	agree Word = 2 // the same is true of the receiver of rest
	stay  Word = 3 // it is not
)

// A phase says what becomes of a frame for one address.
type phase uint8

const (
	unlinked    phase = iota // it begins a dial
	dialling                 // it waits
	linked                   // it is sent
	asking                   // it waits: this end has said rest
	agreed                   // it waits: each end has all frames of the other, and the link is about to end
	unreachable              // it is refused, and the dial goes on
)

// A link is the state of the way to one address.
type link struct {
	phase   phase
	age     time.Duration // of the phase
	unused  time.Duration // since this end has last wanted the link
	mayRest bool          // the peer understands the words
	waiting bool          // frames wait
}

// An event is something that has happened to one link. Where it has a field needed, that says that a call, a monitor or a link of actors
// is under way, or that the peer is not linked on demand.
type event interface{ event() }

type (
	wanted  struct{}
	rose    struct{ mayRest bool }
	fell    struct{ onDemand bool }
	refused struct{} // nobody listens at the address
	moved   struct{} // the address is no longer that of this peer
	heard   struct {
		word   Word
		needed bool
	}
	ticked struct{ needed bool }
)

func (wanted) event()  {}
func (rose) event()    {}
func (fell) event()    {}
func (refused) event() {}
func (moved) event()   {}
func (heard) event()   {}
func (ticked) event()  {}

// effects are carried out in the order of the fields.
type effects struct {
	dial, hangUp bool
	say          Word // zero: nothing
	end          bool // end the link
	unsent       bool // fail what is under way, of which nothing has been sent
	down         bool // fail what is under way
}

func (l link) in(p phase) link {
	l.phase, l.age = p, 0
	return l
}

// holds reports whether frames wait in this phase.
func (l link) holds() bool { return l.phase == dialling || l.phase == asking || l.phase == agreed }

// step absorbs one event. Idle is for how long an unused link stays.
func (l link) step(ev event, idle time.Duration) (link, effects) {
	switch ev := ev.(type) {
	case wanted:
		if l.unused = 0; l.phase == unlinked {
			return l.in(dialling), effects{dial: true}
		}
	case rose:
		l.mayRest, l.unused = ev.mayRest, 0
		return l.in(linked), effects{}
	case fell:
		return l.fell(ev)
	case refused:
		if l.phase == dialling {
			return l.in(unreachable), effects{unsent: true}
		}
	case moved:
		return l.moved()
	case heard:
		return l.heard(ev, idle)
	case ticked:
		return l.ticked(ev, idle)
	}
	return l, effects{}
}

func (l link) fell(ev fell) (link, effects) {
	switch {
	case l.phase == agreed && l.waiting:
		return l.in(dialling), effects{dial: true}
	case l.phase == agreed:
		return l.in(unlinked), effects{hangUp: true}
	case ev.onDemand:
		return l.in(unreachable), effects{dial: true, down: true}
	default:
		return l.in(unlinked), effects{hangUp: true, down: true}
	}
}

// moved lets no new dial begin before what was under way has failed: its frames would be taken for unsent.
func (l link) moved() (link, effects) {
	switch l.phase {
	case dialling:
		return l.in(unreachable), effects{unsent: true}
	case unreachable:
		return l.in(unlinked), effects{hangUp: true}
	default:
		return l, effects{end: true}
	}
}

func (l link) heard(ev heard, idle time.Duration) (link, effects) {
	isIdle := !ev.needed && l.unused >= idle/2 // the two ends do not count from the same instant
	switch {
	case ev.word == rest && (l.phase == asking || (l.phase == linked && isIdle)):
		return l.in(agreed), effects{say: agree}
	case ev.word == rest && l.phase == linked:
		return l, effects{say: stay}
	case ev.word == agree && (l.phase == asking || l.phase == agreed):
		return l.in(agreed), effects{end: true}
	case ev.word == stay && l.phase == asking:
		return l.in(linked), effects{}
	}
	return l, effects{}
}

func (l link) ticked(ev ticked, idle time.Duration) (link, effects) {
	l.age, l.unused = l.age+tick, l.unused+tick
	switch {
	case l.phase == linked && l.mayRest && !ev.needed && min(l.age, l.unused) >= idle:
		return l.in(asking), effects{say: rest}
	case l.phase == dialling && l.age > patience:
		return l.in(unreachable), effects{unsent: true}
	case l.holds() && l.age > patience:
		return l, effects{end: true}
	case l.phase == unreachable && l.unused >= max(idle, patience):
		return l.in(unlinked), effects{hangUp: true}
	}
	return l, effects{}
}
