package entity

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/storewatch"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/gdict"
)

const (
	minConnectPause = 50 * time.Millisecond // after a store that could not be opened; it doubles
	maxConnectPause = time.Second
)

// doubt notes that a write for some of the unit's keys may be under way, of which no actor knows.
func (u *unit) doubt() { u.doubtUntil.Store(int64(u.clock() + min(u.Timeout, u.Remember))) }

// connect opens the store whenever that is requested, for as long as it takes. Meanwhile the unit tells its callers what is wrong.
func (u *unit) connect() error {
	for {
		select {
		case <-u.link.wanted:
		case <-u.role.Done():
			return nil
		}
		for pause := minConnectPause; !u.tryConnect() && timing.Sleep(u.role, pause); {
			pause = min(2*pause, maxConnectPause)
		}
	}
}

func (u *unit) tryConnect() (isOpen bool) {
	was, requested := u.link.state.Load(), u.link.requested.Load()
	if was.err == nil && was.confirmed >= requested {
		return true
	}
	ctx, cancel := context.WithTimeout(u.role, storeWithin(u.Config))
	defer cancel()
	next := linkState{confirmed: was.confirmed, place: was.place, began: time.Now()}
	place, err := u.keeper.Open(ctx, u.owner)
	if err == nil {
		err = u.declare(ctx, place, was.confirmed > 0)
	}
	if u.role.Err() != nil { // the last commits of a stop are not refused for an attempt that it has cut short
		return false
	}
	if err == nil {
		next.confirmed, next.place = requested, place
	} else {
		next.err = unavailable(err)
		u.doubt() // the store may come back older
	}
	u.link.replace(next)
	switch {
	case err != nil && was.err == nil:
		u.role.Logger().Error("entities wait for their store", slog.Any("err", err))
	case err == nil && was.err != nil:
		u.role.Logger().Info("the store of the entities is open")
	}
	u.station.watch.noteOpen(u, next.began, err)
	if err == nil && was.err != nil {
		u.station.scanner.Poke()
	}
	return err == nil
}

// declare records where the group keeps its state, or refuses the place.
func (u *unit) declare(ctx context.Context, place string, isInUse bool) error {
	view, key := u.dict.View(), u.keys.Store()
	was, has := view.Find(key)
	places := storewatch.Places{Wanted: place, Declared: string(was.Value), IsDeclared: has, IsInUse: isInUse, IsMovable: u.Movable}
	if place != places.Declared {
		places.DictionaryHasState = dictstore.HasAny(view, u.keys.State(""))
		places.DictionaryHasMessages = dictstore.HasAny(view, u.keys.Index())
		places.OthersHaveClaims = u.claims.IsServed(view, u.number)
	}
	switch storewatch.Rule(places) {
	case storewatch.Use:
		return nil
	case storewatch.OtherStore:
		return fmt.Errorf("the group has used %s, and Config.Store is %s; to start there without state, erase the key %s", describe(places.Declared), describe(place), key)
	case storewatch.StateInDictionary:
		return fmt.Errorf("the group has state in the dictionary, and Config.Store is %s; "+
			"set Config.Movable and run gendac migrate, or erase the keys %s*", place, u.keys.State(""))
	case storewatch.MessagesInDictionary:
		return fmt.Errorf("a group that uses the dictionary has sent durable messages to this one, and Config.Store is %s: "+
			"use the same Store, or erase the keys %sinbox/* and %s*", place, u.keys, u.keys.Index())
	case storewatch.DictionaryInUse:
		return fmt.Errorf("other units of the group still use the dictionary, and Config.Store is %s: give all members that Store, or none", place)
	case storewatch.Declare:
	}
	_, err := u.dict.CompareAndStore(ctx, key, was.Rev, []byte(place))
	switch {
	case errors.Is(err, gdict.ErrConflict): // another unit has started too
		return u.declare(ctx, place, isInUse)
	case place == storewatch.Dictionary: // a full dictionary must not keep a unit from its keys
		return nil
	}
	return err
}

// tenant gives the cluster its number if it has none.
func (u *unit) tenant(ctx context.Context) (t Tenant, err error) {
	const key = dictstore.Shared + "cluster"
	if !u.dict.View().IsKey(key) {
		_, err := u.dict.CompareAndStore(ctx, key, 0, strconv.AppendInt(nil, 1+rand.Int64N(math.MaxInt64), 10))
		if err != nil && !errors.Is(err, gdict.ErrConflict) {
			return t, fmt.Errorf("the key %s cannot be stored: %w", key, err)
		}
	}
	view := u.dict.View()
	number, _ := view.Find(key)
	if t.Cluster, err = strconv.ParseInt(string(number.Value), 10, 64); err != nil || t.Cluster <= 0 {
		return t, fmt.Errorf("the key %s has %.40q, and must have a positive number", key, number.Value)
	}
	for group := range dictstore.GroupsIn(view) {
		declared, _ := view.Find(dictstore.PrefixOf(group).Store())
		name, isStore := strings.CutPrefix(string(declared.Value), storePlace)
		if isStore && group == u.group {
			t.Expects = name
		}
		if isStore && !slices.Contains(t.Knows, name) {
			t.Knows = append(t.Knows, name)
		}
	}
	return t, nil
}

// compareStores refuses a group that has declared another store than this unit's.
func (u *unit) compareStores(group string) (isDeclared bool, err error) {
	theirs, isDeclared := u.dict.Find(dictstore.PrefixOf(group).Store())
	if ours := u.link.state.Load().place; isDeclared && string(theirs.Value) != ours {
		why := fmt.Sprintf("%s uses %s, and %s uses %s: durable messages need the same Store; gendac migrate moves groups",
			group, describe(string(theirs.Value)), u.group, describe(ours))
		u.station.watch.noteSplit(group, why)
		return true, fmt.Errorf("%w: %s", process.ErrUnsupported, why)
	}
	return isDeclared, nil
}

func describe(place string) string {
	if place == storewatch.Dictionary {
		return "the dictionary"
	}
	return place
}
