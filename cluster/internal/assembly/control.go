package assembly

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/feature"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// Control carries out the requests of operators and programs: see node.Control.
type Control struct {
	node    *Member
	by, why string // see As
}

// Control implements node.Node.Control.
func (n *Member) Control() Control { return Control{node: n, by: n.cfg.Name} }

// Ask implements node.Control.Ask.
func (c Control) Ask(ctx context.Context, w model.Wish) (model.Wish, error) {
	if c.node.stopping.Load() {
		return w, admin.ErrStopping
	}
	w.At, w.Until = c.node.clock.Now(), c.node.clock.FromCaller(w.Until)
	if err := checkWish(w); err != nil {
		return w, err
	}
	if err := c.node.thin.rollCall(ctx, gdict.DefaultTimeout); err != nil {
		return w, err
	}
	if err := feature.Require(ctx, c.node.records, feature.OfWish(w)...); err != nil {
		return w, err
	}
	if w.Expect != "" {
		return c.askAsForeseen(ctx, w)
	}
	w, err := store.Ask(ctx, c.node.dict, w)
	return w, OrderError(err)
}

// maxWish is how many bytes a wish may have as text. Every leader keeps it, and tells of it in reasons.
const maxWish = 4 << 10

// checkWish refuses what no leader could carry out, or read.
func checkWish(w model.Wish) error {
	text, err := json.Marshal(w)
	if err == nil {
		err = json.Unmarshal(text, new(model.Wish))
	}
	switch {
	case err != nil:
		return fmt.Errorf("%w: the wish cannot be stored: %w", admin.ErrBadRequest, err)
	case len(text) > maxWish:
		return fmt.Errorf("%w: the wish has %d bytes as text, and the limit is %d: shorten By or Why", admin.ErrBadRequest, len(text), maxWish)
	case w.What == model.NothingAsked:
		return fmt.Errorf("%w: What: say what is asked for, such as model.Block", admin.ErrBadRequest)
	case w.Member == "" && (w.What.Empties() || w.What == model.Bar || w.What == model.ConfirmStopped):
		return fmt.Errorf("%w: Member: a %v is about a member", admin.ErrBadRequest, w.What)
	case w.What.Empties() && w.Unit != (model.Unit{}):
		return fmt.Errorf("%w: Unit: a %v is for all units; to keep a member from %v, ask for a bar", admin.ErrBadRequest, w.What, w.Unit)
	case w.What == model.Mode && w.Unit != (model.Unit{}):
		return fmt.Errorf("%w: Unit: a mode is for all units; to stop %v, ask for a halt", admin.ErrBadRequest, w.Unit)
	case w.Force && (w.What != model.Move || w.Member == "" || w.Unit == model.Unit{}):
		return fmt.Errorf("%w: Force: only a move can be forced, and it has to name its unit and its member", admin.ErrBadRequest)
	case (w.Mode != "") != (w.What == model.Mode):
		return fmt.Errorf("%w: Mode: name one of the specification for a mode, and none for anything else", admin.ErrBadRequest)
	}
	return nil
}

// OrderError gives what became of a write the words of the admin API.
func OrderError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, genleader.ErrNoLeader), errors.Is(err, genleader.ErrNotAsked):
		return fmt.Errorf("%w: nothing was ordered: %w", admin.ErrNoLeader, err)
	default:
		return fmt.Errorf("%w: %w", admin.ErrUncertain, err)
	}
}

// Wishes implements node.Control.Wishes.
func (c Control) Wishes() []model.Wish {
	var wishes []model.Wish
	for _, w := range c.node.records.Wishes() {
		wishes = append(wishes, w.Wish)
	}
	return wishes
}

// History implements node.Control.History.
func (c Control) History() []model.Event {
	_ = c.node.thin.rollCall(context.Background(), followWithin) // without a leader, a member has the history that it has seen
	return c.node.records.History()
}

// Await implements node.Control.Await.
func (c Control) Await(ctx context.Context, id uint64) (model.Wish, error) {
	return c.await(ctx, id, func(w model.Wish) bool { return w.State != model.Open })
}

func (c Control) await(ctx context.Context, id uint64, enough func(model.Wish) bool) (model.Wish, error) {
	news := make(chan struct{}, 1)
	feed := c.node.records.Feed(store.OnlyWishes, func() {
		select {
		case news <- struct{}{}:
		default: // there is news already
		}
	})
	defer feed.Close()
	var latest model.Wish
	for {
		for _, w := range feed.Take().Wishes {
			if w.ID == id {
				latest = w.Wish
			}
		}
		if latest.ID == id && enough(latest) {
			return latest, nil
		}
		select {
		case <-news:
		case <-ctx.Done():
			if latest.ID == 0 {
				return latest, fmt.Errorf("%w: %d: %w", admin.ErrUnknownWish, id, context.Cause(ctx))
			}
			return latest, fmt.Errorf("node: wish %d is %v: %s: %w", id, latest.State, latest.Reason, context.Cause(ctx))
		case <-c.node.ended:
			return latest, fmt.Errorf("%w: the member has ended", admin.ErrUncertain)
		}
	}
}

// Withdraw implements node.Control.Withdraw.
func (c Control) Withdraw(ctx context.Context, id uint64, by string) error {
	if _, known := c.find(id); !known {
		c.Refresh(ctx)
	}
	for {
		w, known := c.find(id)
		if !known {
			return fmt.Errorf("%w: %d", admin.ErrUnknownWish, id)
		}
		if !w.Holds() || w.Recall != "" {
			return nil
		}
		err := store.Withdraw(ctx, c.node.dict, w, by, c.node.clock.Now())
		if err == nil && w.What == model.Maintain {
			c.awaitMaintenanceEnd(ctx, w.Wish)
		}
		if !errors.Is(err, gdict.ErrConflict) {
			return OrderError(err)
		}
		// It has come further meanwhile, and this member is about to hear of it.
		select {
		case <-time.After(askAgain):
		case <-ctx.Done():
			return fmt.Errorf("node: wish %d was not taken back: %w", id, context.Cause(ctx))
		}
	}
}

// Refresh waits briefly for what was asked through other members just now. Without a leader this member's own knowledge has to do.
func (c Control) Refresh(ctx context.Context) {
	if c.node.group.View().Leader != (genleader.Member{}) {
		c.node.UpToDate(ctx, askLeaderFor)
	}
}

// askAgain is how long it may take until this member has heard of a change that another one knows of.
const askAgain = 10 * time.Millisecond

func (c Control) find(id uint64) (store.Wish, bool) {
	for _, w := range c.node.records.Wishes() {
		if w.ID == id {
			return w, true
		}
	}
	return store.Wish{}, false
}
