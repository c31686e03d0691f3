package assembly

import (
	"context"
	"fmt"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/wishes"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// As implements node.Control.As.
func (c Control) As(by, why string) Control {
	c.by, c.why = by, why
	return c
}

// Do implements node.Control.Do.
func (c Control) Do(ctx context.Context, w model.Wish) (model.Wish, error) {
	if w.By == "" {
		w.By, w.Why = c.by, c.why
	}
	w, err := c.Ask(ctx, w)
	if err != nil {
		return w, err
	}
	return c.outcome(ctx, w.ID)
}

// outcome waits for the end of a wish. It is an error unless the wish was done.
func (c Control) outcome(ctx context.Context, id uint64) (model.Wish, error) {
	w, err := c.Await(ctx, id)
	if err != nil {
		w.ID = id // it may have yet to arrive here
		return w, err
	}
	switch sentinel := refusals[w.Code]; {
	case w.Succeeded():
		return w, nil
	case w.State == model.Done:
		return w, fmt.Errorf("%w in full: %s", wishes.ErrNotDone, w.Reason)
	case sentinel != nil:
		return w, fmt.Errorf("%w, %w: %s", wishes.ErrNotDone, sentinel, w.Reason)
	default:
		return w, fmt.Errorf("%w: the %v is %v: %s", wishes.ErrNotDone, w.What, w.State, w.Reason)
	}
}

// Drain implements node.Control.Drain.
func (c Control) Drain(ctx context.Context, member string, within time.Duration) (model.Wish, error) {
	w := model.Wish{What: model.Drain, Member: member}
	if within > 0 {
		w.Until = c.node.clock.Now().Add(within)
	}
	return c.Do(ctx, w)
}

// End takes back the wishes of a kind about a unit and a member. There need not be any. One that says the same of more units stays, and
// then it is an error.
func (c Control) End(ctx context.Context, like model.Wish) error {
	if _, err := c.node.dict.Read(ctx, gdict.Linearizable); err != nil { // somebody may have asked through another member just now
		return OrderError(err)
	}
	c.node.records.CatchUp()
	_, err := wishes.End(c.Wishes(), like, func(id uint64) error { return c.Withdraw(ctx, id, c.by) })
	return err
}

// refusals give the reasons of a wish the sentinels that callers of the admin API know.
var refusals = map[model.Refusal]error{
	model.UnknownUnit: admin.ErrUnknownGroup, model.NoStandby: admin.ErrNoStandby, model.Preferred: admin.ErrPreferred,
	model.InTransition: admin.ErrInTransition, model.Halted: admin.ErrNoActive, model.Ended: admin.ErrNoActive, model.Unfit: admin.ErrTargetNotReady,
	model.Returned: admin.ErrTargetNotReady, model.UnknownMember: admin.ErrUnknownMember,
}
