package adminwire

import (
	"fmt"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/model"
)

// WishOut encodes a wish.
func WishOut(w model.Wish) *adminv1.Wish {
	return &adminv1.Wish{
		Id: w.ID, What: w.What.String(), Unit: w.Unit.String(), Member: w.Member, By: w.By, Why: w.Why, At: Moment(w.At), Until: Moment(w.Until),
		State: w.State.String(), Begun: w.Begun, Reason: w.Reason, Code: string(w.Code),
		Mode: w.Mode, Recall: w.Recall, Moved: uint32(w.Moved), Caller: CallerOut(w.Caller), Force: w.Force, Expect: w.Expect,
	}
}

// WishIn decodes a wish. Its errors name the field.
func WishIn(w *adminv1.Wish) (model.Wish, error) {
	read := model.Wish{
		ID: w.GetId(), Member: w.GetMember(), By: w.GetBy(), Why: w.GetWhy(), At: TimeOf(w.GetAt()), Until: TimeOf(w.GetUntil()),
		Begun: w.GetBegun(), Reason: w.GetReason(), Code: model.Refusal(w.GetCode()),
		Mode: w.GetMode(), Recall: w.GetRecall(), Moved: int(w.GetMoved()), Caller: CallerIn(w.GetCaller()), Force: w.GetForce(), Expect: w.GetExpect(),
	}
	if err := read.What.UnmarshalText([]byte(w.GetWhat())); err != nil {
		return read, fmt.Errorf("%w: what: %q: no wish is called that", ErrBadRequest, w.GetWhat())
	}
	var err error
	if read.Unit, err = UnitIn(w.GetUnit()); err != nil {
		return read, err
	}
	if w.GetState() != "" {
		if err := read.State.UnmarshalText([]byte(w.GetState())); err != nil {
			return read, fmt.Errorf("%w: state: %q: no wish is in it", ErrBadRequest, w.GetState())
		}
	}
	return read, nil
}

// UnitIn reads the name of a unit; an empty one is all units.
func UnitIn(name string) (unit model.Unit, err error) {
	if err := unit.UnmarshalText([]byte(name)); err != nil || unit.Group == "" && name != "" {
		return unit, fmt.Errorf("%w: unit: %q: want GROUP or GROUP/COPY", ErrBadRequest, name)
	}
	return unit, nil
}

// CallerOut encodes a caller; a zero one is absent.
func CallerOut(c model.Caller) *adminv1.Caller {
	if c == (model.Caller{}) {
		return nil
	}
	return &adminv1.Caller{Who: c.Who, From: c.From, Member: c.Member}
}

// CallerIn decodes a caller.
func CallerIn(c *adminv1.Caller) model.Caller {
	return model.Caller{Who: c.GetWho(), From: c.GetFrom(), Member: c.GetMember()}
}

// Moment encodes a time; a zero one is absent.
func Moment(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}
	return timestamppb.New(t)
}

// TimeOf is the inverse of Moment.
func TimeOf(t *timestamppb.Timestamp) time.Time {
	if t == nil {
		return time.Time{}
	}
	return t.AsTime()
}
