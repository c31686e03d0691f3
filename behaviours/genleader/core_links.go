package genleader

import (
	"maps"
	"slices"

	"github.com/gendac/gendac/behaviours/genleader/internal/requests"
	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/snapshots"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

func (c *core) linkUp(who Member) {
	if was, up := c.peers.links[who.Name]; up && was != who.Incarnation {
		c.linkDown(Member{who.Name, was}, false)
	}
	if c.peers.links[who.Name] != who.Incarnation { // what waits to be sent, such as a grant, may be for an earlier process
		delete(c.outbox.packets, who.Name)
		delete(c.outbox.bare, who.Name)
		c.peers.linkedAt[who.Name] = c.now
	}
	c.peers.links[who.Name] = who.Incarnation
	delete(c.peers.refused, who) // it lives after all
	delete(c.peers.ended, who)
	c.post(who.Name, &wire.Packet{What: &wire.Packet_Hello{Hello: c.introduction()}})
	c.forgetGone(who.Name)
	switch {
	case c.node != nil, c.isThin:
	case c.asksRarely():
		c.askOne(who.Name)
		c.maybeBegin()
	default:
		c.askToJoin()
	}
}

// forgetGone forgets how earlier incarnations of a name ended, once nobody speaks of them.
func (c *core) forgetGone(name string) {
	forget := func(who Member, _ bool) bool {
		listed := who.Name == name && c.rounds != nil && slices.Contains(c.rounds.grantor.Retired(), room.Member(who))
		return who.Name == name && !c.members.isMember(who) && !c.isThinMember(who) && !listed
	}
	maps.DeleteFunc(c.peers.refused, forget)
	maps.DeleteFunc(c.peers.ended, forget)
	maps.DeleteFunc(c.peers.left, forget)
}

func (c *core) linkDown(who Member, refused bool) {
	if c.peers.links[who.Name] == who.Incarnation {
		delete(c.peers.links, who.Name)
		delete(c.peers.linkedAt, who.Name)
	}
	c.carryOut(c.sender.Abandon(func(st snapshots.Stream) bool { return Member(st.Peer) == who })...)
	c.carryOut(c.receiver.Abandon(func(in snapshots.Incoming) bool { return Member(in.From) == who })...)
	c.carryOut(c.polls.Lose(room.Member(who), ErrUnreachable)...)
	if fresh := c.peers.joining[who.Name]; fresh != nil && fresh.incarnation == who.Incarnation {
		delete(c.peers.joining, who.Name)
	}
	delete(c.peers.unheard, who.Name)
	delete(c.peers.stranded, who.Name)
	if p := c.peers.presented[who.Name]; p.incarnation == who.Incarnation {
		p.lost, p.gone = c.now, p.gone || refused
		c.peers.presented[who.Name] = p
	}
	if refused {
		c.noteGone(who)
	}
	if c.node == nil {
		return
	}
	id := c.idOf(who)
	if id == 0 {
		return
	}
	c.node.ReportUnreachable(id)
	if c.leader == id {
		why := ConnectionClosed
		if refused {
			why = ProcessGone
		}
		c.suspectLeader(why)
	}
}

// noteGone records that a process has ended, and reports that once.
func (c *core) noteGone(who Member) {
	if c.peers.knownEnd(who) == nil {
		c.reportDown(who, ErrGone)
	}
	c.peers.refused[who] = true
}

// takeProvenEnd records that nothing of a process runs any more. A leader also lists one that it has never met, because the view shows
// the proof only for a listed process.
func (c *core) takeProvenEnd(who Member) {
	c.noteGone(who)
	c.peers.ended[who], c.shown.stale = true, true
	if c.rounds != nil && !c.members.isMember(who) && !c.isThinMember(who) {
		c.rounds.grantor.Retire(room.Member(who))
		c.rounds.grantor.ListAsRetired(room.Member(who))
	}
}

// receive dispatches one packet. A stranger is heard only when it introduces itself anew.
func (c *core) receive(from Member, p *wire.Packet) {
	if c.store.forked != "" { // a snapshot would overwrite the only copy of some writes
		return
	}
	if c.peers.isStranger(from) && p.GetJoin() == nil && p.GetHello() == nil && p.GetRefused() == nil {
		return
	}
	if c.isThin && c.receiveThin(from, p) {
		return
	}
	switch what := p.GetWhat().(type) {
	case *wire.Packet_Pull:
		c.pulled(from, what.Pull)
	case *wire.Packet_Join:
		c.takeJoin(from, what.Join.GetHello())
	case *wire.Packet_Hello:
		if c.meet(from, what.Hello) && c.node == nil {
			c.maybeBegin()
		}
	case *wire.Packet_Refused:
		c.refusedBy(from, what.Refused)
	case *wire.Packet_Bootstrap:
		c.openGroup(what.Bootstrap)
	case *wire.Packet_Stranded:
		c.heardOfLoss(from, what.Stranded)
	case *wire.Packet_Raft:
		c.stepRaft(from, what.Raft)
	case *wire.Packet_Stream:
		c.streamed(from, what.Stream)
	case *wire.Packet_Heartbeat:
		c.heard(from, what.Heartbeat)
	case *wire.Packet_Stamp:
		if c.rounds == nil && (c.members.isMember(from) || c.isThinMember(from)) { // a round that has begun before cannot confirm it
			c.offers.Add(c.now, room.Member(from), what.Stamp)
		}
	case *wire.Packet_Ack:
		c.ackHeard(from, what.Ack)
	case *wire.Packet_Call:
		c.callFrom(from, what.Call)
	case *wire.Packet_Answered:
		c.answered(what.Answered)
	case *wire.Packet_Cast:
		c.castFrom(what.Cast)
	case *wire.Packet_Question:
		c.emit(askLocal{from: from, seq: what.Question.GetSeq(), request: what.Question.GetRequest()})
	case *wire.Packet_Response:
		c.carryOut(c.polls.Answered(what.Response.GetSeq(), room.Member(from), answerIn(what.Response))...)
	case *wire.Packet_Appoint:
		c.appoint(from, what.Appoint)
	case *wire.Packet_TransferAsk:
		c.takeTransfer(From{Member: from, Seq: what.TransferAsk.GetSeq()}, what.TransferAsk.GetName())
	case *wire.Packet_TransferAnswer:
		c.transferAnswered(from, what.TransferAnswer)
	case *wire.Packet_ReadAsk:
		c.awaitRound(requests.Ask{From: room.Member(from), Number: what.ReadAsk.GetAsk()})
	case *wire.Packet_ReadAnswer:
		c.carryOut(c.reads.Answered(what.ReadAnswer.GetAsk(), what.ReadAnswer.GetIndex(), c.state.applied)...)
	case *wire.Packet_Bye:
		c.goodbye(from)
	}
}

// goodbye: a process leaves in order, and says so before its links end.
func (c *core) goodbye(from Member) {
	if c.peers.knownEnd(from) == nil {
		c.reportDown(from, ErrLeft)
	}
	c.peers.left[from], c.shown.stale = true, true
	if id := c.idOf(from); id != 0 && c.leader == id {
		c.suspectLeader(SaidGoodbye)
	}
}

// unsent: the transport has refused a frame, because there is no link or because the peer takes its frames too slowly. A
// call in it was not sent, and is sent again a little later. Raft goes on probing, with one message for each answer. What
// a stream has lost shows when its receiver is asked. Everything else is lost as on any network.
func (c *core) unsent(ev unsent) {
	c.calls.Unsent(c.moment(), ev.packets)
	raft := slices.ContainsFunc(ev.packets, func(p *wire.Packet) bool { return p.GetRaft() != nil })
	if id := c.idOf(Member{ev.to, c.peers.links[ev.to]}); raft && id != 0 && c.node != nil {
		c.node.ReportUnreachable(id)
		c.turn.touch()
	}
}
