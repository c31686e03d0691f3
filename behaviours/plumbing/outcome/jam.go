package outcome

import "time"

// A Jam is a backlog whose callers Tally.Skips cannot see: futures, and calls that have been passed on to another actor. What user code has
// seen must be finished, so a jam is cleared by refusing new requests. Patient callers are refused too, so it begins only when nobody is served.
// The zero value is no jam.
type Jam struct {
	since      Queue // the queue at the start of the watch, or of the refusals
	isClearing bool
}

// clearsWithin bounds the refusals, since sends or a hang may keep the queue long.
const clearsWithin = time.Minute

// A Queue is one look at the longest mailbox of an application.
type Queue struct {
	At     time.Time
	Length int
	// InVain is Tally.InVain.
	InVain int64
	// Moves is true if the actor has finished a message since the watch began.
	Moves bool
}

// InVain returns how many calls have gone unanswered since one last succeeded, or zero if those are too few for a Jam.
func (t *Tally) InVain() int64 {
	if n := t.inVain.Load(); n >= minGone {
		return n
	}
	return 0
}

// CountSkipped counts a request that is refused because of a Jam.
func (b *Board) CountSkipped() { b.skipped.Add(1) }

// Watch begins to watch a queue.
func Watch(q Queue) Jam { return Jam{since: q} }

// Refuses reports whether new requests are to be refused.
func (j Jam) Refuses() bool { return j.isClearing }

// After returns the jam after another look at the same queue.
func (j Jam) After(q Queue) Jam {
	lasted := q.At.Sub(j.since.At)
	switch {
	case q.InVain < j.since.InVain:
		return Jam{}
	case j.isClearing && (q.Length < minGone || lasted >= clearsWithin):
		return Jam{}
	case j.isClearing, lasted < overloadAfter:
		return j
	}
	isGrowing := j.since.Length >= minGone && q.Length >= j.since.Length
	stillFails := q.InVain >= j.since.InVain+minGone
	if !q.Moves || !isGrowing || !stillFails {
		return Jam{}
	}
	return Jam{since: q, isClearing: true}
}
