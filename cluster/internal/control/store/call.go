package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// MaxCalls is how many calls of the admin API are kept, of all members together.
const MaxCalls = 256

// A kept call is one of the dictionary, or one that is to be.
type keptCall struct {
	model.Call
	place int
	rev   uint64 // of its record; zero: there is none
	value string
	fresh bool // it is yet to be stored
}

// KeepCalls stores calls among the latest ones. When there is no room left, the caller that has most of one procedure loses its first one:
// so nobody can hide what another has done behind many calls. After an error it is safe to store the same calls again.
func KeepCalls(ctx context.Context, dict *gdict.Dict, calls []model.Call) error {
	for {
		records := callRecords(keptCalls(dict.View()), calls)
		if len(records) == 0 {
			return nil
		}
		_, err := dict.Txn(ctx, gdict.Then(operations(records, indexes(len(records)))...))
		if err == nil {
			return nil
		}
		if errors.Is(err, gdict.ErrConflict) { // another member has stored calls meanwhile
			if _, err = dict.Read(ctx, gdict.Linearizable); err == nil {
				continue
			}
		}
		return fmt.Errorf("store: storing who gave orders: %w", err)
	}
}

// keptCalls are those of the dictionary. One that is not readable gives its place away first.
func keptCalls(view gdict.View) (kept []keptCall) {
	for _, e := range view.ToList(callKeys) {
		place, err := strconv.Atoi(strings.TrimPrefix(e.Key, callKeys))
		if err != nil || place >= MaxCalls {
			continue // a later version may keep more
		}
		c := keptCall{place: place, rev: e.Rev, value: string(e.Value)}
		if unmarshal(e.Value, &c.Call) != nil {
			c.Call = model.Call{}
		}
		kept = append(kept, c)
	}
	return kept
}

// callRecords are the records that store calls beside those that are kept. Calls that are kept already need none.
func callRecords(kept []keptCall, calls []model.Call) (records []Record) {
	known, taken := map[string]bool{}, map[int]bool{}
	for _, c := range kept {
		known[c.value], taken[c.place] = true, true
	}
	next := 0
	for _, c := range calls {
		c.At = c.At.Round(0).UTC()
		value := encode(c)
		if known[value] {
			continue
		}
		for taken[next] {
			next++
		}
		if next < MaxCalls {
			taken[next] = true
			kept = append(kept, keptCall{Call: c, place: next, value: value, fresh: true})
			continue
		}
		leaves := &kept[dispensable(kept)]
		leaves.Call, leaves.value, leaves.fresh = c, value, true
	}
	for _, c := range kept {
		if c.fresh {
			records = append(records, Record{Key: fmt.Sprintf("%s%03d", callKeys, c.place), Value: c.value, Guarded: true, Rev: c.rev})
		}
	}
	return records
}

// dispensable is the first call of whoever has made most of one kind.
func dispensable(kept []keptCall) (first int) {
	count := map[string]int{}
	for _, c := range kept {
		count[KindOf(c.Call)]++
	}
	return slices.Index(kept, slices.MinFunc(kept, func(a, b keptCall) int {
		return cmp.Or(cmp.Compare(count[KindOf(b.Call)], count[KindOf(a.Call)]), a.At.Compare(b.At), cmp.Compare(a.place, b.place))
	}))
}

// KindOf is who has called what. Calls of one kind compete for room among themselves.
func KindOf(c model.Call) string { return c.Caller.Who + " " + c.Procedure }

// resultOf is what the audit says of a wish. The leader may refuse it after the call was answered.
func resultOf(w model.Wish) string {
	if w.State == model.Refused || w.State == model.TimedOut {
		return cmp.Or(string(w.Code), w.State.String())
	}
	return model.Accepted
}

// Calls returns the latest calls that could change something, the first one first, as this member knows them. Wishes and versions of the
// specification that came by a call are such records themselves. Clocks of members may differ, and so may the order.
func Calls(dict *gdict.Dict, wishes []Wish) []model.Call {
	var calls []model.Call
	for _, c := range keptCalls(dict.View()) {
		if c.Procedure != "" {
			calls = append(calls, c.Call)
		}
	}
	for _, w := range wishes {
		if w.Caller != (model.Caller{}) {
			calls = append(calls, model.Call{
				At: w.At, Caller: w.Caller, Procedure: "Control/Ask", Of: w.Subject(), By: w.By, Why: w.Why, Result: resultOf(w.Wish),
			})
		}
	}
	for _, v := range Versions(dict) {
		if v.Caller != (model.Caller{}) {
			calls = append(calls, model.Call{
				At: v.At, Caller: v.Caller, Procedure: "Specification/Apply", Of: fmt.Sprintf("version %d", v.Number), By: v.By, Why: v.Why, Result: model.Accepted,
			})
		}
	}
	slices.SortStableFunc(calls, func(a, b model.Call) int { return a.At.Compare(b.At) })
	return calls
}
