package admin

import (
	"context"
	"fmt"
	"strings"
	"time"

	"connectrpc.com/connect/v2"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
)

// Switchover orders the standby of a unit to take over, and returns when that has begun. If the error matches ErrUncertain, the order may
// have been given; a lost answer is such an error. Any other *Refusal means that nothing was ordered.
func (c Client) Switchover(ctx context.Context, unit string) error {
	_, err := order(ctx, c, adminv1.NewControlClient(c.rpc()).Switchover, &adminv1.SwitchoverRequest{Unit: unit})
	return err
}

// Controls returns the interface for operating the cluster through this client.
func (c Client) Controls() Controls { return remoteControls{c} }

type remoteControls struct{ client Client }

func (r remoteControls) api() adminv1.ControlClient { return adminv1.NewControlClient(r.client.rpc()) }

// Ask implements Controls.
func (r remoteControls) Ask(ctx context.Context, w model.Wish) (model.Wish, error) {
	ctx, call := connect.NewClientContext(ctx)
	if isFromNow := w.Until != w.Until.Round(0); isFromNow { // only != shows the monotonic reading
		call.RequestHeader().Set(adminwire.HeaderLasts, time.Until(w.Until).Round(time.Millisecond).String())
	}
	stored, err := order(ctx, r.client, r.api().Ask, &adminv1.AskRequest{Wish: adminwire.WishOut(w)})
	if err != nil {
		return w, err
	}
	asked, err := adminwire.WishIn(stored)
	if err != nil || asked.ID == 0 {
		return w, fmt.Errorf("%w: %s: %w", ErrUncertain, r.client.Addr, ErrBadReply)
	}
	return asked, nil
}

// Await implements Controls. It asks again for as long as ctx lasts.
func (r remoteControls) Await(ctx context.Context, id uint64) (latest model.Wish, err error) {
	for {
		latest, err = r.awaitOnce(ctx, id, latest)
		switch {
		case err != nil:
			return latest, err
		case latest.State != model.Open:
			return latest, nil
		case ctx.Err() != nil:
			return latest, fmt.Errorf("admin: wish %d is %v: %s: %w", id, latest.State, latest.Reason, context.Cause(ctx))
		}
	}
}

// awaitOnce asks once. When ctx ends before the answer, the latest stands.
func (r remoteControls) awaitOnce(ctx context.Context, id uint64, latest model.Wish) (model.Wish, error) {
	w, err := question(ctx, r.client, r.api().Await, &adminv1.AwaitRequest{Id: id})
	switch {
	case err == nil:
		now, bad := adminwire.WishIn(w)
		if bad != nil {
			return latest, fmt.Errorf("%w: %s: %w", ErrBadReply, r.client.Addr, bad)
		}
		return now, nil
	case latest.ID == id && ctx.Err() != nil:
		return latest, nil
	default:
		return latest, err
	}
}

// Withdraw implements Controls.
func (r remoteControls) Withdraw(ctx context.Context, id uint64, by string) error {
	_, err := order(ctx, r.client, r.api().Withdraw, &adminv1.WithdrawRequest{Id: id, By: by})
	return err
}

// Why implements Controls.
func (r remoteControls) Why(ctx context.Context, unit model.Unit) (model.Explanation, error) {
	e, err := question(ctx, r.client, r.api().Why, &adminv1.WhyRequest{Unit: unit.String()})
	if err != nil {
		return model.Explanation{Unit: unit}, err
	}
	read, err := explanationIn(e)
	if err != nil {
		return read, fmt.Errorf("%w: %s: %w", ErrBadReply, r.client.Addr, err)
	}
	return read, nil
}

// Wishes implements Controls.
func (r remoteControls) Wishes(ctx context.Context) ([]model.Wish, error) {
	all, err := question(ctx, r.client, r.api().Wishes, &adminv1.WishesRequest{AllKinds: true})
	if err != nil {
		return nil, err
	}
	return readAll(r.client, all.GetWishes(), listedWishIn)
}

// History implements Controls.
func (r remoteControls) History(ctx context.Context) ([]model.Event, error) {
	all, err := question(ctx, r.client, r.api().History, &adminv1.HistoryRequest{})
	if err != nil {
		return nil, err
	}
	return readAll(r.client, all.GetEvents(), eventIn)
}

func readAll[From, To any](c Client, all []From, read func(From) (To, error)) ([]To, error) {
	var result []To
	for _, one := range all {
		v, err := read(one)
		if err != nil {
			return nil, fmt.Errorf("%w: %s: %w", ErrBadReply, c.Addr, err)
		}
		result = append(result, v)
	}
	return result, nil
}

// listedWishIn decodes a wish of a listing, also one of a newer kind.
func listedWishIn(w *adminv1.Wish) (model.Wish, error) {
	if new(model.Asked).UnmarshalText([]byte(w.GetWhat())) != nil {
		w.Reason = strings.TrimSuffix(fmt.Sprintf("its kind %q needs a newer client; %s", w.GetWhat(), w.GetReason()), "; ")
		w.What = model.NothingAsked.String()
	}
	return adminwire.WishIn(w)
}
