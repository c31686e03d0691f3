package entity

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/gdict"
)

// A purge must not erase what a group acknowledges that has been added again under the same name:
//
//  1. In the dictionary, each of its writes has the condition that the group's record "store" is unchanged. A unit that starts writes
//     that record.
//  2. Before it touches a Store, it puts purging in front of that record. No unit accepts that place, so the group stays down until a
//     purge has finished, which erases the record last.
const purging = "purging "

// purgeFor is how long one step of a purge erases.
const purgeFor = 3 * time.Second

// ErrPurgeRefused says that a group cannot be purged now. The text says why.
var ErrPurgeRefused = errors.New("entity: the purge is refused")

// Remains are what is stored of a group, and would stay if it were removed from the specification.
type Remains struct {
	HasRun   bool   // the group has run entities, or got a durable message, and has not been purged since
	Store    string // the name of its Store; empty: the dictionary
	Keys     int    // that have state
	Messages int    // to the group
	AtLeast  bool   // there are more than could be counted in a second
}

// RemainsOf counts what is stored of a group, which may have been removed. Find is that of In. A Store is read by a running unit of any
// group that uses it.
func RemainsOf(ctx context.Context, dict *gdict.Dict, find func(unit string) (*active.Target, error), group string) (Remains, error) {
	stop, err := dictstore.FollowAll(ctx, dict)
	if err != nil {
		return Remains{}, err
	}
	defer stop()
	view, err := dict.Read(ctx, gdict.Linearizable)
	if err != nil || !isGroupName(group) || !dictstore.HasAny(view, string(dictstore.PrefixOf(group))) {
		return Remains{}, err
	}
	place, _ := placeOf(view, group)
	r := Remains{HasRun: true, Store: strings.TrimPrefix(place, storeconn.StorePlace)}
	var found *wire.Surveyed
	if place == storeconn.Dictionary {
		found, err = countIn(ctx, dictstore.New(dict), group)
	} else {
		found, err = surveyStore(ctx, view, find, place, &wire.Survey{Of: &wire.Survey_Count{Count: group}})
	}
	r.Keys, r.Messages, r.AtLeast = int(found.GetKeyCount()), int(found.GetMessageCount()), found.GetUnfinished()
	return r, err
}

// isGroupName is false for a text whose prefix would be the shared keys, or a part of another group.
func isGroupName(group string) bool { return group != "" && !strings.Contains(group, "/") }

// placeOf returns the place that a group has declared, and the revision of that record.
func placeOf(view gdict.View, group string) (place string, rev uint64) {
	declared, _ := view.Find(dictstore.PrefixOf(group).Store())
	return strings.TrimPrefix(string(declared.Value), purging), declared.Rev
}

// surveyStore asks the running groups that use a Store until one answers.
func surveyStore(ctx context.Context, view gdict.View, find func(string) (*active.Target, error), place string, q *wire.Survey) (*wire.Surveyed, error) {
	err := fmt.Errorf("%w: no group of the specification uses %s, so no member has it open; run another group on that store", ErrPurgeRefused, place)
	for group := range dictstore.GroupsIn(view) {
		declared, _ := view.Find(dictstore.PrefixOf(group).Store())
		if _, unknown := copiesOf(find, group); string(declared.Value) != place || unknown != nil {
			continue
		}
		var found *wire.Surveyed
		if found, err = In(group, find).survey(ctx, 0, q); err == nil {
			return found, nil
		}
	}
	return nil, err
}

// Purge erases the state, the replies and the messages of a group that the specification does not have. It returns after a few seconds:
// call it until it is done. Messages that the group has sent belong to their receivers, and stay. MayAct reports whether an activation of
// a unit can still write, as active.Copies does.
func Purge(ctx context.Context, dict *gdict.Dict, find func(unit string) (*active.Target, error), mayAct func(unit string, epoch uint64) bool, group string) (isDone bool, err error) {
	stop, err := dictstore.FollowAll(ctx, dict)
	if err != nil {
		return false, err
	}
	defer stop()
	view, err := dict.Read(ctx, gdict.Linearizable)
	if err != nil {
		return false, err
	}
	held := ownership.GroupOf(group, mayAct)
	move := LatestMove(view)
	switch _, unknown := copiesOf(find, group); {
	case !isGroupName(group):
		return false, fmt.Errorf("%w: %.200q is not a valid group name", ErrPurgeRefused, group)
	case unknown == nil:
		return false, fmt.Errorf("%w: the specification has the group %s: remove it first", ErrPurgeRefused, group)
	case !move.Ended && slices.Contains(move.Groups, group):
		return false, fmt.Errorf("%w: %s is being moved to another store: abort that first", ErrPurgeRefused, group)
	case held.IsServed(view, ownership.NoCopy):
		return false, fmt.Errorf("%w: a unit of %s has not stopped yet", ErrPurgeRefused, group)
	}
	place, rev := placeOf(view, group)
	if place != storeconn.Dictionary {
		if rev, isDone, err = purgeStore(ctx, dict, view, find, group); !isDone {
			return false, err
		}
	}
	step, cancel := context.WithTimeout(ctx, purgeFor)
	defer cancel()
	err = dictstore.PurgeGroup(step, dict, group, rev)
	switch {
	case errors.Is(err, ErrConflict):
		return false, fmt.Errorf("%w: %s has been started again, or another purge is under way", ErrPurgeRefused, group)
	case err != nil && step.Err() != nil && ctx.Err() == nil:
		return false, nil
	}
	return err == nil, err
}

// purgeStore makes one step in a Store, and returns the revision of the group's record "store".
func purgeStore(ctx context.Context, dict *gdict.Dict, view gdict.View, find func(string) (*active.Target, error), group string) (rev uint64, isDone bool, err error) {
	place, rev := placeOf(view, group)
	if _, err := surveyStore(ctx, view, find, place, &wire.Survey{Of: &wire.Survey_Keys{Keys: &wire.KeySurvey{}}}); err != nil {
		return 0, false, err // a purge that cannot begin leaves the group usable
	}
	record := dictstore.PrefixOf(group).Store()
	marked, err := dict.Txn(ctx, gdict.If(gdict.RevIs(record, rev)), gdict.Then(gdict.Store(record, []byte(purging+place))))
	if err != nil || !marked.Succeeded {
		return 0, false, err
	}
	found, err := surveyStore(ctx, view, find, place, &wire.Survey{Of: &wire.Survey_Purge{Purge: group}})
	return marked.Rev, err == nil && !found.GetUnfinished(), err
}

// purgeOther erases another group from this unit's store, for one step.
func (u *unit) purgeOther(ctx context.Context, store BulkStore, place, group string) (*wire.Surveyed, error) {
	if declared, _ := u.dict.Find(dictstore.PrefixOf(group).Store()); string(declared.Value) != purging+place {
		return nil, fmt.Errorf("entity: %s is not being purged from %s", group, storeconn.Describe(place))
	}
	step, cancel := context.WithTimeout(ctx, purgeFor)
	defer cancel()
	err := store.Purge(step, u.owner, group)
	if err != nil && step.Err() != nil {
		return &wire.Surveyed{Unfinished: true}, nil
	}
	return &wire.Surveyed{}, err
}
