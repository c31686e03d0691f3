package genleader

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/gendac/gendac/behaviours/genleader/internal/requests"
	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
)

func (c *core) call(ev called) {
	isLeaving := !c.at[leaveBy].IsZero()
	if c.phase == Departed || isLeaving && !ev.cast { // a cast has no caller who could ask another member
		c.emit(resolve{seq: ev.seq, err: ErrStopped})
		return
	}
	if ev.only != 0 && (c.phase != Leading || c.term != ev.only) {
		c.emit(resolve{seq: ev.seq, err: ErrNoLeader})
		return
	}
	if !c.calls.Admit(requests.Call{Seq: ev.seq, Request: ev.request, Deadline: ev.deadline, OnlyTerm: ev.only, Session: ev.session, IsCast: ev.cast}) {
		c.emit(resolve{seq: ev.seq, err: ErrOverloaded})
	}
}

// pump sends the calls and the reads that wait for a leader.
func (c *core) pump() {
	leader := c.members.names[c.leader]
	hasWork := c.calls.HasQueued() || c.reads.Waiting() > 0
	follows := hasWork && c.phase == Following && c.peers.reaches(leader, c.leader)
	if c.calls.HasQueued() && (follows || c.phase == Leading) {
		c.carryOut(c.calls.Send(c.moment(), func(call requests.Call) {
			switch {
			case !follows:
				c.emit(&ask{term: c.term, from: From{Member: c.self, Seq: call.Seq}, request: call.Request, session: call.Session, cast: call.IsCast})
			case call.IsCast && !c.peers.confirmsCasts(leader):
				c.post(leader, &wire.Packet{What: &wire.Packet_Cast{Cast: &wire.Cast{Term: c.term, Request: call.Request}}})
				c.calls.Done(call.Seq)
				c.emit(resolve{seq: call.Seq})
			default:
				sent := &wire.Call{Term: c.term, Seq: call.Seq, Request: call.Request, Session: call.Session, Cast: call.IsCast}
				c.post(leader, &wire.Packet{What: &wire.Packet_Call{Call: sent}})
			}
		})...)
	}
	switch number := c.reads.Ask(c.moment(), follows || c.rounds != nil); {
	case number == 0:
	case c.rounds != nil:
		c.awaitRound(requests.Ask{From: room.Member(c.self), Number: number})
	default:
		c.post(leader, &wire.Packet{What: &wire.Packet_ReadAsk{ReadAsk: &wire.ReadAsk{Ask: number}}})
	}
}

// answer brings an answer to the member of the caller, which may be this one.
func (c *core) answer(to From, a *wire.Answered) {
	a.Term = c.term
	if to.Member == c.self {
		c.answered(a)
	} else {
		c.postTo(to.Member, &wire.Packet{What: &wire.Packet_Answered{Answered: a}})
	}
}

// answered takes a leader's answer to a call of this member.
func (c *core) answered(a *wire.Answered) {
	if !c.calls.Answered(a.GetSeq(), a.GetTerm()) {
		return
	}
	switch {
	case a.GetOverloaded():
		c.emit(resolve{seq: a.GetSeq(), err: ErrOverloaded})
	case a.GetStopped() == noLeaderCall:
		c.emit(resolve{seq: a.GetSeq(), err: fmt.Errorf("%w: %s", ErrUnsupported, noLeaderCall)})
	case a.GetStopped() == largeAnswer:
		c.emit(resolve{seq: a.GetSeq(), err: fmt.Errorf("%w: %s", ErrTooLarge, largeAnswer)})
	case a.GetStopped() == endedSession:
		c.emit(resolve{seq: a.GetSeq(), err: errSessionEnded})
	case a.GetStopped() != "":
		c.emit(resolve{seq: a.GetSeq(), err: fmt.Errorf("%w: %s", ErrLeaderStopped, a.GetStopped())})
	default:
		c.emit(resolve{seq: a.GetSeq(), reply: a.GetReply()})
	}
}

// awaitRound takes an ask if this member leads; else it is lost, and its member asks another.
func (c *core) awaitRound(a requests.Ask) {
	if c.rounds != nil {
		c.rounds.reads.Add(a)
		c.turn.touch()
	}
}

// beginReads begins a round for the asks that wait. Not before this term is open: until then the leader does not know what is committed.
func (c *core) beginReads() {
	isDue := c.rounds != nil && c.rounds.opened && c.rounds.reads.IsDue()
	if !isDue || c.store.isSavingElectorate() {
		return
	}
	// That this member leads no more shows only at the end of the batch.
	if status := c.node.BasicStatus(); status.RaftState == raft.StateLeader && status.GetTerm() == c.term {
		c.node.ReadIndex(c.rounds.reads.Begin(c.term))
	}
}

// confirmReads answers the asks whose round a majority has confirmed.
func (c *core) confirmReads(state raft.ReadState) {
	if c.rounds == nil {
		return
	}
	for _, a := range c.rounds.reads.Confirmed(c.term, state.RequestCtx) {
		switch from := Member(a.From); {
		case a.Reply != nil:
			c.answer(From{Member: from}, a.Reply)
		case from == c.self:
			c.carryOut(c.reads.Answered(a.Number, state.Index, c.state.applied)...)
		default:
			c.owe(from, state.Index)
			c.postTo(from, &wire.Packet{What: &wire.Packet_ReadAnswer{ReadAnswer: &wire.ReadAnswer{Ask: a.Number, Index: state.Index}}})
		}
	}
	if c.rounds.reads.IsDue() {
		c.turn.touch()
	}
}

// plausibleContext says whether the context of a heartbeat, or of an answer to one, is one that raft makes: the number of
// a read round. Raft takes an answer that names a later round than it began for proof of rounds that it does not have.
func (c *core) plausibleContext(m *raftpb.Message) bool {
	context := m.GetContext()
	if len(context) == 0 {
		return true
	}
	if len(context) != 8 {
		return false
	}
	if m.GetType() == raftpb.MsgHeartbeat {
		return true // a heartbeat's context is sent back as it came
	}
	return c.rounds != nil && m.GetTerm() == c.term && binary.LittleEndian.Uint64(context) <= c.rounds.reads.Begun()
}

func (c *core) tellApplied() {
	if c.state.index() != c.state.told {
		c.state.told = c.state.index()
		c.emit(advanced{index: c.state.told})
		c.carryOut(c.reads.Applied(c.state.applied)...)
	}
}

// askAll asks the candidates that are members now.
func (c *core) askAll(ev askedAll) {
	if c.phase == Departed {
		c.emit(gathered{seq: ev.seq, err: ErrStopped})
		return
	}
	var candidates []room.Member
	for _, id := range c.members.memberIDs() {
		if who := c.members.memberOf(id); !c.members.isLearner(id) || slices.Contains(c.candidates, who.Name) {
			candidates = append(candidates, room.Member(who))
		}
	}
	c.carryOut(c.polls.Begin(ev.seq, candidates)...)
	for _, who := range candidates {
		switch {
		case Member(who) == c.self:
			c.emit(askLocal{from: c.self, seq: ev.seq, request: ev.request})
		case c.peers.links[who.Name] == who.Incarnation:
			c.post(who.Name, &wire.Packet{What: &wire.Packet_Question{Question: &wire.Question{Seq: ev.seq, Request: ev.request}}})
		default:
			c.carryOut(c.polls.Answered(ev.seq, who, requests.Answer{Err: ErrUnreachable})...)
		}
	}
}

// askedHere is what this member's own instance answered, for whoever asked.
func (c *core) askedHere(ev localAnswered) {
	if ev.from == c.self {
		c.carryOut(c.polls.Answered(ev.seq, room.Member(c.self), requests.Answer{Reply: ev.reply, Err: ev.err})...)
		return
	}
	answer := &wire.Response{Seq: ev.seq, Reply: ev.reply}
	if ev.err != nil {
		answer.Failed, answer.Failure = true, ev.err.Error()
	}
	c.postTo(ev.from, &wire.Packet{What: &wire.Packet_Response{Response: answer}})
}

func answerIn(r *wire.Response) requests.Answer {
	if r.GetFailed() {
		return requests.Answer{Err: errors.New(r.GetFailure())}
	}
	return requests.Answer{Reply: r.GetReply()}
}
