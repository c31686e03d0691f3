package moving

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/gdict"
)

// ErrRefused says that a move cannot be begun or aborted as it was asked for.
var ErrRefused = errors.New("entity: the move is refused")

// Begin records a move with the groups, direction and options of m, unless the same move is on. It leaves out the groups that are in the
// target. The result is nil only if the dictionary could not be read.
func Begin(ctx context.Context, dict *gdict.Dict, m Record) (*Record, error) {
	latest, err := changeMove(ctx, dict, func(view gdict.View, latest Record) (Record, error) {
		wanted, err := recordOf(view, m)
		isRepeated := latest.IsOn() && latest.Phase != Undoing && latest.ToStore == m.ToStore && len(wanted.Groups) == 0
		switch {
		case err != nil:
			return latest, err
		case isRepeated:
			return latest, nil
		case len(m.Groups) > 0 && len(wanted.Groups) == 0 && !latest.IsOn():
			return latest, errArrived
		}
		return Start(latest, wanted)
	})
	if errors.Is(err, errArrived) {
		m.Phase, m.Began = Done, time.Now()
		return &m, nil
	}
	return latest, err
}

// Abort has the present move undone. It fails once the groups use the target.
func Abort(ctx context.Context, dict *gdict.Dict) (*Record, error) {
	return changeMove(ctx, dict, func(_ gdict.View, latest Record) (Record, error) {
		switch {
		case !latest.IsOn():
			return latest, errors.New("no move is under way")
		case latest.Phase == Cleaning:
			return latest, errors.New("the groups use the target already; move them back when this move is done")
		}
		return latest.Undone("it was aborted"), nil
	})
}

var errArrived = errors.New("all groups are in the target")

// recordOf leaves out the groups that are in the target.
func recordOf(view gdict.View, m Record) (Record, error) {
	r := Record{ToStore: m.ToStore, Replace: m.Replace, Adopt: m.Adopt, MaxPause: m.MaxPause, Began: time.Now()}
	if m.Adopt && (m.Replace || !m.ToStore) {
		return r, errors.New("--adopt needs --to store, and excludes --replace")
	}
	for _, group := range slices.Compact(slices.Sorted(slices.Values(m.Groups))) {
		declared, has := view.Find(dictstore.PrefixOf(group).Store())
		place := string(declared.Value)
		isInTarget := m.ToStore != (place == storeconn.Dictionary)
		if m.Adopt {
			newer, _ := view.Find(dictstore.PrefixOf(group).StoreCheck())
			place = string(newer.Value)
		}
		switch {
		case !has:
			return r, fmt.Errorf("the group %.200q has not run entities", group)
		case isInTarget:
			continue
		case m.Adopt && place == storeconn.Dictionary:
			return r, fmt.Errorf("no store is known to have newer state of %s: name only the groups whose alarm asks for --adopt", group)
		case len(r.Groups) > 0 && place != r.Store:
			return r, fmt.Errorf("%s uses %s, and %s uses %s: move them one after the other", r.Groups[0], r.Store, group, place)
		}
		r.Groups, r.Store = append(r.Groups, group), place
	}
	return r, checkTogether(view, r)
}

// checkTogether refuses a move that would leave a group behind which exchanges durable messages with one that moves.
func checkTogether(view gdict.View, r Record) error {
	for stays := range dictstore.GroupsIn(view) {
		declared, _ := view.Find(dictstore.PrefixOf(stays).Store())
		if r.Adopt || slices.Contains(r.Groups, stays) || string(declared.Value) != r.Source() {
			continue
		}
		for _, moves := range r.Groups {
			for _, key := range []string{dictstore.PrefixOf(moves).Sends(stays), dictstore.PrefixOf(stays).Sends(moves)} {
				if view.IsKey(key) {
					return fmt.Errorf("%s and %s exchange durable messages, which need one store: move both, or erase the key %s if they no longer do", moves, stays, key)
				}
			}
		}
	}
	return nil
}

func changeMove(ctx context.Context, dict *gdict.Dict, change func(gdict.View, Record) (Record, error)) (*Record, error) {
	stop, err := dictstore.FollowCatalog(ctx, dict)
	if err != nil {
		return nil, err
	}
	defer stop()
	for {
		view, err := dict.Read(ctx, gdict.Linearizable)
		if err != nil {
			return nil, err
		}
		latest := Read(view)
		next, err := change(view, latest.Record)
		switch {
		case err != nil:
			return &latest.Record, fmt.Errorf("%w: %w", ErrRefused, err)
		case latest.IsOn() && next.Phase == latest.Phase:
			return &next, nil
		}
		if _, err := latest.replace(ctx, dict, next); !errors.Is(err, errMoveChanged) {
			return &next, err
		}
	}
}
