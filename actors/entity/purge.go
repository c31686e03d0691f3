package entity

import (
	"context"
	"strings"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/listing"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/gdict"
)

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
	stop, err := dictstore.FollowCatalog(ctx, dict)
	if err != nil {
		return Remains{}, err
	}
	defer stop()
	view, err := dict.Read(ctx, gdict.Linearizable)
	if err != nil || !moving.IsGroupName(group) {
		return Remains{}, err
	}
	if hasRun, err := dictstore.New(dict).HasAny(ctx, string(dictstore.PrefixOf(group))); !hasRun {
		return Remains{}, err
	}
	place, _ := moving.PlaceOf(view, group)
	r := Remains{HasRun: true, Store: strings.TrimPrefix(place, storeconn.StorePlace)}
	var found *wire.Surveyed
	if place == storeconn.Dictionary {
		found, err = listing.Count(ctx, dictstore.New(dict), group)
	} else {
		found, err = moving.SurveyStore(ctx, view, runningGroups(find), place, &wire.Survey{Of: &wire.Survey_Count{Count: group}})
	}
	r.Keys, r.Messages, r.AtLeast = int(found.GetKeyCount()), int(found.GetMessageCount()), found.GetUnfinished()
	return r, err
}

// purge is entityhost.Purge.
func purge(ctx context.Context, dict *gdict.Dict, find func(unit string) (*active.Target, error), mayAct func(unit string, epoch uint64) bool, group string) (isDone bool, err error) {
	return moving.Purge(ctx, dict, runningGroups(find), mayAct, group)
}

// runningGroups reaches the groups of the specification through the argument of In.
type runningGroups func(unit string) (*active.Target, error)

// IsSpecified implements moving.Groups.
func (find runningGroups) IsSpecified(group string) bool {
	_, unknown := copiesOf(find, group)
	return unknown == nil
}

// Survey implements moving.Groups.
func (find runningGroups) Survey(ctx context.Context, group string, q *wire.Survey) (*wire.Surveyed, error) {
	return In(group, find).survey(ctx, 0, q)
}
