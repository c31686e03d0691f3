package assembly

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"

	"github.com/gendac/gendac/cluster/model"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/internal/control/crashloop"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/storage/disk"
)

// farAhead is from how far ahead of the clock a number is not counted on from, if nobody has taken it up.
const farAhead = 24 * time.Hour

const recordStopWithin = time.Second

// nextIncarnation is that of a process that starts now: above those of all before it, whatever the clock says. Only a number
// from far ahead that nobody had taken up is not counted on from, because the others would not hear it either.
func nextIncarnation(fresh uint64, last disk.Number) uint64 {
	if !last.TakenUp && last.Incarnation > genleader.NewIncarnation(genleader.StartedAt(fresh).Add(farAhead)) {
		return fresh
	}
	return max(fresh, last.Incarnation+1)
}

// Load gives the member its storage, nil for state in memory, and this process its incarnation.
func (n *Member) Load(storage Storage) error {
	n.store = storage
	fresh := n.cfg.NewIncarnation(n.cfg.Now())
	if n.store == nil {
		n.incarnation = fresh
		return nil
	}
	if err := n.keepReplicaIfVoting(); err != nil {
		return fmt.Errorf("node: DataDir: %w", err)
	}
	last, err := n.store.Number()
	if err != nil {
		return fmt.Errorf("node: DataDir: %w", err)
	}
	n.incarnation, n.formerEnd = nextIncarnation(fresh, last), crashloop.End(last.End)
	n.takenUp.Store(last.TakenUp && n.incarnation == last.Incarnation+1)
	if err := n.store.KeepNumber(numberOf(n)); err != nil {
		return fmt.Errorf("node: DataDir: %w", err)
	}
	return nil
}

// happened is told by the group in its turn.
func (n *Member) happened(event genleader.Event) {
	switch e := event.(type) {
	case genleader.ViewChanged:
		n.onsets.group.note(e.View.Problem != "", n.cfg.Now())
		n.arrival.note(e.View)
		if e.View.Leader.Name != "" && n.takenUp.CompareAndSwap(false, true) {
			go n.keepNumber()
		}
		n.tell(&n.leaderPID, leader.Look{})
		select {
		case n.viewChanged <- struct{}{}:
		default:
		}
	case genleader.LeaseEnded:
		n.tell(&n.agentPID, agent.LeaseEnded{Term: e.Term})
	case genleader.Renumbered:
		n.tell(&n.agentPID, agent.Renumbered{Self: model.Member(e.Self)})
		go n.keepNumber()
	}
}

// keepNumber keeps what is so when it has its turn.
func (n *Member) keepNumber() {
	if n.store == nil {
		return
	}
	n.keeping.Lock()
	defer n.keeping.Unlock()
	err := n.store.KeepNumber(numberOf(n))
	if err != nil && !errors.Is(err, os.ErrClosed) {
		n.cfg.Logger.Warn("the incarnation is not kept", slog.Any("err", err))
	}
}

// numberOf returns what a process keeps for its successor. The end is Crashed until a stop begins, since a crash cannot write.
func numberOf(n *Member) disk.Number {
	end := crashloop.Crashed
	if n.isStopWanted.Load() {
		end = crashloop.Stopped
	}
	return disk.Number{Incarnation: n.member().Incarnation, TakenUp: n.takenUp.Load(), End: string(end)}
}

// recordStop tells the next process that this one was told to stop. A stalled disk delays the stop by at most recordStopWithin.
func recordStop(ctx context.Context, n *Member) {
	ctx, done := context.WithTimeout(ctx, recordStopWithin)
	n.isStopWanted.Store(true)
	go func() {
		defer done()
		n.keepNumber()
	}()
	<-ctx.Done()
}

// member is this process as its group knows it.
func (n *Member) member() model.Member {
	if n.group == nil {
		return model.Member{Name: n.cfg.Name, Incarnation: n.incarnation}
	}
	return model.Member(n.group.Member())
}
