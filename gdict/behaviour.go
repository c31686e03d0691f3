package gdict

import (
	"io"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
)

// Behaviour returns the callbacks that a group runs on this member. One group at a time may run it.
func (d *Dict) Behaviour() genleader.Behaviour {
	d.mustBeUnprotected("Behaviour")
	d.mu.Lock()
	defer d.mu.Unlock()
	d.ended = nil
	return &behaviour{dict: d}
}

type behaviour struct {
	genleader.Defaults
	dict *Dict
}

var (
	_ genleader.Batcher   = (*behaviour)(nil)
	_ genleader.Pipelined = (*behaviour)(nil)
)

// dictOf returns the dictionary whose callbacks these are, if they are one's.
func dictOf(callbacks genleader.Behaviour) (d *Dict, is bool) {
	b, is := callbacks.(*behaviour)
	if !is {
		return nil, false
	}
	return b.dict, true
}

func (b *behaviour) HandleLeaderCall(_ *genleader.Election, _ genleader.From, req []byte) genleader.Answer {
	if isQuery(req) {
		return genleader.Reply(b.dict.answerQuery(req))
	}
	cmd, refusal := b.dict.admit(req)
	if refusal != nil {
		return genleader.Reply(refusal)
	}
	return genleader.Broadcast(cmd)
}

// HandleCall answers the query of a thin member that has no leader.
func (b *behaviour) HandleCall(e *genleader.Election, request any) (any, error) {
	if req, is := request.([]byte); is && isQuery(req) && b.dict.thin == nil {
		return b.dict.answerQuery(req), nil
	}
	return b.Defaults.HandleCall(e, request)
}

func (*behaviour) DecidesInFromLeader() {}

func (b *behaviour) Batch(apply func()) { b.dict.batch(apply) }

func (b *behaviour) FromLeader(e *genleader.Election, msg []byte) []byte {
	return b.dict.step(e.Index(), e.LeaseTerm(), msg)
}

// Elected begins to look for ended owners: an earlier leader may have found some and not put them into the log.
func (b *behaviour) Elected(e *genleader.Election, _ *genleader.Member) []byte {
	b.dict.excess.measure(b.dict.limits, b.dict.now.Load())
	b.dict.ahead.forget()
	b.dict.reaper.meet(e.Self())
	b.dict.reaper.watch(0)
	b.dict.reaper.overdueLeases(b.dict.now.Load()) // the next round ends them
	return encodeAges(b.dict.reaper.leases, time.Now())
}

func (b *behaviour) Surrendered(e *genleader.Election, ages []byte) {
	b.dict.reaper.leases = mergeAges(b.dict.reaper.leases, ages, time.Now())
	b.dict.ahead.forget()
	b.dict.reaper.meet(e.Self())
}

func (b *behaviour) HandleDown(_ *genleader.Election, who genleader.Member, _ error) genleader.Answer {
	if s := b.dict.now.Load(); s.owned.idle() {
		return genleader.NoReply()
	}
	return genleader.Broadcast(b.dict.ordered(encodeRequest(memberEnds{member: who, how: ended}, requestID{})))
}

func (b *behaviour) HandleCast(e *genleader.Election, msg any) {
	if _, ours := msg.(lookRound); ours {
		b.dict.lookRound(e)
	}
}

func (b *behaviour) Snapshot() (genleader.Image, error) { return b.dict.image(), nil }

func (b *behaviour) Restore(r io.Reader) (install func(), err error) { return b.dict.load(r) }

func (b *behaviour) Terminate(reason error) {
	b.dict.reaper.stop()
	b.dict.end(reason)
}
