package entity

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
)

// A movableKeeper is the keeper of a unit with Config.Movable. It changes sides only while the unit has no keys.
type movableKeeper struct {
	inside, outside keeper
	isOutside       atomic.Bool
}

func (k *movableKeeper) side() keeper {
	if k.isOutside.Load() {
		return k.outside
	}
	return k.inside
}

// Open implements Store.
func (k *movableKeeper) Open(ctx context.Context, owner Owner) (string, error) {
	return k.side().Open(ctx, owner)
}

// Load implements Store.
func (k *movableKeeper) Load(ctx context.Context, of Address) (Record, error) {
	return k.side().Load(ctx, of)
}

// Reply implements Store.
func (k *movableKeeper) Reply(ctx context.Context, of Address, id string) ([]byte, error) {
	return k.side().Reply(ctx, of, id)
}

// Commit implements Store.
func (k *movableKeeper) Commit(ctx context.Context, owner Owner, change Change) (uint64, error) {
	return k.side().Commit(ctx, owner, change)
}

// Inbox implements Store.
func (k *movableKeeper) Inbox(ctx context.Context, q InboxQuery) ([]Message, error) {
	return k.side().Inbox(ctx, q)
}

// Due implements Store.
func (k *movableKeeper) Due(ctx context.Context, q DueQuery) ([]Wake, error) {
	return k.side().Due(ctx, q)
}

// Forget implements Store.
func (k *movableKeeper) Forget(ctx context.Context, owner Owner, before time.Time) error {
	return k.side().Forget(ctx, owner, before)
}

// Redact implements Redactor.
func (k *movableKeeper) Redact(ctx context.Context, owner Owner, key string, value []byte) error {
	return k.side().Redact(ctx, owner, key, value)
}

func (k *movableKeeper) version(of Address) (uint64, bool) { return k.side().version(of) }

func (k *movableKeeper) named(ctx context.Context, m Message) (Message, bool, error) {
	return k.side().named(ctx, m)
}

func (k *movableKeeper) awaitReceivers(messages []Message) error {
	return k.side().awaitReceivers(messages)
}

func (k *movableKeeper) revision() uint64 { return k.side().revision() }

// usesDictionary reports which place the unit uses now.
func (u *unit) usesDictionary() bool {
	if k, is := u.keeper.(*movableKeeper); is {
		return !k.isOutside.Load()
	}
	return u.Store == nil
}

// chooseSide has a movable unit use the place that its group has declared. A group without a declaration stays in the dictionary if it has
// used that. It reports whether the side has changed.
func (u *unit) chooseSide() (hasChanged bool) {
	k, is := u.keeper.(*movableKeeper)
	if !is {
		return false
	}
	view := u.dict.View()
	declared, has := view.Find(u.keys.Store())
	isOutside := len(declared.Value) > 0
	if !has {
		isOutside = !dictstore.HasAny(view, u.keys.State("")) && !dictstore.HasAny(view, u.keys.Index()) && !u.claims.IsServed(view, u.number)
	}
	return k.isOutside.Swap(isOutside) != isOutside
}
