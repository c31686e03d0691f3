package storeconn

import "time"

// rounds is how often another member must have reached the store while this one has not. After one round, the store may just be back.
const rounds = 2

// An Inquiry finds out whether a member that cannot open its store is the only one. It asks in the dictionary, and a member that has
// written to the store since then answers. The zero value has not asked.
type Inquiry struct {
	asked    uint64    // the revision of the question; 0: there is none
	answered time.Time // when the answer was seen
	rounds   int
}

// Evidence is what a member knows at one moment.
type Evidence struct {
	Now       time.Time
	CutOff    bool      // no unit of the group on this member can open the store
	TriedAt   time.Time // when the latest attempt began that has failed
	AnswerRev uint64    // the revision of the latest answer
}

// A Move is what the member does next.
type Move uint8

// The moves.
const (
	Stay  Move = iota
	Ask        // and call Asked
	Leave      // give the units up
)

// Next returns the next move.
func (q *Inquiry) Next(e Evidence) Move {
	switch {
	case !e.CutOff:
		*q = Inquiry{}
		return Stay
	case q.asked == 0:
		return Ask
	case e.AnswerRev <= q.asked:
		return Stay
	case q.answered.IsZero():
		q.answered = e.Now
		return Stay
	case e.TriedAt.Before(q.answered):
		return Stay
	case q.rounds+1 < rounds:
		*q = Inquiry{rounds: q.rounds + 1}
		return Ask
	}
	*q = Inquiry{}
	return Leave
}

// Asked notes the revision of the question.
func (q *Inquiry) Asked(rev uint64) { q.asked = rev }
