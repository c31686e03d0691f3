package genleader

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"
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
	granted time.Time // the end of the lease; renewals beside the step move it
	view    View
}

func (c *core) beginStep() {
	c.before = settled{at: c.now, applied: c.state.applied, granted: c.held.granted, view: c.shown.view}
}

// appliedHere is how far the behaviour has the log, for all that is done after the effects emitted so far.
func (c *core) appliedHere() uint64 {
	if c.beside {
		return c.before.applied
	}
	return c.state.applied
}

// mayRenewBeside says whether leases are still renewed beside the latest step. A suspend is left to the next step.
func (c *core) mayRenewBeside(now time.Time, slept time.Duration) bool {
	return c.node != nil && now.Sub(c.before.at) < besideLeases*c.timing.Lease && !c.wasSuspended(slept)
}

// renewBeside takes the heartbeats and answers among the packets, and begins a round if one is due. Its effects are send, extendLease and
// fresh. The effects and the outbox of the unfinished step stay as they are.
func (c *core) renewBeside(now time.Time, frames []received) []effect {
	out, unsent := c.out, c.outbox
	defer func() { c.out, c.outbox, c.beside = out, unsent, false }()
	c.now, c.out, c.outbox, c.beside = now, nil, newOutbox(), true
	for _, frame := range frames {
		c.hurryFor(frame.from)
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
	if answers && status.Lead == c.watch.leader && !c.watch.gaveUp(status.GetTerm(), c.now) {
		c.sendRaft(&raftpb.Message{Type: raftpb.MsgHeartbeatResp.Enum(), From: new(c.id), To: new(status.Lead), Term: new(status.GetTerm())})
	}
}

// shownUp says whether a member is up in whichever view the shell shows at this moment.
func (c *core) shownUp(who Member) bool {
	upIn := func(v View) bool {
		return v.Term == c.term && slices.ContainsFunc(v.Members, func(s MemberStatus) bool { return s.Member == who && s.State == Up })
	}
	return upIn(c.before.view) && upIn(c.shown.view)
}
