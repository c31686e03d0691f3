package store

import (
	"context"
	"fmt"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// MaxEndedWishes is how many wishes are kept that do not hold any more, for people to read.
const MaxEndedWishes = 100

// Ask stores a new wish under the next number and returns it with that. If it fails the wish may have been stored: then it has
// the number that is returned, which is zero if there is none.
func Ask(ctx context.Context, dict *gdict.Dict, w model.Wish) (model.Wish, error) {
	n, err := dict.UpdateCounter(ctx, wishCounter, 1)
	if err != nil {
		return w, fmt.Errorf("store: numbering a wish: %w", err)
	}
	w = numbered(w, n)
	if _, err := dict.StoreIfMissing(ctx, wishKey(w.ID), []byte(encode(w))); err != nil {
		return w, fmt.Errorf("store: storing wish %d: %w", w.ID, err)
	}
	return w, nil
}

// AskNext is Ask, unless another wish was numbered since a view: then it stores nothing, and returns false.
func AskNext(ctx context.Context, dict *gdict.Dict, since gdict.View, w model.Wish) (_ model.Wish, isStored bool, err error) {
	var latest int64
	counter, has := since.Find(wishCounter)
	if has {
		if latest, err = counter.Counter(); err != nil {
			return w, false, fmt.Errorf("store: numbering a wish: %w", err)
		}
	}
	w = numbered(w, latest+1)
	done, err := dict.Txn(ctx, gdict.If(gdict.RevIs(wishCounter, counter.Rev)),
		gdict.Then(gdict.UpdateCounter(wishCounter, 1), gdict.StoreIfMissing(wishKey(w.ID), []byte(encode(w)))))
	if err != nil {
		return w, false, fmt.Errorf("store: storing wish %d: %w", w.ID, err)
	}
	return w, done.Succeeded, nil
}

func numbered(w model.Wish, number int64) model.Wish {
	w.ID, w.At, w.State, w.Expect = uint64(number), w.At.Round(0).UTC(), model.Open, ""
	if !w.Until.IsZero() {
		w.Until = w.Until.Round(0).UTC()
	}
	return w
}

// Withdraw takes a wish back as it is known here. One that moves units stays open, because its first step may be under way: the leader
// says how it ends. If the wish has come further meanwhile Withdraw fails with a *gdict.ConflictError.
func Withdraw(ctx context.Context, dict *gdict.Dict, w Wish, by string, at time.Time) error {
	why := fmt.Sprintf("%s took it back at %s", by, at.UTC().Format(time.RFC3339))
	if w.What.Moves() {
		w.Recall = why
	} else {
		w.State, w.Reason = model.Withdrawn, why
	}
	_, err := dict.CompareAndStore(ctx, wishKey(w.ID), w.Rev, []byte(encode(w.Wish)))
	return err
}

// WishRecord stores how far a wish has come, if nobody has changed it since it was known as from.
func WishRecord(w model.Wish, from Wish) Record {
	return Record{Key: wishKey(w.ID), Value: encode(w), Guarded: true, Rev: from.Rev}
}

// ForgetWish erases a wish that has ended.
func ForgetWish(id uint64) Record { return Record{Key: wishKey(id)} }
