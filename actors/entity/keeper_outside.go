package entity

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/storewatch"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/behaviours/process"
)

// An outsideKeeper keeps entities in Config.Store, which fails by itself. Invariants:
//
//  1. Every request has a deadline.
//  2. After a request has failed, the store is opened again. That mends what a restore or a failover has undone, and finds another database.
//  3. What a read shows counts only when no Open is outstanding. A commit that has failed may be visible and yet be lost at a failover,
//     and Open confirms it.
//  4. A commit begins and counts only within the lease. After a change of copies the key's next unit is another, whose Open does not fence
//     this one.
type outsideKeeper struct{ unit *unit }

// storePlace begins the place of a group that has a Store.
const storePlace = "store "

// deliveryLanes bounds the requests that a station makes at once for durable messages, so that calls do not queue behind a burst of them.
const deliveryLanes = 32

// forDelivery marks the context of such a request.
type forDelivery struct{}

// storeWithin bounds one request to the store.
func storeWithin(c Config) time.Duration { return min(c.Timeout, process.DefaultTimeout) }

// begin returns the context of one request.
func (k *outsideKeeper) begin(ctx context.Context) (_ context.Context, end func()) {
	lanes := k.unit.station.lanes
	hasLane := false
	if ctx.Value(forDelivery{}) != nil {
		select {
		case lanes <- struct{}{}:
			hasLane = true
		case <-ctx.Done():
		}
	}
	ctx, cancel := context.WithTimeout(ctx, storeWithin(k.unit.Config))
	return ctx, func() {
		cancel()
		if hasLane {
			<-lanes
		}
	}
}

// ended notes the outcome of a request.
func (k *outsideKeeper) ended(r storewatch.Request, began time.Time, err error) {
	u := k.unit
	if errors.Is(err, ErrTooLarge) || u.role.Err() != nil {
		return
	}
	if err != nil {
		u.link.request()
	}
	u.station.watch.note(r, began, err)
}

// read makes a request that changes nothing.
func read[T any](ctx context.Context, k *outsideKeeper, r storewatch.Request, request func(context.Context) (T, error)) (value T, err error) {
	u := k.unit
	ctx, end := k.begin(ctx)
	defer end()
	if err := u.link.await(ctx, u.role); err != nil {
		return value, err
	}
	began := time.Now()
	value, err = request(ctx)
	k.ended(r, began, err)
	if err != nil {
		return value, unavailable(err)
	}
	return value, u.link.await(ctx, u.role)
}

// unavailable gives an error the sentinel ErrUnavailable, and no other: a timeout of the store is not one of the call.
func unavailable(err error) error {
	return causeOf{err.Error()}
}

// causeOf is ErrUnavailable with the text of its cause.
type causeOf struct{ text string }

func (c causeOf) Unwrap() error { return ErrUnavailable }

func (c causeOf) Error() string {
	prefix := ErrUnavailable.Error() + ": "
	return prefix + strings.TrimPrefix(c.text, prefix)
}

// Open implements Store.
func (k *outsideKeeper) Open(ctx context.Context, owner Owner) (place string, err error) {
	u := k.unit
	tenant, err := u.tenant(ctx)
	if err != nil {
		return "", err
	}
	ctx = WithTenant(ctx, tenant)
	name, err := u.Store.Open(ctx, owner)
	if errors.Is(err, ErrWentBack) {
		u.station.watch.wentBack(err)
		name, err = u.Store.Open(ctx, owner)
	}
	return storePlace + name, err
}

// Load implements Store.
func (k *outsideKeeper) Load(ctx context.Context, of Address) (Record, error) {
	u := k.unit
	expected := u.station.watch.expect(of.Key)
	record, err := read(ctx, k, storewatch.Load, func(ctx context.Context) (Record, error) { return u.Store.Load(ctx, of) })
	if err == nil && u.role.Active() {
		u.station.watch.loaded(expected, record.Version)
	}
	return record, err
}

// Reply implements Store. While the unit has a doubt, a reply may be that of a commit which has come after the latest Open.
func (k *outsideKeeper) Reply(ctx context.Context, of Address, id string) ([]byte, error) {
	u := k.unit
	return read(ctx, k, storewatch.Reply, func(ctx context.Context) ([]byte, error) {
		value, err := u.Store.Reply(ctx, of, id)
		if value != nil && int64(u.clock()) < u.doubtUntil.Load() {
			u.link.request()
		}
		return value, err
	})
}

// Inbox implements Store.
func (k *outsideKeeper) Inbox(ctx context.Context, q InboxQuery) ([]Message, error) {
	return read(ctx, k, storewatch.Inbox, func(ctx context.Context) ([]Message, error) { return k.unit.Store.Inbox(ctx, q) })
}

// Due implements Store.
func (k *outsideKeeper) Due(ctx context.Context, q DueQuery) ([]Wake, error) {
	return read(ctx, k, storewatch.Due, func(ctx context.Context) ([]Wake, error) { return k.unit.Store.Due(ctx, q) })
}

var errLeaseEnded = errors.New("the unit's lease has ended")

// holdsLease reports whether no other unit can have taken over yet. Unlike the role, that lasts through the unit's stop.
func (u *unit) holdsLease() bool { return !u.role.HeldUntil().IsZero() && u.life.Err() == nil }

// Commit implements Store.
func (k *outsideKeeper) Commit(ctx context.Context, owner Owner, change Change) (uint64, error) {
	u := k.unit
	ctx, end := k.begin(ctx)
	defer end()
	if err := u.link.failure(); err != nil {
		return 0, err
	}
	if !u.holdsLease() {
		return 0, errLeaseEnded
	}
	began := time.Now()
	u.station.watch.beginCommit(change.Key)
	version, err := u.Store.Commit(ctx, owner, change)
	u.station.watch.endCommit(change, version, err)
	if errors.Is(err, ErrConflict) { // the store works, but may have lost the unit's epoch
		u.link.request()
		return 0, err
	}
	k.ended(storewatch.Commit, began, err)
	if err == nil && !u.holdsLease() {
		return 0, errLeaseEnded
	}
	return version, err
}

// Forget implements Store.
func (k *outsideKeeper) Forget(ctx context.Context, owner Owner, before time.Time) error {
	return k.unit.Store.Forget(ctx, owner, before)
}

// Redact implements Redactor.
func (k *outsideKeeper) Redact(ctx context.Context, owner Owner, key string, value []byte) error {
	u := k.unit
	store, is := u.Store.(Redactor)
	if !is {
		return fmt.Errorf("%w: Delete needs a Store that implements entity.Redactor, and %T does not", process.ErrUnsupported, u.Store)
	}
	ctx, end := k.begin(ctx)
	defer end()
	if err := u.link.await(ctx, u.role); err != nil {
		return err
	}
	if !u.holdsLease() {
		return errLeaseEnded
	}
	return store.Redact(ctx, owner, key, value)
}

func (*outsideKeeper) version(Address) (uint64, bool) { return 0, false }

func (*outsideKeeper) revision() uint64 { return 0 }

func (k *outsideKeeper) named(ctx context.Context, m Message) (Message, bool, error) {
	isNamesake := func(other Message) bool { return other.From == m.From && other.Name == m.Name }
	q := InboxQuery{To: m.To, Until: timing.Now(), After: delivery.BeforeTimed(m), Limit: 1}
	for {
		page, err := k.Inbox(ctx, q)
		if i := slices.IndexFunc(page, isNamesake); i >= 0 && err == nil {
			return page[i], true, nil
		}
		if err != nil || len(page) < q.Limit {
			return Message{}, false, err
		}
		q.After, q.Limit = &page[len(page)-1], min(q.Limit*delivery.Page, delivery.MaxPage)
	}
}

// awaitReceivers waits until the groups of the receivers have declared the same store.
func (k *outsideKeeper) awaitReceivers(messages []Message) error {
	for _, m := range messages {
		if m.To.Group == k.unit.group {
			continue
		}
		if err := k.awaitStoreOf(m.To.Group); err != nil {
			return fmt.Errorf("entity: Send to %.40q of %s: %w", m.To.Key, m.To.Group, err)
		}
	}
	return nil
}

func (k *outsideKeeper) awaitStoreOf(group string) error {
	u := k.unit
	for giveUp := u.clock() + storeWithin(u.Config)/2; ; {
		isDeclared, err := u.compareStores(group)
		if isDeclared {
			return err
		}
		if u.clock() >= giveUp || !timing.Sleep(u.role, minConnectPause) {
			return fmt.Errorf("%w: that group has never opened its store, which has to be the same as this one's", ErrUnavailable)
		}
	}
}
