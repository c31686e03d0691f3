package admin

import (
	"context"
	"iter"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// Controls operates the cluster. node.Control implements it, and Client.Controls returns one.
type Controls interface {
	// Ask stores a wish and returns it with its number. After ErrNoLeader the wish was not stored; after ErrUncertain it may have been.
	Ask(ctx context.Context, w model.Wish) (model.Wish, error)
	// Await waits until a wish is no longer open, and returns it. If ctx ends first, it returns the open wish and an error.
	Await(ctx context.Context, id uint64) (model.Wish, error)
	// Withdraw cancels a wish without undoing its effects.
	Withdraw(ctx context.Context, id uint64, by string) error
	// Why explains why a unit is on its member, and why it is on no other.
	Why(ctx context.Context, unit model.Unit) (model.Explanation, error)
	// OkToStop returns what the cluster would lose if a member stopped now. The result is empty if the stop is safe.
	OkToStop(ctx context.Context, member string) ([]Loss, error)
	// Wishes returns the wishes in force and the latest ended ones, oldest first.
	Wishes(ctx context.Context) ([]model.Wish, error)
	// History returns the recent moves of units, oldest first.
	History(ctx context.Context) ([]model.Event, error)
	// Events yields the cluster's events, oldest first; when following, until ctx ends. An error ends the sequence: continue at any
	// member from the Position of the last event. A slow reader delays nobody, and is told what it has missed.
	Events(ctx context.Context, since model.Since) iter.Seq2[model.Occurrence, error]
}

func explanationIn(e *adminv1.Explanation) (model.Explanation, error) {
	read := model.Explanation{
		Active: e.GetActive(), Why: e.GetWhy(), Awaits: e.GetAwaits(), Until: adminwire.TimeOf(e.GetUntil()),
		Member: e.GetMember(), Leads: e.GetLeads(), AsOf: adminwire.TimeOf(e.GetAsOf()),
	}
	for _, o := range e.GetOthers() {
		read.Others = append(read.Others, model.Elsewhere{
			Member: o.GetMember(), Code: model.Obstacle(o.GetCode()), Why: o.GetWhy(), Until: adminwire.TimeOf(o.GetUntil()), Wish: o.GetWish(),
		})
	}
	return read, read.Unit.UnmarshalText([]byte(e.GetUnit()))
}

func eventIn(e *adminv1.Event) (model.Event, error) {
	read := model.Event{
		ID: e.GetId(), At: adminwire.TimeOf(e.GetAt()), Leader: processIn(e.GetLeader()), Term: e.GetTerm(), From: processIn(e.GetFrom()), Cause: e.GetCause(), Count: int(e.GetCount()),
		Median: e.GetMedian().AsDuration(), Longest: e.GetLongest().AsDuration(),
	}
	if err := read.Kind.UnmarshalText([]byte(e.GetKind())); err != nil {
		return read, err
	}
	for _, name := range e.GetUnits() {
		var u model.Unit
		if err := u.UnmarshalText([]byte(name)); err != nil {
			return read, err
		}
		read.Units = append(read.Units, u)
	}
	return read, nil
}

func processIn(p *adminv1.Process) model.Member {
	return model.Member{Name: p.GetName(), Incarnation: p.GetIncarnation()}
}
