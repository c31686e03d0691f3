package moving

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/plumbing/entityhost"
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

// Groups are the running groups of a cluster. A removed group's store is reached through one of them.
type Groups interface {
	IsSpecified(group string) bool
	Survey(ctx context.Context, group string, q *wire.Survey) (*wire.Surveyed, error)
}

// IsGroupName is false for a text whose prefix would be the shared keys, or a part of another group.
func IsGroupName(group string) bool { return group != "" && !strings.Contains(group, "/") }

// PlaceOf returns the place that a group has declared, and the revision of that record.
func PlaceOf(view gdict.View, group string) (place string, rev uint64) {
	declared, _ := view.Find(dictstore.PrefixOf(group).Store())
	return strings.TrimPrefix(string(declared.Value), purging), declared.Rev
}

// SurveyStore asks the running groups that use a Store until one answers.
func SurveyStore(ctx context.Context, view gdict.View, running Groups, place string, q *wire.Survey) (*wire.Surveyed, error) {
	err := fmt.Errorf("%w: no group of the specification uses %s, so no member has it open; run another group on that store", entityhost.ErrPurgeRefused, place)
	for group := range dictstore.GroupsIn(view) {
		declared, _ := view.Find(dictstore.PrefixOf(group).Store())
		if string(declared.Value) != place || !running.IsSpecified(group) {
			continue
		}
		var found *wire.Surveyed
		if found, err = running.Survey(ctx, group, q); err == nil {
			return found, nil
		}
	}
	return nil, err
}

// Purge erases the state, the replies and the messages of a group that the specification does not have. It returns after a few seconds:
// call it until it is done. Messages that the group has sent belong to their receivers, and stay. MayAct reports whether an activation of
// a unit can still write, as active.Copies does.
func Purge(ctx context.Context, dict *gdict.Dict, running Groups, mayAct func(unit string, epoch uint64) bool, group string) (isDone bool, err error) {
	stop, err := dictstore.FollowCatalog(ctx, dict)
	if err != nil {
		return false, err
	}
	defer stop()
	view, err := dict.Read(ctx, gdict.Linearizable)
	if err != nil {
		return false, err
	}
	held := ownership.GroupOf(group, mayAct)
	switch {
	case !IsGroupName(group):
		return false, fmt.Errorf("%w: %.200q is not a valid group name", entityhost.ErrPurgeRefused, group)
	case running.IsSpecified(group):
		return false, fmt.Errorf("%w: the specification has the group %s: remove it first", entityhost.ErrPurgeRefused, group)
	case Read(view).Moves(group):
		return false, fmt.Errorf("%w: %s is being moved to another store: abort that first", entityhost.ErrPurgeRefused, group)
	case held.IsServed(view, ownership.NoCopy):
		return false, fmt.Errorf("%w: a unit of %s has not stopped yet", entityhost.ErrPurgeRefused, group)
	}
	place, rev := PlaceOf(view, group)
	if place != storeconn.Dictionary {
		if rev, isDone, err = purgeStore(ctx, dict, view, running, group); !isDone {
			return false, err
		}
	}
	step, cancel := context.WithTimeout(ctx, purgeFor)
	defer cancel()
	err = dictstore.PurgeGroup(step, dict, group, rev)
	switch {
	case errors.Is(err, storage.ErrConflict):
		return false, fmt.Errorf("%w: %s has been started again, or another purge is under way", entityhost.ErrPurgeRefused, group)
	case err != nil && step.Err() != nil && ctx.Err() == nil:
		return false, nil
	}
	return err == nil, err
}

// purgeStore makes one step in a Store, and returns the revision of the group's record "store".
func purgeStore(ctx context.Context, dict *gdict.Dict, view gdict.View, running Groups, group string) (rev uint64, isDone bool, err error) {
	place, rev := PlaceOf(view, group)
	if _, err := SurveyStore(ctx, view, running, place, &wire.Survey{Of: &wire.Survey_Keys{Keys: &wire.KeySurvey{}}}); err != nil {
		return 0, false, err // a purge that cannot begin leaves the group usable
	}
	record := dictstore.PrefixOf(group).Store()
	marked, err := dict.Txn(ctx, gdict.If(gdict.RevIs(record, rev)), gdict.Then(gdict.Store(record, []byte(purging+place))))
	if err != nil || !marked.Succeeded {
		return 0, false, err
	}
	found, err := SurveyStore(ctx, view, running, place, &wire.Survey{Of: &wire.Survey_Purge{Purge: group}})
	return marked.Rev, err == nil && !found.GetUnfinished(), err
}

// PurgeOther erases another group from the owner's store, for one step.
func PurgeOther(ctx context.Context, dict *gdict.Dict, owner storage.Owner, store storage.BulkStore, place, group string) (*wire.Surveyed, error) {
	if declared, _ := dict.Find(dictstore.PrefixOf(group).Store()); string(declared.Value) != purging+place {
		return nil, fmt.Errorf("entity: %s is not being purged from %s", group, storeconn.Describe(place))
	}
	step, cancel := context.WithTimeout(ctx, purgeFor)
	defer cancel()
	err := store.Purge(step, owner, group)
	if err != nil && step.Err() != nil {
		return &wire.Surveyed{Unfinished: true}, nil
	}
	if err == nil {
		err = storeconn.EraseTypes(ctx, store, owner, group)
	}
	return &wire.Surveyed{}, err
}
