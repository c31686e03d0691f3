package procguard

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/internal/tree"
)

// A member stops the applications of an ordered unit in reverse. When the member is dead, paused or without a lease, or when a command
// ends by itself, the guards keep that order among themselves:
//
//  1. A guard occupies its rank while its command is active, and until its cleanup is done.
//  2. Before it kills or demotes its command, it waits for the guards of later ranks, but never beyond the lease.
//  3. Before it runs its cleanup, it waits for them for as long as they may take. The successor allows for that time.
//  4. A member that asks a guard to stop has kept the order itself, and so ends every wait.

const lookForTurn = 5 * time.Millisecond

func (o *Order) rank() tree.Rank { return tree.RankOf(o.Unit, o.Rank) }

// occupy has the guards of earlier applications wait for this one.
func (g *guard) occupy() error {
	if o := g.duty.around.Order; o != nil {
		return g.tree.Occupy(o.rank())
	}
	return nil
}

// stopsByItself says whether this guard has to find its turn without the member.
func (g *guard) stopsByItself() bool {
	standby := g.role != nil && !g.role.active
	return g.duty.around.Order != nil && !g.dismissed && !standby && !g.door.detached
}

// awaitTurnToKill runs when the command has ended or has to. It tells the member, which then stops the later applications.
func (g *guard) awaitTurnToKill(code int) {
	if !g.stopsByItself() {
		return
	}
	if g.why != nil {
		fmt.Fprintln(g.status, LineEnding, g.why)
	} else {
		fmt.Fprintln(g.status, LineEnding, "exit status", code)
	}
	if code == killed && g.role == nil { // with roles, the time before the kill was for the demote
		g.awaitTurn(func() bool { return g.until == 0 || SinceBoot()+2*lookForTurn.Nanoseconds() >= g.until+g.reserve })
	}
}

// awaitTurnToCleanUp runs when the command is gone. Neither the address nor what on_start has left running outlasts the lease.
func (g *guard) awaitTurnToCleanUp() {
	if !g.stopsByItself() {
		return
	}
	if g.address != nil && g.address.release() == nil { // finish tries again, and reports
		g.address = nil
	}
	setupRuns := true
	g.awaitTurn(func() bool {
		if setupRuns && g.until != 0 && SinceBoot() >= g.until+g.reserve {
			g.tree.Kill(tree.Setup)
			setupRuns = false
		}
		return false
	})
}

// awaitTurn returns when the later applications have stopped or have had their time, or when giveUp says so.
func (g *guard) awaitTurn(giveUp func() bool) {
	o := g.duty.around.Order
	timeout, look := time.After(o.Later), time.NewTicker(lookForTurn)
	defer look.Stop()
	for !g.dismissed && !giveUp() {
		codeMayRun := o.Code && g.lines != nil
		if !codeMayRun && !g.tree.LaterOccupied(o.rank()) {
			return
		}
		select {
		case <-timeout:
			return
		case <-look.C:
		case line, open := <-g.lines:
			switch {
			case !open:
				g.lines = nil
			case strings.HasPrefix(line, LineUntil) && g.role == nil:
				g.obey(line)
			default:
				g.dismissed = asksToStop(line)
			}
		}
	}
}

func asksToStop(line string) bool {
	word, rest, _ := strings.Cut(line, " ")
	var req Request
	return word == LineTerm || word == LineKill || (word == LineDo && json.Unmarshal([]byte(rest), &req) == nil && req.Verb == VerbDemote)
}

// awaitTurnToDemote gives the later applications half of the time that is left until the deadline.
func (g *guard) awaitTurnToDemote() {
	if !g.stopsByItself() || g.role.demoting {
		return
	}
	halfway := (SinceBoot() + g.until) / 2
	for SinceBoot() < halfway && g.tree.LaterOccupied(g.duty.around.Order.rank()) {
		time.Sleep(lookForTurn)
	}
}
