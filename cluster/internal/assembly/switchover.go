package assembly

import (
	"context"
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
)

// leaderWithin is how long a switchover waits for a leader. There is none for a moment whenever leadership is handed over.
const leaderWithin = time.Second

// Switchover implements node.Node.Switchover, which the command line and the page call.
func (n *Member) Switchover(ctx context.Context, group string) error {
	var unit model.Unit
	if err := unit.UnmarshalText([]byte(group)); err != nil || group == "" {
		return fmt.Errorf("%w: %q", admin.ErrUnknownGroup, group)
	}
	if n.group.View().Leader == (genleader.Member{}) && !n.UpToDate(ctx, leaderWithin) {
		return fmt.Errorf("%w: nothing was ordered", admin.ErrNoLeader)
	}
	call := adminserver.CallOf(ctx)
	w, err := n.Control().As(call.By, call.Why).beginSwitchover(ctx, unit)
	if err != nil {
		return err
	}
	return begun(w)
}

// Switchover implements node.Control.Switchover.
func (c Control) Switchover(ctx context.Context, unit model.Unit) (model.Wish, error) {
	w, err := c.beginSwitchover(ctx, unit)
	if err != nil {
		return w, err
	}
	w, err = c.outcome(ctx, w.ID)
	if err != nil && w.State == model.Withdrawn && ctx.Err() != nil {
		err = fmt.Errorf("%w: %w", err, context.Cause(ctx))
	}
	return w, err
}

// beginSwitchover orders one, and returns its wish once that has begun or ended. If ctx ends first, the order is taken back: it would
// otherwise stop the active at some later time that nobody expects.
func (c Control) beginSwitchover(ctx context.Context, unit model.Unit) (model.Wish, error) {
	order := model.Wish{What: model.Move, Unit: unit, By: c.by, Why: c.why}
	if at, ends := ctx.Deadline(); ends {
		order.Until = c.node.clock.Now().Add(time.Until(at) + orphaned)
	}
	order, err := c.Ask(ctx, order)
	if err != nil {
		return order, err
	}
	w, err := c.await(ctx, order.ID, decided)
	if err != nil {
		return c.takeBack(order, err)
	}
	return w, nil
}

func decided(w model.Wish) bool { return w.State != model.Open || w.Begun }

// begun says why a change that was ordered has not begun; nil if it has.
func begun(w model.Wish) error {
	switch sentinel := refusals[w.Code]; {
	case w.State == model.Refused && sentinel != nil:
		return fmt.Errorf("%w: %s", sentinel, w.Reason)
	case w.Begun || w.State == model.Done:
		return nil
	default:
		return fmt.Errorf("%w: the order is %v: %s", admin.ErrInTransition, w.State, w.Reason)
	}
}

// takeBack withdraws an order whose caller waits no longer, and returns the leader's word on it. This member may have yet to hear of the order.
func (c Control) takeBack(order model.Wish, cause error) (model.Wish, error) {
	ctx, cancel := context.WithTimeout(context.Background(), takeBackTimeout)
	defer cancel()
	_, err := c.await(ctx, order.ID, func(model.Wish) bool { return true })
	if err == nil {
		err = c.Withdraw(ctx, order.ID, c.node.cfg.Name)
	}
	var w model.Wish
	if err == nil {
		w, err = c.await(ctx, order.ID, decided)
	}
	if err != nil {
		return order, fmt.Errorf("%w: %w", admin.ErrUncertain, cause)
	}
	return w, nil
}

const (
	takeBackTimeout = time.Second
	// orphaned is how long after its caller's deadline an order ends that nobody could take back. The leader's clock may be ahead of
	// this member's by less than that.
	orphaned = time.Minute
)
