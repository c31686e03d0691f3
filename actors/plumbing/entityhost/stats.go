package entityhost

import (
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
)

// GroupStats describe the entities of one group on one member.
type GroupStats struct {
	Group   string
	Live    int // actors
	Queued  int // messages that wait for an actor
	Overdue int // durable messages that have no delay or are over a second late, as of the latest scan; those of one key and time count once
	Failing int // durable messages that have failed five times or more
	Parked  int // durable messages that are not tried any more; they do not count as Failing
	Stuck   int // actors that were abandoned in a callback, and have not ended

	// IDsLast is the age up to which the group has all its request ids. It is zero on a member without a unit of the group.
	IDsLast time.Duration

	// Each of these is zero if there is no such trouble.
	OldestFailing, OldestParked, OldestStuck Trouble
	StoreFailing                             Trouble // requests to the store keep failing, or the group may not use it
	LostWrites                               Trouble // the store lacks writes that were acknowledged
	Stranded                                 Trouble // durable messages to the group are due, and none of its units serves entities
	CallsFailing                             Trouble // calls and messages to several keys keep failing: see Outcome
	KeyFailing                               Trouble // many of them fail, because of one key
	StateDrifts                              Trouble // a state would behave differently once it is loaded
	StateTooNew                              Trouble // a key has failed with entity.ErrTooNew
	IDsCutShort                              Trouble // request ids are erased early, for lack of room in the dictionary
	TypeChanged                              Trouble // an actor of entity.OfProps would misread its state or a durable message
	Evicted                                  Trouble // entities are passivated early, for lack of memory
	Refused                                  Trouble // requests are refused, for lack of memory

	// Recent counts the outcomes of the last ten seconds, or of up to a minute if there are few. RecentFailed counts the failures among them.
	Recent, RecentFailed int
	// RecentFailedKeys is the least number of keys that have had those failures.
	RecentFailedKeys int

	// Outcomes is for the gates of a release.
	Outcomes outcome.Report `json:"-"`
}

// A Trouble is something that an operator should know of.
type Trouble struct {
	Key    string // of the entity, if it is about one
	Since  time.Time
	Why    string // the latest error; for a message also its sender
	Record string // the key of the dictionary that an operator erases to end the trouble, if there is one
}
