package genleader

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/leases"
	"github.com/gendac/gendac/behaviours/genleader/internal/room"
)

// While a callback of the behaviour takes long, leases are renewed beside it. The core has then finished a step whose effects the shell
// has performed only in part. So a renewal beside a callback goes by what was true before that step:
//
//  1. It handles heartbeats and their answers only, by the usual rules. No term, role or electorate changes.
//  2. Entries of the unfinished step do not count as applied.
//  3. It extends only a lease that the shell holds already. As in any step, that lease may end before the shell has extended it.
//  4. A leader grants only to members that are up in the views before and after the step, so no SafeAt that is shown has to move.
//  5. It ends after besideLeases. A callback that hangs then costs the lease and the lead, and the member's work can move.

// besideLeases is as long as a disk may stall.
const besideLeases = 2

// settled is what the shell had performed for certain when the latest step began.
type settled struct {
	at      time.Time
	applied uint64
	view    View
}

// progress is how far the behaviour has the log, for all that is done after the effects emitted so far.
func (c *core) progress() leases.Progress {
	if c.beside {
		return leases.Progress{Applied: c.before.applied, Beside: true}
	}
	return leases.Progress{Applied: c.state.applied, Recovers: c.voter.Watch.IsPatient(room.Timing(c.timing))}
}

// mayRenewBeside says whether leases are still renewed beside the latest step. A suspend is left to the next step.
func (c *core) mayRenewBeside(now time.Time, slept time.Duration) bool {
	return c.node != nil && now.Sub(c.before.at) < besideLeases*c.timing.Lease && !c.lease.WasSuspended(slept, c.timing.Lease)
}

// renewBeside takes the heartbeats and answers among the packets, and begins a round if one is due. Its effects are send, leases.Extend and
// leases.Fresh. The effects and the outbox of the unfinished step stay as they are.
func (c *core) renewBeside(now time.Time, frames []received) []effect {
	out, unsent := c.out, c.outbox
	defer func() { c.out, c.outbox, c.beside = out, unsent, false }()
	c.now, c.out, c.outbox, c.beside = now, nil, newOutbox(), true
	for _, frame := range frames {
		if c.rounds != nil && c.rounds.grantor.Spoke(c.moment(), room.Member(frame.from)) {
			c.hurry()
		}
		for _, p := range frame.packets {
			if isRenewal(p) {
				c.receive(frame.from, p)
			}
		}
	}
	if c.rounds != nil && c.due(heartbeatAt) {
		c.beginRound()
	}
	c.answerForRaft()
	c.sendOutbox()
	return c.out
}

// answerForRaft adds Raft's answer to that of a heartbeat. Raft's own heartbeats wait for the actor, and a leader whose Raft hears from no
// majority steps down.
func (c *core) answerForRaft() {
	status := c.node.BasicStatus()
	answers := c.rounds == nil && c.outbox.renews
	if answers && status.Lead == c.voter.Watch.Leader() && !c.voter.Watch.GaveUp(status.GetTerm(), c.now) {
		c.sendRaft(&raftpb.Message{Type: raftpb.MsgHeartbeatResp.Enum(), From: new(c.id), To: new(status.Lead), Term: new(status.GetTerm())})
	}
}

// upInAll says whether a member is up in each of the views that the shell may be showing.
func upInAll(who Member, term uint64, views ...View) bool {
	isUp := func(s MemberStatus) bool { return s.Member == who && s.State == Up }
	return !slices.ContainsFunc(views, func(v View) bool { return v.Term != term || !slices.ContainsFunc(v.Members, isUp) })
}
