package delivery

import "time"

const (
	minPause = 100 * time.Millisecond // after a message has failed; it doubles
	maxPause = time.Minute

	// AlarmAttempts is how many attempts must fail until a message counts as failing.
	AlarmAttempts = 5
	// MaxDeaths is how many processes may end while they handle a message, until it is parked.
	MaxDeaths = 3
)

// A History is what has become of the attempts to deliver one message. Its JSON is a stored format.
type History struct {
	Attempts int       `json:"attempts"`         // that have failed, for any reason
	Failures int       `json:"failures"`         // those of them that the receiver has caused
	Deaths   int       `json:"deaths,omitempty"` // those of them whose process has ended meanwhile
	Begun    bool      `json:"begun,omitempty"`  // an attempt is under way
	Held     bool      `json:"held,omitempty"`   // an operator has parked the message
	Since    time.Time `json:"since"`
	Why      string    `json:"why,omitempty"` // the latest error
}

// A Blame says who has made an attempt fail.
type Blame uint8

// The blames.
const (
	Receiver Blame = iota
	Store          // it does not count towards parking
)

// Failed returns the history after an attempt has failed, and the pause before the next one.
func (h History) Failed(blame Blame, why string) (History, time.Duration) {
	pause := min(minPause<<min(h.Attempts, 16), maxPause)
	h.Attempts++
	if blame == Receiver {
		h.Failures++
	}
	h.Begun, h.Why = false, why
	return h, pause
}

// Inherited returns a stored history as the next unit of its key takes it over.
func (h History) Inherited() History {
	if h.Begun {
		h.Attempts++
		h.Deaths++
		h.Begun, h.Why = false, "the member died while it was handling the message"
	}
	return h
}

// IsExhausted reports whether the message is to be parked, if so many failures are allowed.
func (h History) IsExhausted(limit int) bool {
	return h.Held || h.Failures >= limit || h.Deaths >= MaxDeaths
}

// MustRunAlone reports whether the next death would park the message. Of several such messages a member handles one at a time, so that
// the one which kills it takes no other along.
func (h History) MustRunAlone() bool { return h.Deaths >= MaxDeaths-1 }
