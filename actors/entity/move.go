package entity

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/gdict"
)

// moveKey has the latest move, as the JSON of a moving.Record.
const moveKey = dictstore.Shared + "move"

// A Move takes groups from the dictionary to their Config.Store, or back, with their state, replies and messages. The groups need
// Config.Movable. Their units carry it out, also after a crash. A cluster has one move at a time.
type Move struct {
	Groups   []string      // those that exchange durable messages have to move together
	ToStore  bool          // false: to the dictionary
	Replace  bool          // erase what the target has of these groups; otherwise the move fails if it has anything
	MaxPause time.Duration // for which calls may wait; default 4 seconds
}

// A MoveStatus says how far the latest move is.
type MoveStatus struct {
	Move
	Phase   string // checking, copying, paused, cleaning and done, or undoing and failed; empty if there has been no move
	Ended   bool
	Began   time.Time
	Items   int           // records, replies and inboxes, as of the latest pass
	Pause   time.Duration // of a move that has taken effect
	Why     string        // it is undoing, or has failed
	Problem string        // why the latest step has to be repeated
}

// ErrMoveRefused says that a move cannot be started or aborted as it was asked for.
var ErrMoveRefused = errors.New("entity: the move is refused")

// StartMove returns once a move is recorded, or the same one is on already. It leaves out the groups that are in the target. All members
// must run release 0.5 or later; the admin API checks that.
func StartMove(ctx context.Context, dict *gdict.Dict, m Move) (MoveStatus, error) {
	status, err := changeMove(ctx, dict, func(view gdict.View, latest moving.Record) (moving.Record, error) {
		wanted, err := recordOf(view, m)
		isRepeated := latest.IsOn() && latest.Phase != moving.Undoing && latest.ToStore == m.ToStore && len(wanted.Groups) == 0
		switch {
		case err != nil:
			return latest, err
		case isRepeated:
			return latest, nil
		case len(m.Groups) > 0 && len(wanted.Groups) == 0 && !latest.IsOn():
			return latest, errArrived
		}
		return moving.Start(latest, wanted)
	})
	if errors.Is(err, errArrived) {
		return MoveStatus{Move: m, Phase: string(moving.Done), Ended: true, Began: time.Now()}, nil
	}
	return status, err
}

var errArrived = errors.New("all groups are in the target")

// recordOf leaves out the groups that are in the target.
func recordOf(view gdict.View, m Move) (moving.Record, error) {
	r := moving.Record{ToStore: m.ToStore, Replace: m.Replace, MaxPause: m.MaxPause, Began: time.Now()}
	for _, group := range slices.Compact(slices.Sorted(slices.Values(m.Groups))) {
		declared, has := view.Find(dictstore.PrefixOf(group).Store())
		place := string(declared.Value)
		switch {
		case !has:
			return r, fmt.Errorf("the group %.200q has not run entities", group)
		case m.ToStore != (place == storeconn.Dictionary):
			continue
		case len(r.Groups) > 0 && place != r.Store:
			return r, fmt.Errorf("%s uses %s, and %s uses %s: move them one after the other", r.Groups[0], r.Store, group, place)
		}
		r.Groups, r.Store = append(r.Groups, group), place
	}
	return r, nil
}

// AbortMove has the present move undone. It fails once the groups use the target.
func AbortMove(ctx context.Context, dict *gdict.Dict) (MoveStatus, error) {
	return changeMove(ctx, dict, func(_ gdict.View, latest moving.Record) (moving.Record, error) {
		switch {
		case !latest.IsOn():
			return latest, errors.New("no move is under way")
		case latest.Phase == moving.Cleaning:
			return latest, errors.New("the groups use the target already; move them back when this move is done")
		}
		return latest.Undone("it was aborted"), nil
	})
}

// LatestMove returns the move that is on, or the last one.
func LatestMove(view gdict.View) MoveStatus { return statusOf(readMove(view).Record) }

func statusOf(r moving.Record) MoveStatus {
	s := MoveStatus{
		Move:  Move{Groups: r.Groups, ToStore: r.ToStore, Replace: r.Replace, MaxPause: r.MaxPause},
		Phase: string(r.Phase), Ended: !r.IsOn(), Began: r.Began, Items: r.Items, Why: r.Why, Problem: r.Problem,
	}
	if r.Phase == moving.Cleaning || r.Phase == moving.Done {
		s.Pause = r.LastPass
	}
	return s
}

func changeMove(ctx context.Context, dict *gdict.Dict, change func(gdict.View, moving.Record) (moving.Record, error)) (MoveStatus, error) {
	stop, err := dictstore.FollowAll(ctx, dict)
	if err != nil {
		return MoveStatus{}, err
	}
	defer stop()
	for {
		view, err := dict.Read(ctx, gdict.Linearizable)
		if err != nil {
			return MoveStatus{}, err
		}
		latest := readMove(view)
		next, err := change(view, latest.Record)
		switch {
		case err != nil:
			return statusOf(latest.Record), fmt.Errorf("%w: %w", ErrMoveRefused, err)
		case latest.IsOn() && next.Phase == latest.Phase:
			return statusOf(next), nil
		}
		if _, err := latest.replace(ctx, dict, next); !errors.Is(err, errMoveChanged) {
			return statusOf(next), err
		}
	}
}

// A storedMove is the record of the latest move at one revision.
type storedMove struct {
	moving.Record
	rev uint64
}

// readMove takes a damaged record for none. That ends a pause, and no mover can change it.
func readMove(view gdict.View) storedMove {
	e, has := view.Find(moveKey)
	m := storedMove{rev: e.Rev}
	if has && (json.Unmarshal(e.Value, &m.Record) != nil || len(m.Groups) == 0) {
		m.Record = moving.Record{}
	}
	return m
}

var errMoveChanged = errors.New("entity: the record of the move has changed")

// unchanged is the condition that the record is still this one.
func (m storedMove) unchanged() gdict.Cond { return gdict.RevIs(moveKey, m.rev) }

// replace stores the next record. The one that ends the last pass names the target in the records of the groups too.
func (m storedMove) replace(ctx context.Context, dict *gdict.Dict, next moving.Record) (storedMove, error) {
	value, err := json.Marshal(next)
	if err != nil {
		return m, err
	}
	ops := []gdict.Op{gdict.Store(moveKey, value)}
	if m.Phase == moving.Paused && next.Phase == moving.Cleaning {
		for _, group := range next.Groups {
			ops = append(ops, gdict.Store(dictstore.PrefixOf(group).Store(), []byte(next.Target())))
		}
	}
	done, err := dict.Txn(ctx, gdict.If(m.unchanged()), gdict.Then(ops...))
	switch {
	case err != nil:
		return m, err
	case !done.Succeeded:
		return m, errMoveChanged
	}
	return storedMove{next, done.Rev}, nil
}
