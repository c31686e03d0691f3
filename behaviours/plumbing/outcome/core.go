// Package outcome is not for users, and may change in any release. It counts how the calls to an app actor, a leader behaviour or a group of
// entities end on one member, and judges all three by one rule.
package outcome

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// A Kind is the way in which a call or a message has ended.
type Kind uint8

// The kinds. All from Retryable on are failures.
const (
	Answered   Kind = iota
	Rejected        // by its handler, or as the caller's mistake
	Retryable       // overload, or a dependency of the handler is down
	Deferred        // no caller is known to suffer: a durable message is tried again, or see Board.KindWithoutReply
	Unanswered      // the caller's deadline has passed
	Broken          // a stuck or missing handler, or a state that cannot be loaded or stored
	Crashed         // the code has panicked or ended over it
	kinds
)

// Counts has a number for each Kind.
type Counts [kinds]int

// Failed returns the number of failures.
func (c Counts) Failed() int { return c[Retryable] + c[Deferred] + c[Unanswered] + c.broken() }

func (c Counts) broken() int { return c[Broken] + c[Crashed] }

// Total returns the number of all outcomes.
func (c Counts) Total() int { return c[Answered] + c[Rejected] + c.Failed() }

// areBad reports whether a tenth of the outcomes are broken, or most are failures.
func (c Counts) areBad() bool { return 10*c.broken() >= c.Total() || 2*c.Failed() > c.Total() }

// AwaitProvider reports whether the outcomes are bad only because a dependency does not answer.
func (c Counts) AwaitProvider() bool {
	areBad := c.areBad()
	c[Answered] += c[Retryable] + c[Deferred]
	c[Retryable], c[Deferred] = 0, 0
	return areBad && !c.areBad()
}

// NoWorseThan reports whether, within a tenth, no greater share of the calls fails than of some others, and none in a graver way.
func (c Counts) NoWorseThan(others Counts) bool {
	share := func(of Counts, from Kind) float64 {
		sum := 0
		for _, n := range of[from:] {
			sum += n
		}
		return float64(sum) / float64(of.Total())
	}
	if c.Total() == 0 || others.Total() == 0 {
		return false
	}
	for from := Retryable; from < kinds; from++ {
		if share(c, from) >= share(others, from)+0.1 {
			return false
		}
	}
	return true
}

// Plus returns the sum of two counts.
func (c Counts) Plus(other Counts) Counts { return c.plus(other, 1) }

func (c Counts) plus(other Counts, sign int) Counts {
	for kind, n := range other {
		c[kind] += sign * n
	}
	return c
}

// A Sample has the outcomes of about one second.
type Sample struct {
	At     time.Time
	Counts Counts
	ByKey  map[string]Counts // the failures of the first keys that have had any; only entities have keys
	Key    string            // the key of the latest failure
	Why    string            // the error of that failure
}

// A verdict covers the latest shortWindow. With little traffic it looks further back for enough outcomes, up to longWindow.
const (
	shortWindow = 10 * time.Second
	longWindow  = time.Minute
	enough      = 20

	leastFailures = 3
	// patience is the least time between the first and the last failure. A failover causes failures for less.
	patience = 5 * time.Second
)

// A Code says whether a group fails its callers.
type Code uint8

// The codes.
const (
	Well    Code = iota
	OneKey       // the outcomes are bad because of one key
	Failing      // the outcomes are bad also without the worst key
)

// A Verdict is a code, and the evidence for it.
type Verdict struct {
	Code     Code
	Counts   Counts
	Key, Why string
	Keys     int       // how many have had failures, at least
	Since    time.Time // when a Tally first came to this code
}

func (v Verdict) String() string {
	if v.Key == "" {
		return fmt.Sprintf("%d of the last %d calls have failed, such as: %.300s", v.Counts.Failed(), v.Counts.Total(), v.Why)
	}
	return fmt.Sprintf("%d of the last %d calls and messages have failed, such as one to %.64q: %.300s", v.Counts.Failed(), v.Counts.Total(), v.Key, v.Why)
}

// Judge takes samples, the oldest first.
func Judge(samples []Sample, now time.Time) (v Verdict) {
	window, byKey := windowOf(samples, now), map[string]Counts{}
	var worst string
	for _, s := range window {
		v.Counts = v.Counts.plus(s.Counts, 1)
		if s.Counts.Failed() > 0 {
			v.Key, v.Why = s.Key, s.Why
		}
		for key, counts := range s.ByKey {
			byKey[key] = byKey[key].plus(counts, 1)
			if byKey[key].Failed() > byKey[worst].Failed() {
				worst = key
			}
		}
	}
	v.Keys = cmp.Or(len(byKey), v.Counts.Failed())
	rest := v.Counts.plus(byKey[worst], -1)
	switch {
	case rest.areBad() && persist(window, func(s Sample) int { return s.Counts.Failed() - s.ByKey[worst].Failed() }):
		v.Code = Failing
	case v.Counts.areBad() && persist(window, func(s Sample) int { return s.ByKey[worst].Failed() }):
		v.Code, v.Key = OneKey, worst
	}
	return v
}

// windowOf does not look back to successes if calls have only gone unanswered since. Callers that wait for their deadlines make few calls, and
// one second of their former rate would outweigh those.
func windowOf(samples []Sample, now time.Time) []Sample {
	var later Counts
	for i, s := range slices.Backward(samples) {
		precedesSilence := s.Counts.Total() > s.Counts.Failed() && later[Unanswered] == later.Total() &&
			persist(samples[i+1:], func(s Sample) int { return s.Counts[Unanswered] })
		age, isNeedless := now.Sub(s.At), later.Total() >= enough || precedesSilence
		if age >= longWindow || (age >= shortWindow && isNeedless) {
			return samples[i+1:]
		}
		later = later.Plus(s.Counts)
	}
	return samples
}

// persist reports whether failures are more than an accident.
func persist(window []Sample, failures func(Sample) int) bool {
	var first, last time.Time
	total := 0
	for _, s := range window {
		if total == 0 {
			first = s.At
		}
		if n := failures(s); n > 0 {
			total, last = total+n, s.At
		}
	}
	return total >= leastFailures && last.Sub(first) >= patience
}
