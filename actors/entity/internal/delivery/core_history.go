package delivery

import "time"

const (
	minPause = 100 * time.Millisecond // after a message has failed; it doubles
	maxPause = time.Minute

	// AlarmAttempts is how many attempts must fail until a message counts as failing.
	AlarmAttempts = 5
	// MaxDeaths is how many processes may end while they handle a message, until it is parked.
	MaxDeaths = 3

	minCalm = 10 * time.Second // the bounds of History.Calm
	maxCalm = 2 * time.Minute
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

	// Again is when a repeated message is tried next, if its failures have parked it.
	Again time.Time `json:"again,omitzero"`
	// DiedAt is when the latest death was counted.
	DiedAt time.Time `json:"died_at,omitzero"`
	// Calm is how long a unit must have lived before it runs the message alone: twice the time between the last two deaths. If something
	// else keeps killing members, such as a call, it strikes within that time, and the message is not blamed.
	Calm time.Duration `json:"calm,omitempty"`
	// WasCleared is true if the deaths have once been put down to another message.
	WasCleared bool `json:"cleared,omitempty"`

	// Losses sums up the recent values of Loss. LastLost and LostAt describe the latest.
	Losses   int       `json:"losses,omitempty"`
	LastLost string    `json:"last_lost,omitempty"`
	LostAt   time.Time `json:"lost_at,omitzero"`
}

// A Blame says who has made an attempt fail.
type Blame uint8

// The blames.
const (
	Receiver Blame = iota
	Store          // it does not count towards parking
	Provider       // the handler has asked for another attempt; that does not count either
)

// Failed returns the history after an attempt has failed, and the pause before the next one.
func (h History) Failed(blame Blame, why string) (History, time.Duration) {
	pause := min(minPause<<min(h.Attempts, 16), maxPause)
	h.Attempts++
	if blame == Receiver {
		h.Failures++
	}
	if blame != Store {
		h.Deaths = 0 // the member has survived the handler
	}
	h.Begun, h.Why = false, why
	return h, pause
}

// Inherited returns a stored history as the next unit of its key takes it over.
func (h History) Inherited(now time.Time) History {
	if h.Begun {
		h.Attempts++
		h.Deaths++
		h.Calm = minCalm
		if !h.DiedAt.IsZero() {
			h.Calm = max(minCalm, 2*min(now.Sub(h.DiedAt), maxCalm/2))
		}
		h.DiedAt = now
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

// Cleared returns the history once another message has been parked for a death at a time. If that explains this message's deaths, it need
// not run alone. That happens only once, or several poison messages would clear each other.
func (h History) Cleared(culpritDiedAt time.Time) History {
	if h.Deaths == MaxDeaths-1 && !h.WasCleared && culpritDiedAt.After(h.DiedAt) {
		h.Deaths--
		h.WasCleared = true
	}
	return h
}

// MayRecur reports whether a parked message gets another attempt now, provided that it is a repeated one.
func (h History) MayRecur(now time.Time) bool {
	return !h.Held && h.Deaths < MaxDeaths && !now.Before(h.Again)
}
