package admin

import (
	"context"
	"fmt"
	"iter"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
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

// wishOut is a wish as it travels.
func wishOut(w model.Wish) *adminv1.Wish {
	return &adminv1.Wish{
		Id: w.ID, What: w.What.String(), Unit: w.Unit.String(), Member: w.Member, By: w.By, Why: w.Why, At: moment(w.At), Until: moment(w.Until),
		State: w.State.String(), Begun: w.Begun, Reason: w.Reason, Code: string(w.Code),
		Mode: w.Mode, Recall: w.Recall, Moved: uint32(w.Moved), Caller: callerOut(w.Caller), Force: w.Force,
	}
}

// wishIn reads one. The errors name the field.
func wishIn(w *adminv1.Wish) (model.Wish, error) {
	read := model.Wish{
		ID: w.GetId(), Member: w.GetMember(), By: w.GetBy(), Why: w.GetWhy(), At: timeOf(w.GetAt()), Until: timeOf(w.GetUntil()),
		Begun: w.GetBegun(), Reason: w.GetReason(), Code: model.Refusal(w.GetCode()),
		Mode: w.GetMode(), Recall: w.GetRecall(), Moved: int(w.GetMoved()), Caller: callerIn(w.GetCaller()), Force: w.GetForce(),
	}
	if err := read.What.UnmarshalText([]byte(w.GetWhat())); err != nil {
		return read, fmt.Errorf("%w: what: %q: no wish is called that", ErrBadRequest, w.GetWhat())
	}
	var err error
	if read.Unit, err = unitIn(w.GetUnit()); err != nil {
		return read, err
	}
	if w.GetState() != "" {
		if err := read.State.UnmarshalText([]byte(w.GetState())); err != nil {
			return read, fmt.Errorf("%w: state: %q: no wish is in it", ErrBadRequest, w.GetState())
		}
	}
	return read, nil
}

// unitIn reads the name of a unit; an empty one is all units.
func unitIn(name string) (unit model.Unit, err error) {
	if err := unit.UnmarshalText([]byte(name)); err != nil || unit.Group == "" && name != "" {
		return unit, fmt.Errorf("%w: unit: %q: want GROUP or GROUP/COPY", ErrBadRequest, name)
	}
	return unit, nil
}

func explanationOut(e model.Explanation) *adminv1.Explanation {
	out := &adminv1.Explanation{
		Unit: e.Unit.String(), Active: e.Active, Why: e.Why, Awaits: e.Awaits, Until: moment(e.Until), Member: e.Member, Leads: e.Leads, AsOf: moment(e.AsOf),
	}
	for _, o := range e.Others {
		out.Others = append(out.Others, &adminv1.Elsewhere{Member: o.Member, Code: string(o.Code), Why: o.Why, Until: moment(o.Until), Wish: o.Wish})
	}
	return out
}

func explanationIn(e *adminv1.Explanation) (model.Explanation, error) {
	read := model.Explanation{
		Active: e.GetActive(), Why: e.GetWhy(), Awaits: e.GetAwaits(), Until: timeOf(e.GetUntil()),
		Member: e.GetMember(), Leads: e.GetLeads(), AsOf: timeOf(e.GetAsOf()),
	}
	for _, o := range e.GetOthers() {
		read.Others = append(read.Others, model.Elsewhere{
			Member: o.GetMember(), Code: model.Obstacle(o.GetCode()), Why: o.GetWhy(), Until: timeOf(o.GetUntil()), Wish: o.GetWish(),
		})
	}
	return read, read.Unit.UnmarshalText([]byte(e.GetUnit()))
}

func eventOut(e model.Event) *adminv1.Event {
	out := &adminv1.Event{
		Id: e.ID, At: moment(e.At), Leader: processOut(e.Leader), Term: e.Term, From: processOut(e.From), Kind: e.Kind.String(), Cause: e.Cause,
		Count: uint32(e.Count), Median: durationpb.New(e.Median), Longest: durationpb.New(e.Longest),
	}
	for _, u := range e.Units {
		out.Units = append(out.Units, u.String())
	}
	return out
}

func eventIn(e *adminv1.Event) (model.Event, error) {
	read := model.Event{
		ID: e.GetId(), At: timeOf(e.GetAt()), Leader: processIn(e.GetLeader()), Term: e.GetTerm(), From: processIn(e.GetFrom()), Cause: e.GetCause(), Count: int(e.GetCount()),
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

// moment is a time as it travels; a zero one is absent.
func moment(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}
	return timestamppb.New(t)
}

func timeOf(t *timestamppb.Timestamp) time.Time {
	if t == nil {
		return time.Time{}
	}
	return t.AsTime()
}

func processOut(m model.Member) *adminv1.Process {
	return &adminv1.Process{Name: m.Name, Incarnation: m.Incarnation}
}

func processIn(p *adminv1.Process) model.Member {
	return model.Member{Name: p.GetName(), Incarnation: p.GetIncarnation()}
}
