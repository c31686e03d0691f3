package gendactest

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// The only member that is to remain dies amid the removal of the others. After its return, each group drops a1 in its own time.
func TestARemovalIsCarriedOutWhenEachGroupVotesWithoutTheMember(t *testing.T) {
	const script = "seed 49496210\n6.125s remove leader:\n6.19s remove c1\n6.47s kill b1 for 7.89s"
	var waited, done atomic.Bool
	look := func(ctx context.Context, m *Member) {
		if m.Name() != "b1" || m.core.Specification().Number != 3 {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, time.Millisecond)
		defer cancel()
		err := m.core.Control().AwaitVersion(ctx, 3)
		if strings.Contains(fmt.Sprint(err), "a1 is needed until the Raft group") {
			waited.Store(true)
		}
		if err == nil && !done.Swap(true) && countsOnVote(m, "a1") {
			t.Error("the removal is carried out, and a1 still votes")
		}
	}
	o, a := &boxOffice{}, &jobAudit{}
	site := parse(t, strings.Replace(ticketSite, "MEMBERS", ticketMembers[2], 1))
	Run(t, site, services(), Replay(script), Operations(), Within(12*time.Second),
		Leaders(tickets, jobs), Upgrade(services()), UpgradeLeaders(dearerTickets, jobs), Before(func() { o.begin(); a.begin() }),
		Load(500*time.Millisecond, o.sell), Load(700*time.Millisecond, a.work), Load(50*time.Millisecond, look))
	if !waited.Load() || !done.Load() {
		t.Errorf("waited for a group: %v, carried out: %v", waited.Load(), done.Load())
	}
}
