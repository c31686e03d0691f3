package genleader

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/requests"
	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

// callFrom is another member's call. A call for another term means nothing here: its sender will see that and repeat it.
func (c *core) callFrom(from Member, call *wire.Call) {
	if call.GetTerm() != c.term || c.rounds == nil {
		return
	}
	a := &ask{term: c.term, from: From{Member: from, Seq: call.GetSeq()}, request: call.GetRequest(), session: call.GetSession(), cast: call.GetCast()}
	switch {
	case c.phase != Electing:
		c.emit(a)
	case !c.rounds.backlog.shelve(a):
		c.answer(a.from, &wire.Answered{Seq: a.from.Seq, Overloaded: true})
	}
}

// castFrom is a cast that its sender does not repeat; for another term it is lost.
func (c *core) castFrom(cast *wire.Cast) {
	if c.phase == Leading && cast.GetTerm() == c.term {
		c.emit(&ask{term: c.term, request: cast.GetRequest(), cast: true})
	}
}

// behaved takes one thing that the behaviour said.
func (c *core) behaved(ev event) {
	switch ev := ev.(type) {
	case handled:
		c.handled(ev)
	case synced:
		c.synced(ev)
	case callTaken:
		if ev.term == c.leadingTerm() {
			c.turn.waitWith(c.term, takenRecord(ev))
			c.turn.touch()
		}
	case noteWritten:
		if ev.term == c.leadingTerm() {
			c.turn.waitWith(c.term, ev.record)
			c.rounds.unapplied++
			c.turn.touch()
		}
	}
}

// callTaken says that the leader of a term has left a caller waiting, or broadcasts beside its answer. The log gets that before any such
// broadcast, so a member that has not seen it when the term ends may still repeat the call.
type callTaken struct {
	term  uint64
	from  From
	waits bool // the answer was Wait
}

func (callTaken) event()           {}
func (e callTaken) String() string { return fmt.Sprintf("took %v in term %d", e.from, e.term) }

func takenRecord(e callTaken) []byte {
	origin := &wire.Identity{Name: e.from.Member.Name, Incarnation: e.from.Member.Incarnation}
	taken := &wire.Taken{Origin: origin, Seq: e.from.Seq, Waits: e.waits}
	record, _ := proto.Marshal(&wire.Record{What: &wire.Record_Taken{Taken: taken}}) // the names of members are valid UTF-8
	return record
}

// handled takes the behaviour's answer to a call of this term. One of an earlier term is dropped: nothing of it was
// broadcast, and its caller's member repeats the call.
func (c *core) handled(ev handled) {
	if ev.answer.stop != nil {
		c.emit(fail{reason: ev.answer.stop}) // its caller has been told: see lastWord
		return
	}
	if c.rounds == nil || ev.term != c.term {
		return
	}
	if refusal := ev.answer.refusal; refusal != nil {
		c.refuseCall(ev.from, ev.answer, refusal)
		return
	}
	switch {
	case ev.answer.broadcast:
		c.propose(ev.from, ev.answer)
	case !ev.answer.replies:
	case c.queuesCallbacks:
		reply := &wire.Answered{Seq: ev.from.Seq, Reply: ev.answer.reply}
		c.rounds.replies = append(c.rounds.replies, requests.Ask{From: room.Member(ev.from.Member), Reply: reply})
		c.settleBroadcasts(0)
	default: // a Pipelined behaviour does not answer from its state
		c.answer(ev.from, &wire.Answered{Seq: ev.from.Seq, Reply: ev.answer.reply})
	}
}

// refuseCall tells a caller that nothing was done. If something may have been, the call is left to end as uncertain.
func (c *core) refuseCall(from From, a Answer, why error) {
	if !a.isTaken {
		c.answer(from, refusing(from.Seq, why))
	}
}

// synced takes what Elected returned. The leader's own opens its term: from then on it serves calls.
func (c *core) synced(ev synced) {
	if c.rounds == nil || ev.term != c.term {
		return
	}
	sync := &wire.Sync{Leader: &wire.Identity{Name: c.self.Name, Incarnation: c.self.Incarnation}, Term: c.term, Sync: ev.sync}
	if ev.to != nil {
		sync.To = &wire.Identity{Name: ev.to.Name, Incarnation: ev.to.Incarnation}
	} else {
		sync.LogsTaken = true
		sync.Timing = c.rounds.grantor.NextTiming(c.now, &c.timings)
		c.rounds.timingProposed = sync.GetTiming() != nil
	}
	if err := c.proposeRecord(&wire.Record{What: &wire.Record_Sync{Sync: sync}}); err != nil || ev.to != nil {
		return
	}
	c.enter(Leading)
	for _, a := range c.rounds.backlog.asks {
		c.emit(a)
	}
	c.rounds.backlog = backlog{}
	for _, id := range c.members.memberIDs() {
		switch who := c.members.memberOf(id); {
		case c.peers.left[who]:
			c.reportDown(who, ErrLeft)
		case c.peers.refused[who]:
			c.reportDown(who, ErrGone)
		}
	}
}

// lastWord tells the caller of an ask that the behaviour ends over it. Otherwise the
// caller's member would ask the next leader, and that one would end as well.
func lastWord(a *ask, reason error) *wire.Packet {
	return &wire.Packet{What: &wire.Packet_Answered{Answered: &wire.Answered{Seq: a.from.Seq, Term: a.term, Stopped: reason.Error()}}}
}

// refusing is the answer to a call that was not handled.
func refusing(seq uint64, why error) *wire.Answered {
	if _, panicked := errors.AsType[containedPanic](why); panicked {
		return &wire.Answered{Seq: seq, Stopped: why.Error()}
	}
	switch {
	case errors.Is(why, ErrOverloaded):
		return &wire.Answered{Seq: seq, Overloaded: true}
	case errors.Is(why, ErrTooLarge):
		return &wire.Answered{Seq: seq, Stopped: largeAnswer}
	case errors.Is(why, errSessionEnded):
		return &wire.Answered{Seq: seq, Stopped: endedSession}
	default:
		return &wire.Answered{Seq: seq, Stopped: noLeaderCall}
	}
}

// A containedPanic is the text of a panic that has failed only its call.
type containedPanic string

func (p containedPanic) Error() string { return string(p) }

// These texts are sent between members, and must not change.
const (
	noLeaderCall = "HandleLeaderCall is left to Defaults"
	largeAnswer  = "the leader's broadcast and reply have more than 31 MiB"
	endedSession = "the group has ended the session of this call"
)
