package storeconn

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// A Config is what a Conn needs of its unit.
type Config struct {
	Role   *app.Context
	Life   context.Context // outlasts Role until the unit has stored its last turns
	Clock  timing.Uptime
	Dict   *gdict.Dict
	Owner  storage.Owner
	Claims *ownership.Claims
	Copies active.Copies

	Store    storage.Store // nil: the group uses the dictionary
	Movable  bool          // the group's declaration decides between Store and the dictionary
	Within   time.Duration // the time for one request
	DoubtFor time.Duration // the time in which a write that was given up may yet take effect
	Remember time.Duration // the least time for which replies are kept
	// KeepsDay says that replies are kept for a Day where there is room. Remember is then LeastRemember.
	KeepsDay bool

	// CheckTypes compares the unit's types with the dictionary's record.
	CheckTypes func() error
	// Recovered is called when the store is open again after a failure.
	Recovered func()
	// GiveUp has the unit leave this member, which alone cannot reach the store.
	GiveUp func(why error)
	// Pending asks a group which values of delivery.Tag still have their messages.
	Pending func(ctx context.Context, group string, tags []string) ([]string, error)
}

// A Conn is the store of one activation of a unit: the dictionary, or Config.Store. Its methods are for any goroutine, and its reads fail
// only with storage.ErrUnavailable. One goroutine opens the store, once for all calls of Reopen that have come before that attempt began.
type Conn struct {
	Config
	keys    dictstore.Prefix
	inside  *dictstore.Store
	monitor *Monitor

	isOutside  atomic.Bool  // the unit uses Config.Store; this changes only while it has no keys
	doubtUntil atomic.Int64 // see Doubt; a time of Config.Clock
	status     atomic.Pointer[Status]
	latestTick atomic.Pointer[revisionMark]
	requested  atomic.Uint64 // counts the calls of Reopen
	wanted     chan struct{} // signalled by Reopen
}

// A Status is the outcome of the latest attempt to open the store. It does not change.
type Status struct {
	Place    string        // the place as the group declares it; known once an attempt has succeeded
	Replaced chan struct{} // closed when there is a newer Status

	confirmed uint64 // how many calls of Reopen a successful attempt has met
	err       error  // an ErrUnavailable; nil before the first attempt, and after one that has succeeded
	began     time.Time
	isStale   bool // err is about the data, so another member would do no better
}

// New returns a connection. Call ReportTo next, and then Run, which opens the store.
func New(config Config) *Conn {
	c := &Conn{
		Config: config, keys: dictstore.PrefixOf(config.Owner.Group), inside: dictstore.New(config.Dict),
		wanted: make(chan struct{}, 1),
	}
	c.status.Store(&Status{Replaced: make(chan struct{})})
	c.isOutside.Store(c.Store != nil)
	c.ChoosePlace()
	c.Reopen()
	return c
}

// ReportTo gives the connection the monitor of its group.
func (c *Conn) ReportTo(m *Monitor) { c.monitor = m }

// UsesDictionary reports which place the unit uses now.
func (c *Conn) UsesDictionary() bool { return !c.isOutside.Load() }

// ReadsLocally reports whether reads cost no request: the unit uses the dictionary, and its member has a replica.
func (c *Conn) ReadsLocally() bool { return c.UsesDictionary() && !c.inside.IsRemote() }

// ChoosePlace has a movable unit without keys use the place that its group has declared. A group without a declaration stays in the
// dictionary if it has used that. It reports whether the place has changed.
func (c *Conn) ChoosePlace() (hasChanged bool) {
	if c.Store == nil || !c.Movable {
		return false
	}
	view := c.Dict.View()
	declared, has := view.Find(c.keys.Store())
	isOutside := len(declared.Value) > 0
	if !has {
		hasState, hasMessages, err := c.inside.HasData(c.Role, c.keys)
		if err != nil { // Rule refuses a wrong place, and then the unit chooses again
			return false
		}
		isOutside = !hasState && !hasMessages && !c.Claims.IsServed(view, c.Claims.Number())
	}
	return c.isOutside.Swap(isOutside) != isOutside
}

// Doubt records that a write for some of the unit's keys may be under way, of which no actor knows.
func (c *Conn) Doubt() { c.doubtUntil.Store(int64(c.Clock.Now() + c.DoubtFor)) }

// Doubts reports whether such a write may have taken effect after a time of Config.Clock.
func (c *Conn) Doubts(readAt time.Duration) bool { return int64(readAt) < c.doubtUntil.Load() }

// MayHaveChanged reports whether a record whose Version is not known may differ from what a read has shown at a time of Config.Clock.
// HasWritten says that the reader has replaced the record since it was loaded. The dictionary then refuses every write that was given up
// before, and it never goes back.
func (c *Conn) MayHaveChanged(of storage.Address, readAt time.Duration, hasWritten bool) bool {
	if !c.UsesDictionary() || !c.inside.IsRemote() {
		return c.Doubts(readAt)
	}
	isEdited := c.inside.EditedAt(of).Sub(c.Clock.Start) >= readAt-1 // Config.Clock is a nanosecond ahead
	return isEdited || (!hasWritten && c.Doubts(readAt))
}

// Reopen has the store opened again.
func (c *Conn) Reopen() {
	c.requested.Add(1)
	timing.Signal(c.wanted)
}

// Status returns the outcome of the latest attempt to open the store.
func (c *Conn) Status() *Status { return c.status.Load() }

func (c *Conn) setStatus(next Status) {
	next.Replaced = make(chan struct{})
	close(c.status.Swap(&next).Replaced)
}

// Failure returns why the latest attempt to open the store has failed, or nil.
func (c *Conn) Failure() error { return c.Status().err }

func (c *Conn) isOpen() bool {
	s := c.Status()
	return s.confirmed > 0 && s.err == nil
}

// AwaitFirstOpen returns true once the store has been open, and false if the role ends before.
func (c *Conn) AwaitFirstOpen() bool {
	for s := c.Status(); s.confirmed == 0; s = c.Status() {
		select {
		case <-s.Replaced:
		case <-c.Role.Done():
			return false
		}
	}
	return true
}

// ErrNotActive says that a unit's role has ended, or has not begun.
var ErrNotActive = errors.New("entity: the unit is not active there")

// Await returns when the calls of Reopen so far are met, or the latest attempt has failed. No attempt follows the end of the role.
func (c *Conn) Await(ctx context.Context) error {
	requested := c.requested.Load()
	for {
		s := c.Status()
		if s.confirmed >= requested || s.err != nil {
			return s.err
		}
		select {
		case <-s.Replaced:
		case <-c.Role.Done():
			return Unavailable(ErrNotActive)
		case <-ctx.Done():
			return causeOf{"it has not confirmed a write in time"}
		}
	}
}

// Unavailable gives an error the sentinel ErrUnavailable, and no other: a timeout of the store is not one of the call.
func Unavailable(err error) error {
	return causeOf{err.Error()}
}

// causeOf is ErrUnavailable with the text of its cause.
type causeOf struct{ text string }

func (c causeOf) Unwrap() error { return storage.ErrUnavailable }

func (c causeOf) Error() string {
	prefix := storage.ErrUnavailable.Error() + ": "
	return prefix + strings.TrimPrefix(c.text, prefix)
}
