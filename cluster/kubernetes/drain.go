package kubernetes

import (
	"context"
	"log/slog"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/model"
)

const (
	preStopReason   = "preStop hook of incarnation "
	lookEvery       = time.Second
	withdrawTimeout = 5 * time.Second
)

// PreStop returns the drain that a preStop hook asks for. It holds until a later incarnation of the member runs Undrain.
func PreStop(member string, incarnation uint64) model.Wish {
	return model.Wish{What: model.Drain, Member: member, Why: preStopReason + strconv.FormatUint(incarnation, 10)}
}

// A Member is what Undrain needs of a *node.Node.
type Member interface {
	Self() genleader.Member
	Done() <-chan struct{}
}

// Control is what Undrain needs of a node.Control.
type Control interface {
	Wishes() []model.Wish
	Withdraw(ctx context.Context, id uint64, by string) error
}

// Undrain withdraws the drains that PreStop has made for earlier incarnations of the member, and leaves those of operators alone. It
// goes on looking until the member has ended, because the member may learn of such a drain at any time.
func Undrain(m Member, c Control, log *slog.Logger) {
	for {
		select {
		case <-m.Done():
			return
		case <-time.After(lookEvery):
		}
		for _, w := range c.Wishes() {
			if !outlived(w, m.Self()) {
				continue
			}
			ctx, cancel := context.WithTimeout(context.Background(), withdrawTimeout)
			if err := c.Withdraw(ctx, w.ID, w.Member); err != nil {
				log.Warn("drain of the preStop hook not withdrawn", slog.Any("err", err))
			}
			cancel()
		}
	}
}

func outlived(w model.Wish, self genleader.Member) bool {
	number, byHook := strings.CutPrefix(w.Why, preStopReason)
	if !byHook || !w.Holds() || w.What != model.Drain || w.Member != self.Name {
		return false
	}
	incarnation, err := strconv.ParseUint(number, 10, 64)
	return err == nil && incarnation < self.Incarnation
}
