package entity

import (
	"cmp"
	"fmt"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/behaviours/process"
)

// A Config bounds the entities of a group. A field that is zero has its default.
//
// Besides, all groups of a member share its memory. Live entities get a quarter, beyond which the least recently used are passivated. The
// requests that wait for entities get an eighth, beyond which callers get process.ErrOverload.
type Config struct {
	Idle     time.Duration // an entity without a call, cast or durable message for so long is passivated, even if it has timers; default 2 minutes
	Max      int           // entities of one unit: a further one passivates the least recently used; default 100,000
	Queue    int           // messages that may wait for one entity; default 1,024
	Timeout  time.Duration // an entity that takes longer for a message is replaced; default 30 seconds
	Remember time.Duration // the reply to CallOnce is kept for so long at least, not counting outages; default a day, or less in a cramped dictionary: see CallOnce
	Store    Store         // keeps state, replies and durable messages; default the cluster's dictionary
	Movable  bool          // a group that has run stays in the dictionary or in Store until a Move; a new one begins in Store

	Attempts   int // a durable message that its receiver has failed to handle so often is parked; default 25, which take about 15 minutes
	Deliveries int // keys that handle durable messages at once on one member; one type of message gets three quarters; default 1,024

	Exposed *Exposure // the requests that callers over HTTP may make, from Expose; default none

	// Batch lets an entity handle its waiting messages before the earlier ones are stored, and stores them in one commit. Replies and
	// durable messages still wait for that commit, and so does a call of another entity that uses Entity.Group or Entity.Context. If the
	// store refuses a turn, the callbacks of the later ones run again, also for Call and Cast. Their first run has reached no entity.
	Batch bool
}

func (c Config) filled() Config {
	if c.Idle < 0 || c.Max < 0 || c.Queue < 0 || c.Timeout < 0 || c.Remember < 0 || c.Attempts < 0 || c.Deliveries < 0 {
		c.Store = nil // it may show a password
		panic(fmt.Sprintf("entity: Config%+v: no field may be negative; leave it zero for its default", c))
	}
	return Config{
		Idle: cmp.Or(c.Idle, 2*time.Minute), Max: cmp.Or(c.Max, 100_000), Queue: cmp.Or(c.Queue, 1024),
		Timeout: cmp.Or(c.Timeout, 30*time.Second), Remember: cmp.Or(c.Remember, storeconn.LeastRemember), Store: c.Store, Movable: c.Movable,
		Attempts: cmp.Or(c.Attempts, 25), Deliveries: cmp.Or(c.Deliveries, 1024), Exposed: c.Exposed, Batch: c.Batch,
	}
}

// storeWithin bounds one request to the store.
func storeWithin(c Config) time.Duration { return min(c.Timeout, process.DefaultTimeout) }
