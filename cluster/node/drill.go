package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"runtime"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
)

const (
	// failKind is the order to fail on purpose.
	failKind = "fail"
	// farewell is the time in which the answer to that gets out.
	farewell = 100 * time.Millisecond
)

// Drill implements adminserver.Backend.
func (b backend) Drill(ctx context.Context, f admin.Failure) error {
	order, err := json.Marshal(f)
	if err != nil {
		return err
	}
	answer, err := b.askOther(ctx, f.Member, failKind, order)
	if errors.Is(err, admin.ErrSilent) {
		return fmt.Errorf("%w: %w", admin.ErrUncertain, err) // it may have heard the order
	}
	if err != nil {
		return err
	}
	var refused admin.Refusal
	if err := json.Unmarshal(answer, &refused); err != nil {
		return fmt.Errorf("%w: %w", admin.ErrUncertain, err)
	}
	if refused.Code != "" {
		return &refused
	}
	return nil
}

// obeyFail answers the order of another member to fail, with an empty refusal if it is about to.
func (n *Node) obeyFail(_ context.Context, from string, order []byte) ([]byte, error) {
	var f admin.Failure
	if err := json.Unmarshal(order, &f); err != nil {
		return nil, err
	}
	var refused admin.Refusal
	if err := n.mayFail(f); err != nil {
		refused = admin.Refusal{Code: admin.CodeOf(err), Text: err.Error()}
	} else {
		n.cfg.Logger.Warn("this member fails on purpose", slog.String("member", from), slog.String("what", f.String()))
		time.AfterFunc(farewell, func() { n.failOnPurpose(f) })
	}
	return json.Marshal(refused)
}

// mayFail refuses an order that is meant for another situation, and one after which nobody would take over.
func (n *Node) mayFail(f admin.Failure) error {
	held, err := n.Role(f.Unit, app.Active)
	switch {
	case f.Member != n.cfg.Name || f.Pause < 0 || f.Pause > admin.MaxPause:
		return fmt.Errorf("%w: %s has the order to %v", admin.ErrBadRequest, n.cfg.Name, f)
	case f.Pause > 0 && runtime.GOOS != "linux":
		return fmt.Errorf("%w: only on Linux can a process stand still and go on by itself: kill it", admin.ErrBadRequest)
	case err != nil:
		return err
	case held.Epoch != f.Epoch:
		return fmt.Errorf("%w: %s is active on %s under epoch %d by now, and not %d", admin.ErrInTransition, f.Unit, f.Member, held.Epoch, f.Epoch)
	case n.core.Group().View().Leader == genleader.Member{}:
		return fmt.Errorf("%w: nobody would take over", admin.ErrNoLeader)
	}
	return nil
}

func (n *Node) failOnPurpose(f admin.Failure) {
	var err error
	if f.Pause > 0 {
		err = standStill(f.Pause)
	} else if self, found := os.FindProcess(os.Getpid()); found == nil {
		err = self.Kill()
	}
	if err != nil {
		n.cfg.Logger.Error("this member does not fail on purpose", slog.Any("err", err))
	}
}
