package storeconn

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/process"
)

// Reads of the dictionary show only what is durable, and fail only on a thin member that reaches no server.
// Config.Store fails by itself, so its requests have invariants:
//
//  1. Every request has a deadline.
//  2. After a request has failed, the store is opened again. That mends what a restore or a failover has undone, and finds another database.
//  3. What a read shows counts only when no Open is outstanding. A commit that has failed may be visible and yet be lost at a failover,
//     and Open confirms it.
//  4. A commit begins and counts only within the lease. After a change of copies the key's next unit is another, whose Open does not fence
//     this one.

// deliveryLanes bounds the requests that one group on a member makes at once for durable messages, so that calls do not queue
// behind a burst of them.
const deliveryLanes = 32

// forDelivery marks the context of such a request.
type forDelivery struct{}

// ForDelivery returns a context for the requests that deliver durable messages.
func ForDelivery(ctx context.Context) context.Context {
	return context.WithValue(ctx, forDelivery{}, true)
}

// begin returns the context of one request.
func (c *Conn) begin(ctx context.Context) (_ context.Context, end func()) {
	lanes := c.monitor.lanes
	hasLane := false
	if ctx.Value(forDelivery{}) != nil {
		select {
		case lanes <- struct{}{}:
			hasLane = true
		case <-ctx.Done():
		}
	}
	ctx, cancel := context.WithTimeout(ctx, c.Within)
	return ctx, func() {
		cancel()
		if hasLane {
			<-lanes
		}
	}
}

// ended records the outcome of a request.
func (c *Conn) ended(r Request, began time.Time, err error) {
	if errors.Is(err, storage.ErrTooLarge) || c.Role.Err() != nil {
		return
	}
	if err != nil {
		c.Reopen()
	}
	c.monitor.seen.note(r, began, err)
}

// read makes a request that changes nothing.
func read[T any](ctx context.Context, c *Conn, r Request, request func(context.Context) (T, error)) (value T, err error) {
	ctx, end := c.begin(ctx)
	defer end()
	if err := c.Await(ctx); err != nil {
		return value, err
	}
	began := time.Now()
	value, err = request(ctx)
	c.ended(r, began, err)
	if err != nil {
		return value, Unavailable(err)
	}
	return value, c.Await(ctx)
}

// Load is that of storage.Store.
func (c *Conn) Load(ctx context.Context, of storage.Address) (storage.Record, error) {
	if c.UsesDictionary() {
		if err := c.Failure(); err != nil {
			return storage.Record{}, err
		}
		return c.inside.Load(ctx, of)
	}
	expected := c.monitor.seen.expect(of.Key)
	record, err := read(ctx, c, Load, func(ctx context.Context) (storage.Record, error) { return c.Store.Load(ctx, of) })
	if err == nil && c.Role.Active() {
		c.monitor.seen.loaded(expected, record.Version)
	}
	return record, err
}

// Reply is that of storage.Store. While the unit has a doubt, a reply may be that of a commit which has come after the latest Open.
func (c *Conn) Reply(ctx context.Context, of storage.Address, id string) ([]byte, error) {
	if c.UsesDictionary() {
		return c.inside.Reply(ctx, of, id)
	}
	return read(ctx, c, Reply, func(ctx context.Context) ([]byte, error) {
		value, err := c.Store.Reply(ctx, of, id)
		if value != nil && c.Doubts(c.Clock.Now()) {
			c.Reopen()
		}
		return value, err
	})
}

// Inbox is that of storage.Store.
func (c *Conn) Inbox(ctx context.Context, q storage.InboxQuery) ([]storage.Message, error) {
	if c.UsesDictionary() {
		return c.inside.Inbox(ctx, q)
	}
	return read(ctx, c, Inbox, func(ctx context.Context) ([]storage.Message, error) { return c.Store.Inbox(ctx, q) })
}

// Due is that of storage.Store.
func (c *Conn) Due(ctx context.Context, q storage.DueQuery) ([]storage.Wake, error) {
	if c.UsesDictionary() {
		return c.inside.Due(ctx, q)
	}
	return read(ctx, c, Due, func(ctx context.Context) ([]storage.Wake, error) { return c.Store.Due(ctx, q) })
}

// Among returns a reader whose Due may leave out the keys of all but some of the group's copies. Each of its wakes stands for about weight
// that the store has looked at.
func (c *Conn) Among(copies int, numbers []int) (_ delivery.Reader, weight int) {
	if !c.UsesDictionary() || c.ReadsLocally() {
		return c, 1
	}
	own := ownWakes{Conn: c, copies: int32(copies)}
	for _, number := range slices.Sorted(slices.Values(numbers)) {
		own.numbers = append(own.numbers, int32(number))
	}
	return own, copies / max(1, len(numbers))
}

type ownWakes struct {
	*Conn
	copies  int32
	numbers []int32
}

// Due implements delivery.Reader.
func (o ownWakes) Due(ctx context.Context, q storage.DueQuery) ([]storage.Wake, error) {
	return o.inside.DueAmong(ctx, q, o.copies, o.numbers)
}

var errLeaseEnded = errors.New("the unit's lease has ended")

// holdsLease reports whether no other unit can have taken over yet. Unlike the role, that lasts through the unit's stop.
func (c *Conn) holdsLease() bool { return !c.Role.HeldUntil().IsZero() && c.Life.Err() == nil }

// Commit is that of storage.Store.
func (c *Conn) Commit(ctx context.Context, change storage.Change) (uint64, error) {
	if c.UsesDictionary() {
		return c.commitInside(ctx, change)
	}
	ctx, end := c.begin(ctx)
	defer end()
	if err := c.Failure(); err != nil {
		return 0, err
	}
	if !c.holdsLease() {
		return 0, errLeaseEnded
	}
	began := time.Now()
	c.monitor.seen.beginCommit(change.Key)
	version, err := c.Store.Commit(ctx, c.Owner, change)
	c.monitor.seen.endCommit(change, version, err)
	if errors.Is(err, storage.ErrConflict) { // the store works, but may have lost the unit's epoch
		c.Reopen()
		return 0, err
	}
	c.ended(Commit, began, err)
	c.monitor.watermark.isDue.Store(true)
	if err == nil && !c.holdsLease() {
		return 0, errLeaseEnded
	}
	return version, err
}

// commitInside returns an uncertain error while the cluster elects a leader, so that a call with an id tries again.
func (c *Conn) commitInside(ctx context.Context, change storage.Change) (uint64, error) {
	if err := c.Failure(); err != nil {
		return 0, err
	}
	version, err := c.inside.Commit(ctx, c.Owner, change)
	if errors.Is(err, storage.ErrUnavailable) {
		return 0, fmt.Errorf("%v", err) //nolint:errorlint // to drop the sentinel
	}
	return version, err
}

// Version returns the version of a record, if that costs no request.
func (c *Conn) Version(of storage.Address) (version uint64, isKnown bool) {
	if !c.ReadsLocally() {
		return 0, false
	}
	return c.inside.Version(of), true
}

// Revision returns what a receiver's copy of the dictionary must have reached to show the commits so far.
func (c *Conn) Revision() uint64 {
	if !c.UsesDictionary() {
		return 0
	}
	return c.Dict.View().Rev()
}

func (c *Conn) forget(ctx context.Context, before time.Time) error {
	if c.UsesDictionary() {
		return c.inside.Forget(ctx, c.Owner, before)
	}
	return c.Store.Forget(ctx, c.Owner, before)
}

// Redact is that of storage.Redactor.
func (c *Conn) Redact(ctx context.Context, key string, value []byte) error {
	if c.UsesDictionary() {
		return c.inside.Redact(ctx, c.Owner, key, value)
	}
	store, is := c.Store.(storage.Redactor)
	if !is {
		return fmt.Errorf("%w: Delete needs a Store that implements entity.Redactor, and %T does not", process.ErrUnsupported, c.Store)
	}
	ctx, end := c.begin(ctx)
	defer end()
	if err := c.Await(ctx); err != nil {
		return err
	}
	if !c.holdsLease() {
		return errLeaseEnded
	}
	return store.Redact(ctx, c.Owner, key, value)
}

// Namesake returns the message that has the sender, receiver and name of another one now, and whether that exists and is due.
func (c *Conn) Namesake(ctx context.Context, m storage.Message) (storage.Message, bool, error) {
	if c.UsesDictionary() {
		now, exists, err := c.inside.Namesake(ctx, m)
		return now, exists && !now.Due.After(c.Clock.Date()), err
	}
	isNamesake := func(other storage.Message) bool { return other.From == m.From && other.Name == m.Name }
	q := storage.InboxQuery{To: m.To, Until: c.Clock.Date(), After: delivery.BeforeTimed(m), Limit: 1}
	for {
		page, err := c.Inbox(ctx, q)
		if i := slices.IndexFunc(page, isNamesake); i >= 0 && err == nil {
			return page[i], true, nil
		}
		if err != nil || len(page) < q.Limit {
			return storage.Message{}, false, err
		}
		q.After, q.Limit = &page[len(page)-1], min(q.Limit*delivery.Page, delivery.MaxPage)
	}
}
