package adminserver

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"connectrpc.com/connect/v2"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

func explanationOut(e model.Explanation) *adminv1.Explanation {
	out := &adminv1.Explanation{
		Unit: e.Unit.String(), Active: e.Active, Why: e.Why, Awaits: e.Awaits, Until: adminwire.Moment(e.Until), Member: e.Member, Leads: e.Leads, AsOf: adminwire.Moment(e.AsOf),
	}
	for _, o := range e.Others {
		out.Others = append(out.Others, &adminv1.Elsewhere{Member: o.Member, Code: string(o.Code), Why: o.Why, Until: adminwire.Moment(o.Until), Wish: o.Wish})
	}
	return out
}

func eventOut(e model.Event) *adminv1.Event {
	out := &adminv1.Event{
		Id: e.ID, At: adminwire.Moment(e.At), Leader: processOut(e.Leader), Term: e.Term, From: processOut(e.From), Kind: e.Kind.String(), Cause: e.Cause,
		Count: uint32(e.Count), Median: durationpb.New(e.Median), Longest: durationpb.New(e.Longest),
	}
	for _, u := range e.Units {
		out.Units = append(out.Units, u.String())
	}
	return out
}

func processOut(m model.Member) *adminv1.Process {
	return &adminv1.Process{Name: m.Name, Incarnation: m.Incarnation}
}

// controlAPI answers gendac.admin.v1.Control.
type controlAPI struct{ backend Backend }

// Ask implements the procedure of that name.
func (a *controlAPI) Ask(ctx context.Context, r *adminv1.AskRequest) (*adminv1.Wish, error) {
	w, err := adminwire.WishIn(r.GetWish())
	if err != nil {
		return nil, err
	}
	if w.Until, err = endOfWish(ctx, w.Until); err != nil {
		return nil, err
	}
	w.ID, w.At, w.State, w.Begun, w.Reason, w.Code = 0, time.Time{}, model.Open, false, "", ""
	call := CallOf(ctx)
	w.Caller, w.By, w.Why = call.Caller, cmp.Or(w.By, call.By), cmp.Or(w.Why, call.Why)
	if w, err = a.backend.Controls().Ask(ctx, w); err != nil {
		return nil, err
	}
	keptElsewhere(ctx) // as a wish
	return adminwire.WishOut(w), nil
}

// endOfWish returns the date of the request, unless its header gives a duration.
func endOfWish(ctx context.Context, date time.Time) (time.Time, error) {
	call, isRPC := connect.CallInfoForServerContext(ctx)
	if !isRPC || call.RequestHeader().Get(adminwire.HeaderLasts) == "" {
		return date, nil
	}
	text := call.RequestHeader().Get(adminwire.HeaderLasts)
	lasts, err := time.ParseDuration(text)
	if err != nil {
		return date, fmt.Errorf("%w: %s: %.40q: want a duration, such as 30m", admin.ErrBadRequest, adminwire.HeaderLasts, text)
	}
	return time.Now().Add(lasts), nil
}

// Await implements the procedure of that name.
func (a *controlAPI) Await(ctx context.Context, r *adminv1.AwaitRequest) (*adminv1.Wish, error) {
	w, err := a.backend.Controls().Await(ctx, r.GetId())
	if err != nil && (w.ID == 0 || ctx.Err() == nil) {
		return nil, err
	}
	return adminwire.WishOut(w), nil
}

// Withdraw implements the procedure of that name.
func (a *controlAPI) Withdraw(ctx context.Context, r *adminv1.WithdrawRequest) (*adminv1.WithdrawResponse, error) {
	return &adminv1.WithdrawResponse{}, a.backend.Controls().Withdraw(ctx, r.GetId(), cmp.Or(r.GetBy(), CallOf(ctx).By))
}

// Switchover implements the procedure of that name.
func (a *controlAPI) Switchover(ctx context.Context, r *adminv1.SwitchoverRequest) (*adminv1.SwitchoverResponse, error) {
	if unit, err := adminwire.UnitIn(r.GetUnit()); err != nil || unit == (model.Unit{}) {
		return nil, fmt.Errorf("%w: unit: %q: want GROUP or GROUP/COPY", admin.ErrBadRequest, r.GetUnit())
	}
	return &adminv1.SwitchoverResponse{}, a.backend.Switchover(ctx, r.GetUnit())
}

// Why implements the procedure of that name.
func (a *controlAPI) Why(ctx context.Context, r *adminv1.WhyRequest) (*adminv1.Explanation, error) {
	unit, err := adminwire.UnitIn(r.GetUnit())
	if err != nil {
		return nil, err
	}
	e, err := a.backend.Controls().Why(ctx, unit)
	if err != nil {
		return nil, err
	}
	return explanationOut(e), nil
}

// Wishes implements the procedure of that name.
func (a *controlAPI) Wishes(ctx context.Context, _ *adminv1.WishesRequest) (*adminv1.WishesResponse, error) {
	wishes, err := a.backend.Controls().Wishes(ctx)
	all := &adminv1.WishesResponse{}
	for _, w := range wishes {
		all.Wishes = append(all.Wishes, adminwire.WishOut(w))
	}
	return all, err
}

// History implements the procedure of that name.
func (a *controlAPI) History(ctx context.Context, _ *adminv1.HistoryRequest) (*adminv1.HistoryResponse, error) {
	events, err := a.backend.Controls().History(ctx)
	all := &adminv1.HistoryResponse{}
	for _, e := range events {
		all.Events = append(all.Events, eventOut(e))
	}
	return all, err
}

// OkToStop implements the procedure of that name.
func (a *planningAPI) OkToStop(ctx context.Context, r *adminv1.OkToStopRequest) (*adminv1.OkToStopResponse, error) {
	losses, err := a.backend.Controls().OkToStop(ctx, r.GetMember())
	if err != nil {
		return nil, err
	}
	answer := &adminv1.OkToStopResponse{Ok: len(losses) == 0}
	for _, l := range losses[:min(admin.MostLosses, len(losses))] {
		answer.Losses = append(answer.Losses, &adminv1.Loss{Of: l.Of, Unit: l.Unit, Why: l.Why})
	}
	return answer, nil
}
