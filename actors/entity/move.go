package entity

import (
	"context"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/gdict"
)

// A Move takes groups from the dictionary to their Config.Store, or back, with their state, replies and messages. The groups need
// Config.Movable. Their units carry it out, also after a crash. A cluster has one move at a time.
type Move struct {
	Groups   []string      // those that exchange durable messages have to move together
	ToStore  bool          // false: to the dictionary
	Replace  bool          // erase what the target has of these groups; otherwise the move fails if it has anything
	MaxPause time.Duration // for which calls may wait; default 4 seconds

	// Adopt is for a dictionary that was restored to a time before a move to the store. The groups go on with what the store has, and
	// their outdated state in the dictionary is erased. It is refused for a group that has not found itself in that situation.
	Adopt bool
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
var ErrMoveRefused = moving.ErrRefused

// StartMove returns once a move is recorded, or the same one is on already. It leaves out the groups that are in the target.
func StartMove(ctx context.Context, dict *gdict.Dict, m Move) (MoveStatus, error) {
	r, err := moving.Begin(ctx, dict, moving.Record{Groups: m.Groups, ToStore: m.ToStore, Replace: m.Replace, Adopt: m.Adopt, MaxPause: m.MaxPause})
	return outcomeOf(r, err)
}

// AbortMove has the present move undone. It fails once the groups use the target.
func AbortMove(ctx context.Context, dict *gdict.Dict) (MoveStatus, error) {
	return outcomeOf(moving.Abort(ctx, dict))
}

// outcomeOf returns no status if the record of the move could not be read.
func outcomeOf(r *moving.Record, err error) (MoveStatus, error) {
	if r == nil {
		return MoveStatus{}, err
	}
	return statusOf(*r), err
}

// LatestMove returns the move that is on, or the last one.
func LatestMove(view gdict.View) MoveStatus { return statusOf(moving.Read(view).Record) }

func statusOf(r moving.Record) MoveStatus {
	s := MoveStatus{
		Move:  Move{Groups: r.Groups, ToStore: r.ToStore, Replace: r.Replace, Adopt: r.Adopt, MaxPause: r.MaxPause},
		Phase: string(r.Phase), Ended: !r.IsOn(), Began: r.Began, Items: r.Items, Why: r.Why, Problem: r.Problem,
	}
	if r.Phase == moving.Cleaning || r.Phase == moving.Done {
		s.Pause = r.LastPass
	}
	return s
}
