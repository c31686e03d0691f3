package assembly

import (
	"context"
	"slices"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

const (
	historyWithin = time.Second // the time that the successors of a stopping leader's units get to start
	historyPoll   = 10 * time.Millisecond
)

// A leaderStop keeps a stopping leader until the moves of its own units are in the history. The next leader would not know of them.
type leaderStop struct {
	began time.Time
	units []model.Unit // the units that were active on the member then; none unless it led
}

func beginLeaderStop(n *Member) leaderStop {
	s := leaderStop{began: time.Now()}
	if !leads(n) {
		return s
	}
	for unit, o := range n.records.View().Orders {
		if o.Active != nil && o.Active.Member == n.member() {
			s.units = append(s.units, unit)
		}
	}
	return s
}

func leads(n *Member) bool { return n.group.View().Leader == n.group.Member() }

// awaitHistory is for when the member's instances have stopped. It returns at once if no unit has a successor.
func (s leaderStop) awaitHistory(ctx context.Context, n *Member) {
	if len(s.units) == 0 {
		return
	}
	hasMoved := false
	for _, o := range n.records.View(s.units...).Orders {
		hasMoved = hasMoved || o.Active != nil && o.Active.Member != n.member()
	}
	if !hasMoved {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, historyWithin)
	defer cancel()
	isOfThisStop := func(e model.Event) bool { return e.From == n.member() && !e.At.Before(s.began) }
	for ctx.Err() == nil && leads(n) && !slices.ContainsFunc(n.records.History(), isOfThisStop) {
		time.Sleep(historyPoll)
	}
}
