// Package wishes has the operations that take several calls of the admin API, and the words for states that a wish explains. The Go
// API, the command line and the page share them, so that all three give the same answer.
package wishes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// ErrNotDone is node.ErrNotDone.
var ErrNotDone = errors.New("node: it was not done")

// End withdraws the standing wishes that have the kind, unit and member of like, and returns them. All is the current list of wishes. If a
// wish for more units keeps the same thing in force, the error matches ErrNotDone.
func End(all []model.Wish, like model.Wish, withdraw func(id uint64) error) (ended []model.Wish, err error) {
	for _, w := range all {
		switch {
		case !w.Holds() || w.What != like.What || w.Member != like.Member:
		case w.Unit == like.Unit:
			if err := withdraw(w.ID); err != nil {
				return ended, err
			}
			w.State = model.Withdrawn
			ended = append(ended, w)
		case w.Covers(like.Unit):
			err = fmt.Errorf("%w: wish %d asks for a %v of more than %v: take that one back", ErrNotDone, w.ID, w.What, like.Unit)
		}
	}
	return ended, err
}

// Switchover has a member order a switchover, and returns its wish once it has begun. How it ends is the leader's verdict on that wish.
func Switchover(ctx context.Context, member admin.Client, unit string) (model.Wish, error) {
	if err := member.Switchover(ctx, unit); err != nil {
		return model.Wish{}, err
	}
	all, err := member.Controls().Wishes(ctx)
	for _, w := range slices.Backward(all) { // a unit has one move under way at a time
		if w.What == model.Move && w.Unit.String() == unit && (w.Begun || w.State == model.Done) {
			return w, nil
		}
	}
	return model.Wish{}, fmt.Errorf("%w: the switchover of %s has begun, and cannot be followed: %w", admin.ErrUncertain, unit,
		cmp.Or(err, errors.New("its wish is not listed")))
}
