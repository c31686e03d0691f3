package admin

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/model"
)

// controlAPI answers gendac.admin.v1.Control.
type controlAPI struct{ backend Backend }

// Ask implements the procedure of that name.
func (a *controlAPI) Ask(ctx context.Context, r *adminv1.AskRequest) (*adminv1.Wish, error) {
	w, err := wishIn(r.GetWish())
	if err != nil {
		return nil, err
	}
	w.ID, w.At, w.State, w.Begun, w.Reason, w.Code = 0, time.Time{}, model.Open, false, "", ""
	call := CallOf(ctx)
	w.Caller, w.By, w.Why = call.Caller, cmp.Or(w.By, call.By), cmp.Or(w.Why, call.Why)
	if w, err = a.backend.Controls().Ask(ctx, w); err != nil {
		return nil, err
	}
	keptElsewhere(ctx) // as a wish
	return wishOut(w), nil
}

// Await implements the procedure of that name.
func (a *controlAPI) Await(ctx context.Context, r *adminv1.AwaitRequest) (*adminv1.Wish, error) {
	w, err := a.backend.Controls().Await(ctx, r.GetId())
	if err != nil && (w.ID == 0 || ctx.Err() == nil) {
		return nil, err
	}
	return wishOut(w), nil
}

// Withdraw implements the procedure of that name.
func (a *controlAPI) Withdraw(ctx context.Context, r *adminv1.WithdrawRequest) (*adminv1.WithdrawResponse, error) {
	return &adminv1.WithdrawResponse{}, a.backend.Controls().Withdraw(ctx, r.GetId(), cmp.Or(r.GetBy(), CallOf(ctx).By))
}

// Switchover implements the procedure of that name.
func (a *controlAPI) Switchover(ctx context.Context, r *adminv1.SwitchoverRequest) (*adminv1.SwitchoverResponse, error) {
	if unit, err := unitIn(r.GetUnit()); err != nil || unit == (model.Unit{}) {
		return nil, fmt.Errorf("%w: unit: %q: want GROUP or GROUP/COPY", ErrBadRequest, r.GetUnit())
	}
	return &adminv1.SwitchoverResponse{}, a.backend.Switchover(ctx, r.GetUnit())
}

// Why implements the procedure of that name.
func (a *controlAPI) Why(ctx context.Context, r *adminv1.WhyRequest) (*adminv1.Explanation, error) {
	unit, err := unitIn(r.GetUnit())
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
		all.Wishes = append(all.Wishes, wishOut(w))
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
