package genleader

import "github.com/gendac/gendac/behaviours/genleader/internal/room"

// step absorbs one event at one instant and returns what to do about it, in order. The list is good until the next step.
func step(c *core, in input) (*core, []effect) {
	c.recycle()
	c.now = in.at
	switch in.event.(type) {
	case called, arrived, abandoned, readAsked, handled, behaved, flushed, received, inspecting, saved, chunkRead, chunkUsed, unsent, absorbed:
		// These come by the thousand. What they change in the view says so itself: a role, an electorate, a heartbeat.
	default:
		c.shown.stale = true
	}
	if c.lease.WasSuspended(in.slept, c.timing.Lease) {
		c.shown.stale = true
		c.carryOut(c.lease.Woke(c.now, in.slept)...)
	}
	c.lease.Performed()
	c.before = settled{at: c.now, applied: c.state.applied, view: c.shown.view}
	c.wakeOn(in.event)
	c.take(in.event)
	c.alarms()
	c.finish(in.event)
	return c, c.out
}

// take absorbs one event.
func (c *core) take(ev event) {
	switch ev := ev.(type) {
	case started:
		if c.kept != nil {
			c.resume(c.kept)
			c.kept = nil // its entries would stay in memory after the log has dropped them
		} else {
			c.askToJoin()
		}
	case linkUp:
		c.linkUp(ev.member)
	case linkDown:
		c.linkDown(ev.member, ev.refused)
	case provenEnd:
		c.takeProvenEnd(ev.member)
	case received:
		if c.rounds != nil && c.rounds.grantor.Spoke(c.moment(), room.Member(ev.from)) {
			c.hurry()
		}
		for _, p := range ev.packets {
			c.receive(ev.from, p)
		}
	case unsent:
		c.unsent(ev)
	case arrived:
		for _, each := range ev.calls {
			c.call(each)
		}
	case behaved:
		for _, each := range ev.events {
			c.behaved(each)
		}
	case flushed:
		for _, each := range ev.said {
			c.behaved(each)
		}
		c.turn.flushing = false
		c.drive()
	case chunkRead:
		c.carryOut(c.sender.ChunkRead(c.now, ev.stream, ev.data, ev.last)...)
	case imageFailed:
		if ev.fatal {
			c.emit(fail{reason: ev.err})
		} else {
			c.carryOut(c.sender.ImageFailed(ev.stream, ev.err)...)
		}
	case chunkUsed:
		c.carryOut(c.receiver.ChunkUsed(ev.id)...)
	case imageRead:
		c.imageRead(ev)
	case saved:
		c.saved(ev)
	case imageKept:
		c.store.imageKept(ev)
	case absorbed:
		c.absorbed(ev)
	case wantsChanged:
		c.pull()
	case linkSilent, woke:
	default:
		c.asked(ev)
	}
}

// asked takes what a local caller wants, and what the local instance says.
func (c *core) asked(ev event) {
	switch ev := ev.(type) {
	case called:
		c.call(ev)
	case handled, synced:
		c.behaved(ev)
	case abandoned:
		c.carryOut(c.calls.GiveUp(ev.seq)...)
		c.carryOut(c.reads.GiveUp(ev.seq)...)
		c.abandonTransfer(ev.seq)
		c.abandonRelease(ev.seq)
		c.carryOut(c.polls.GiveUp(ev.seq, ErrNoAnswer)...)
	case readAsked:
		if c.phase == Departed {
			c.emit(readable{seq: ev.seq, err: ErrStopped})
		} else {
			c.reads.Begin(ev.seq)
		}
	case askedAll:
		c.askAll(ev)
	case localAnswered:
		c.askedHere(ev)
	case transferAsked:
		c.transfer(ev)
	case withheld:
		c.withhold(ev)
	case timingWanted:
		c.timings.Want(room.Timing(ev.timing))
		c.retime()
		c.proposeTiming()
	case nominated:
		c.nominate(ev)
	case releaseAsked:
		c.askRelease(ev)
	case releaseWithdrawn:
		c.withdrawRelease()
	case inspecting:
		c.emit(inspected{ask: ev.ask, is: c.inspect()})
	case leaving:
		c.leave()
	}
}

// alarms acts on every deadline that has passed, whatever event brought the time.
func (c *core) alarms() {
	if c.due(joinAt) {
		c.askToJoin()
	}
	c.tendElection()
	if c.due(heartbeatAt) {
		c.heartbeat()
	}
	c.carryOut(c.lease.Expire(c.now)...)
	if c.mayDepart() {
		c.depart()
	}
	c.carryOut(c.calls.Expire(c.now)...)
	if c.due(passBy) {
		c.endRelease(nil)
	}
	if c.due(diskAt) {
		c.checkDisk()
	}
	c.carryOut(c.sender.Tend(c.moment())...)
	c.carryOut(c.receiver.Tend(c.moment())...)
}

// finish turns what this step left behind into effects: calls that can go now, a changed view, packets once everything in
// the mailbox has been stepped, the timer. The view comes before the packets: what a member is granted must show in the
// view of whoever plans here before that member can have it.
func (c *core) finish(ev event) {
	c.tendThin()
	c.pump()
	c.pumpTransfers()
	c.pumpRelease()
	c.tellApplied()
	c.missLeader()
	c.publish()
	c.feedThin()
	if _, turnEnds := ev.(flushed); turnEnds && !c.turn.holding || c.phase == Departed {
		c.sendOutbox()
	}
	if (c.turn.dirty || c.turn.holding || len(c.outbox.packets) > 0) && !c.turn.flushing {
		c.turn.flushing = true
		c.emit(flush{gather: c.turn.holding || gathers(ev)})
	}
	if next := c.nextDeadline(); !next.Equal(c.wakeAt) {
		c.wakeAt = next
		c.emit(setTimer{at: next})
	}
	if c.queuesCallbacks {
		c.emit(runCallbacks{})
	}
}

// gathers says whether more like this event is likely to come at once. An answer to another member waits for nothing.
func gathers(ev event) bool {
	switch ev.(type) {
	case called, arrived, behaved:
		return true
	default:
		return false
	}
}

// recycle takes back the room of effects that have been acted on.
func (c *core) recycle() {
	for _, e := range c.out {
		if many, ok := e.(*applyMany); ok {
			clear(many.broadcasts)
			if c.turn.apply = many.broadcasts[:0]; cap(c.turn.apply) > 4*fullBatch {
				c.turn.apply = nil // it was a member that caught up
			}
		}
	}
	clear(c.out)
	c.out = c.out[:0]
}
