package assembly

import (
	"context"
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// A basis is what the forecast of one wish has shown. A wish that expects it is stored only if:
//
//  1. nobody has made a wish about the same units or member since, and
//  2. a new forecast says the same of the units that the wish is about. Other units may move and fail meanwhile.
//
// The wish is numbered and stored in one transaction, which fails if another wish was numbered after that check. So of two equal
// requests, through whichever members, the second finds the wish of the first, and returns it.
type basis struct {
	latestWish uint64
	effect     uint32 // a hash
}

const basisFormat = "%d-%08x"

func (b basis) String() string { return fmt.Sprintf(basisFormat, b.latestWish, b.effect) }

// basisOf returns the basis of the forecast of a single wish. The outcome is that wish at the end of the forecast.
func basisOf(known []store.Wish, outcome model.Wish, seen planner.Outlook) (b basis) {
	for _, w := range known {
		b.latestWish = max(b.latestWish, w.ID)
	}
	effect := fnv.New32a()
	fmt.Fprintln(effect, outcome.Subject(), outcome.State == model.Refused)
	for _, m := range seen.Moved {
		sendsAway := (outcome.What.Empties() || outcome.What == model.Bar) && m.From.Name == outcome.Member
		if outcome.Covers(m.Unit) && (outcome.What.Moves() || sendsAway) {
			fmt.Fprintln(effect, m.Unit, m.From.Name, m.To.Name)
		}
	}
	if outcome.What != model.Halt { // a halt stops its units in whichever state they are, and must not be kept from one that keeps failing
		fmt.Fprintln(effect, slices.DeleteFunc(slices.Clone(seen.Stopped), func(u model.Unit) bool { return !outcome.Covers(u) }))
	}
	b.effect = effect.Sum32()
	return b
}

// askAttempts is how often a wish is checked anew because other wishes were numbered in between.
const askAttempts = 10

// askAsForeseen stores a wish that has an Expect.
func (c Control) askAsForeseen(ctx context.Context, w model.Wish) (model.Wish, error) {
	var shown basis
	if _, err := fmt.Sscanf(w.Expect, basisFormat, &shown.latestWish, &shown.effect); err != nil || shown.String() != w.Expect {
		return w, fmt.Errorf("%w: Expect: %q: want the basis of a forecast, as --dry-run prints it", admin.ErrBadRequest, w.Expect)
	}
	if err := c.node.thin.observe(ctx); err != nil {
		return w, err
	}
	for range askAttempts {
		view, err := c.node.dict.Read(ctx, gdict.Linearizable)
		if err != nil {
			return w, fmt.Errorf("%w: nothing was ordered: %w", admin.ErrNoLeader, err)
		}
		checked, err := c.node.forecaster().recheck(w, shown)
		if err != nil || checked.ID != 0 {
			return checked, err
		}
		stored, isStored, err := store.AskNext(ctx, c.node.dict, view, checked)
		if isStored || err != nil {
			return stored, OrderError(err)
		}
	}
	return w, fmt.Errorf("%w: other wishes keep coming; try again", admin.ErrOverloaded)
}

// recheck returns a wish as it is to be stored, without a number. If an earlier request has stored it, recheck returns that wish.
func (f *forecaster) recheck(w model.Wish, shown basis) (model.Wish, error) {
	w.ID = 0
	later := slices.DeleteFunc(slices.Clone(f.records.Wishes), func(other store.Wish) bool { return other.ID <= shown.latestWish })
	if i := slices.IndexFunc(later, func(other store.Wish) bool { return repeats(w, other.Wish) }); i >= 0 {
		return later[i].Wish, nil
	}
	if i := slices.IndexFunc(later, func(other store.Wish) bool { return overlaps(w, other.Wish) }); i >= 0 {
		return w, fmt.Errorf("%w: %s has asked for %q meanwhile (wish %d)", admin.ErrChanged, later[i].By, later[i].Subject(), later[i].ID)
	}
	what := leader.Supposition{Wishes: []model.Wish{w}, Within: admin.Ahead}
	seen := f.foresee(what)
	outcome := outcomesOf(what, seen)[0]
	switch now := basisOf(f.records.Wishes, outcome, seen); {
	case now.latestWish > shown.latestWish+store.MaxEndedWishes:
		return w, fmt.Errorf("%w: there have been more than %d wishes since", admin.ErrChanged, store.MaxEndedWishes)
	case now.effect != shown.effect:
		return w, fmt.Errorf("%w: %q would now have another effect", admin.ErrChanged, w.Subject())
	}
	if outcome.State != model.Refused {
		w.Member = outcome.Member // a switchover goes to the member that was shown, even if the unit fails over before the leader begins
	}
	return w, nil
}

// repeats reports whether a request is the one that has made a stored wish.
func repeats(request, stored model.Wish) bool {
	if request.What == model.Move && request.Member == "" {
		request.Member = stored.Member
	}
	return request.Subject() == stored.Subject() && request.By == stored.By && request.Why == stored.Why
}

// overlaps reports whether another wish is about the same member or units. A refused one has done nothing.
func overlaps(w, other model.Wish) bool {
	switch {
	case other.State == model.Refused && !other.Begun:
		return false
	case w.What.Empties() || other.What.Empties():
		return w.Member == other.Member
	default:
		return w.Covers(other.Unit) || other.Covers(w.Unit)
	}
}
