package ledger

import (
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// An Audit compares one replica's digests with the leader's.
//
//  1. A digest in the log names the latest broadcast before the state that it is of.
//  2. A leader with broadcasts under way first writes a mark. Every replica takes its digest there, and the leader's follows.
//  3. A replica that has neither that state nor a digest of it, because a snapshot came between, compares nothing.
type Audit struct{ of, digest uint64 }

// Take returns a ledger entry with the digest of the state after a broadcast. It calls digest once for each state.
func (a *Audit) Take(latest uint64, digest func() uint64) *wire.Note {
	if a.of != latest {
		a.of, a.digest = latest, digest()
	}
	return &wire.Note{Latest: a.of, Digest: new(a.digest)}
}

// Differs takes a ledger entry that follows the broadcast latest. It reports whether the replica has another state than the leader had.
func (a *Audit) Differs(note *wire.Note, latest uint64, digest func() uint64) bool {
	hasDigest := note.Digest != nil && note.GetLatest() != 0
	if note.GetMark() || (hasDigest && note.GetLatest() == latest) {
		a.Take(latest, digest)
	}
	return hasDigest && a.of == note.GetLatest() && a.digest != note.GetDigest()
}

const (
	leastPause = 100 * time.Millisecond // between digests, on average
	costFactor = 50                     // a pause is so many times as long as the digest took
	burst      = 3 * time.Second        // the sum of pauses that a quiet group has saved up
)

// A Pace lets a leader take a digest after each broadcast while these are rare, and bounds their cost otherwise.
type Pace struct{ paidUntil time.Time }

// Wait returns how long the next digest has to wait.
func (p *Pace) Wait(now time.Time) time.Duration { return max(0, p.paidUntil.Sub(now.Add(burst))) }

// Charge counts a digest that has taken some time.
func (p *Pace) Charge(now time.Time, took time.Duration) {
	if p.paidUntil.Before(now) {
		p.paidUntil = now
	}
	p.paidUntil = p.paidUntil.Add(max(leastPause, costFactor*took))
}
