package genleader

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader/internal/leases"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/behaviours/process"
)

// frameSize is how many bytes a frame has when no further packet is put into it.
const frameSize = 4 << 20

func (s *shell) machine() process.Machine[*core, input, effect] {
	now := s.group.nominated.Load()
	settings := settings{
		self: s.group.Member(), renumbers: s.group.hub != nil, timing: s.group.cfg.Timing, leases: s.group.cfg.Leases, mayHibernate: s.group.mayHibernate(),
		logBytes: uint64(s.group.cfg.LogBytes), logEntries: uint64(s.group.cfg.LogEntries),
		id: s.group.raftID, durable: s.group.cfg.Storage != nil, kept: s.group.kept,
		keepEvery: uint64(s.group.cfg.SnapshotBytes),
		cluster:   s.group.cfg.Cluster, founders: s.group.cfg.Candidates, expect: s.group.cfg.Expect, listenFor: s.group.cfg.BootstrapAfter,
		candidates: now.candidates, maxVoters: now.maxVoters, belong: now.belong, domains: now.domains, founds: now.founds,
		lasting: now.lasting, open: s.group.cfg.Open, thinMembers: now.thin, isThin: s.group.cfg.Thin,
		forgetAfter: s.group.cfg.ForgetAfter, preferAfter: s.group.cfg.PreferAfter, isWitness: s.group.cfg.Witness,
		repeatable: s.group.cfg.Repeatable, awaitsTiming: s.group.cfg.AwaitTiming, skew: s.group.cfg.ClockSkew,
	}
	s.group.kept = nil // the core lets go of it when it has resumed
	settings.queuesCallbacks = s.callbacks.enabled
	settings.keepsLedger, settings.optional, settings.raftLog = s.steward.enabled(), s.group.cfg.Optional, raftLogger{to: s.group.cfg.Logger}
	if s.group.hub != nil {
		settings.grid = s.group.hub.core.began
	}
	s.core = newCore(settings, time.Now(), s.group.cfg.Seed)
	s.core.state.ledger = ledgerAfter(s.group.restored.broadcasts)
	pulse := &s.group.pulse
	return process.Machine[*core, input, effect]{
		State: s.core, Step: step,
		Lift: func(ctx actor.Context) (input, bool) {
			pulse.step()
			defer pulse.step()
			return s.lift(ctx)
		},
		Perform: func(ctx actor.Context, e effect) {
			pulse.step()
			defer pulse.step()
			s.perform(ctx, e)
		},
		Terminate: func(reason error) {
			pulse.step()
			defer pulse.step()
			s.terminate(reason)
		},
	}
}

func (s *shell) lift(ctx actor.Context) (input, bool) {
	slept := s.suspend.look(s.self) // before the time, so that a stamp of this turn is not from after what is known here
	in := input{at: time.Now(), slept: slept}
	switch msg := ctx.Message().(type) {
	case sayings:
		said := s.takeSayings()
		in.event = behaved{events: said}
		return in, len(said) > 0
	case flushed:
		in.event = flushed{said: s.takeSayings()}
	case arrivalsWait:
		in.event = s.arrived()
	case nominated:
		in.event = *s.group.nominated.Load()
	case timingWanted:
		in.event = timingWanted{*s.group.wanted.Load()}
	case event:
		in.event = msg
	case imageDone:
		read, wanted := s.imageRead(msg)
		in.event = read
		return in, wanted
	case question:
		s.group.questions.Add(-1)
		s.waiting[msg.seq] = msg.answer
		in.event = msg.asks
	case inspectMessage:
		s.group.questions.Add(-1)
		s.asking[msg.ask] = msg.answer
		in.event = inspecting{ask: msg.ask}
	case frameMessage:
		s.group.inbox.give(len(msg.frame))
		renewed := msg.taken != nil && msg.taken.Swap(true)
		frame := &wire.Frame{}
		if err := proto.Unmarshal(msg.frame, frame); err != nil {
			s.group.cfg.Logger.Warn("dropped a frame that is not readable", slog.String("peer", msg.from.Name), slog.Any("err", err))
			return in, false
		}
		s.steward.heard(msg.from, frame)
		if renewed {
			frame.Packets = slices.DeleteFunc(frame.GetPackets(), isRenewal)
		}
		in.event = received{from: msg.from, packets: frame.GetPackets()}
	case refusedFrame:
		frame := &wire.Frame{}
		if proto.Unmarshal(msg.frame, frame) != nil {
			return in, false // it is this group's own
		}
		in.event = unsent{to: msg.to, packets: frame.GetPackets()}
	case snapshotAsked:
		s.answerSnapshot(msg)
		return in, false
	case digestDue:
		s.steward.steerTime() // a leader without peers hears no frames
		s.steward.writeDigest()
		return in, false
	case stewardTask:
		msg(&s.steward)
		return in, false
	case foldLog:
		s.foldLog()
		return in, false
	case processGone:
		if s.steward.leads() {
			s.queueCallBack(memberDown{term: s.steward.term, who: msg.who, reason: msg.reason, judged: true})
			s.runCallbacks()
		}
		return in, false
	case actor.SystemMessage, actor.AutoReceiveMessage:
		return in, false
	default:
		s.queueLocal(msg)
		return in, false
	}
	return in, true
}

// serve brings the local instance what is for it alone, and not for the core.
func (s *shell) serve(msg any) {
	b := s.group.cfg.Behaviour
	switch msg := msg.(type) {
	case localCall:
		reply, err := s.handleLocalCall(msg.request)
		msg.answer <- localAnswer{reply, err}
	case localCast:
		b.HandleCast(s.election(0), msg.msg)
	default:
		b.HandleInfo(s.election(0), msg)
	}
}

// perform carries out one effect. First come those of every write.
func (s *shell) perform(ctx actor.Context, e effect) {
	if s.failed {
		return // nothing is built on a state that is not right
	}
	switch e := e.(type) {
	case send:
		s.send(e)
	case flush:
		if e.gather {
			s.gather()
		} else {
			s.again(flushed{})
		}
	case setTimer:
		s.setTimer(e.at)
		s.suspend.postpone(e.at)
	case *ask:
		s.queueAsk(e)
	case runCallbacks:
		s.runCallbacks()
	case *applyMany:
		s.applyMany(e.broadcasts)
		s.steward.stateChanged()
	case noted:
		if err := s.steward.apply(e); err != nil {
			s.perform(ctx, fail{reason: err})
		}
	case advanced:
		s.group.progress.advance(e.index)
	case leases.Fresh:
		s.group.progress.freshen(e.AsOf)
	case leases.Extend:
		s.extendLease(e)
	case leases.End:
		s.group.lease.Lapse()
		term, _ := s.group.lease.Current()
		s.leaseEnded(term)
	case retimed:
		timing := e.timing
		s.group.timing.Store(&timing)
	case renumbered:
		s.renumber(e.self)
	case happened:
		s.tell(e.what)
	case announce:
		s.announce(e.view)
		s.steward.viewChanged()
	case elected, memberDown, askLocal:
		s.queueCallBack(e)
	case surrender:
		s.callBack(e)
	case resolve, readable, gathered, transferred, released, inspected:
		s.answer(e)
	case thinEffect:
		s.performThin(ctx, e)
	case departed:
		process.Exit(ctx, process.ErrNormal)
	case fail:
		s.failed = true
		process.Exit(ctx, e.reason)
	default:
		s.copyState(e)
	}
}

// callBack tells the behaviour what is not a call.
func (s *shell) callBack(e effect) {
	b := s.group.cfg.Behaviour
	switch e := e.(type) {
	case elected:
		s.said(synced{term: e.term, to: e.joiner, sync: b.Elected(&Election{shell: s, term: e.term}, e.joiner)})
		if e.joiner == nil {
			s.steward.elected(e.term)
		}
	case surrender:
		b.Surrendered(s.election(0), e.sync)
	case memberDown:
		s.steward.handleDown(e)
	case askLocal:
		s.askLocal(e)
	}
}

// answer brings a local caller the outcome of what it has asked for.
func (s *shell) answer(e effect) {
	switch e := e.(type) {
	case resolve:
		s.resolve(e.seq, outcome{reply: e.reply, err: e.err})
	case readable:
		s.resolve(e.seq, outcome{index: e.index, err: e.err})
	case gathered:
		s.resolve(e.seq, outcome{answers: e.answers, err: e.err})
	case transferred:
		s.resolve(e.seq, outcome{err: e.err})
	case released:
		s.resolve(e.seq, outcome{err: e.err})
	case inspected:
		e.is.Dropped = s.group.inbox.dropped.Load()
		s.asking[e.ask] <- e.is
		delete(s.asking, e.ask)
	}
}

// send makes frames of a bearable size: a peer that catches up may be owed hundreds of packets at once.
func (s *shell) send(e send) {
	rest := e.packets
	if hub := s.group.hub; hub != nil && hub.cfg.SendControl != nil {
		var control []*wire.Packet
		control, rest = splitControl(rest)
		if len(control) > 0 {
			if frame, err := proto.Marshal(s.steward.frame(e.to, control)); err == nil {
				_ = hub.send(s.group.name, lane{e.to, true}, frame) // without a link it is lost, and all of it is repeated
			}
		}
	}
	for len(rest) > 0 {
		n, size := 1, weight(rest[0])
		for n < len(rest) && size < frameSize && size+weight(rest[n]) <= maxMessage {
			size += weight(rest[n])
			n++
		}
		if frame, err := proto.Marshal(s.steward.frame(e.to, rest[:n])); err == nil {
			if s.group.cfg.Send(e.to, frame) != nil {
				s.again(unsent{to: e.to, packets: rest[:n]})
			}
		}
		rest = rest[n:]
	}
}

// weight is about how many bytes a packet takes in a frame. Those that come by the thousand are not measured exactly.
func weight(p *wire.Packet) int {
	const small = 64
	switch what := p.GetWhat().(type) {
	case *wire.Packet_Raft:
		return small + len(what.Raft)
	case *wire.Packet_Call:
		return small + len(what.Call.GetRequest())
	case *wire.Packet_Answered:
		return small + len(what.Answered.GetReply())
	case *wire.Packet_Heartbeat, *wire.Packet_Ack:
		return small
	default:
		return proto.Size(p)
	}
}

func (s *shell) ask(e *ask) {
	s.group.pulse.steps.Add(2) // many may run for one effect
	if s.steward.processes.hasEnded(e.caller, e.session) {
		s.said(handled{term: e.term, from: e.from, answer: Answer{refusal: errSessionEnded}})
		return
	}
	if !e.cast {
		s.steward.meet(e.caller)
	}
	saidBefore := len(s.sayings)
	if s.containsPanics() {
		defer s.containPanic(e, saidBefore)
	}
	answer := s.leaderCall(e)
	if answer.stop != nil || answer.refusal != nil {
		s.unsay(saidBefore)
	}
	if answer.stop != nil {
		s.lastWord(e, answer.stop)
	}
	s.said(handled{term: e.term, from: e.from, answer: answer})
}

// containsPanics reports whether a panic over a leader call or cast fails only that. A restarted replica in memory has lost its vote, so the
// same request at the next leader would end a declared group for good.
func (s *shell) containsPanics() bool { return s.group.cfg.declared && s.writer == nil }

func (s *shell) containPanic(e *ask, saidBefore int) {
	if v := recover(); v != nil {
		s.unsay(saidBefore)
		s.group.cfg.Logger.Error("a leader callback panicked", slog.Any("reason", v), slog.String("stack", string(debug.Stack())))
		s.said(handled{term: e.term, from: e.from, answer: Answer{refusal: containedPanic(fmt.Sprintf("panic: %.500q", fmt.Sprint(v)))}})
	}
}

func (s *shell) leaderCall(e *ask) Answer {
	defer func() {
		if s.containsPanics() {
			return
		}
		if v := recover(); v != nil {
			failure := &process.PanicError{Value: v, Stack: process.TakeStack()}
			s.lastWord(e, failure)
			panic(failure)
		}
	}()
	s.lend()
	defer s.reclaim()
	return (&Election{shell: s, term: e.term}).handleCall(e)
}

// lastWord reaches another caller's member before this actor ends. Callers here hear of the end itself, but for those of a Kind.
func (s *shell) lastWord(e *ask, reason error) {
	if e.from.Member != s.group.Member() {
		s.send(send{to: e.from.Member.Name, packets: []*wire.Packet{lastWord(e, reason)}})
	} else if s.group.cfg.declared {
		s.resolve(e.from.Seq, outcome{err: fmt.Errorf("%w: %s", ErrLeaderStopped, reason.Error())})
	}
}

// fromLeader has the behaviour apply broadcasts, and returns its replies.
func (s *shell) fromLeader(broadcasts []apply) [][]byte {
	s.lend()
	defer s.reclaim()
	replies := make([][]byte, len(broadcasts))
	all := func() {
		election := s.election(0)
		for i, b := range broadcasts {
			election.index = b.index
			s.group.pulse.applying.Store(b.index)
			replies[i] = s.group.cfg.Behaviour.FromLeader(election, b.message)
		}
		s.group.pulse.applying.Store(0)
		if election.ignored < len(broadcasts) {
			s.gap.Latest = election.index
		}
	}
	if batcher, ok := s.group.cfg.Behaviour.(Batcher); ok {
		batcher.Batch(all)
	} else {
		all()
	}
	return replies
}

func (s *shell) applyMany(broadcasts []apply) {
	replies := s.fromLeaderWatched(broadcasts)
	s.group.progress.advance(broadcasts[len(broadcasts)-1].index) // before the callers hear of it
	for i, b := range broadcasts {
		if b.seq == 0 {
			continue
		}
		if b.hasReply {
			replies[i] = bytes.Clone(b.reply) // it is part of the log, and the caller may do with it what it likes
		}
		if b.thinCaller != "" {
			s.feeds.reply(b.thinCaller, b.seq, replies[i])
			continue
		}
		if !b.hasReply && s.mayBeGuess(replies[i], b.message) {
			s.resolve(b.seq, outcome{err: errors.Join(ErrUncertain, errMaybeNoSnapshot)})
			continue
		}
		s.resolve(b.seq, outcome{reply: replies[i]})
	}
}

// extendLease also notices a term that ended after the core had decided to extend it.
func (s *shell) extendLease(e leases.Extend) {
	was, _ := s.group.lease.Current()
	left, ended := s.grantLease(e)
	s.leaseEnded(ended)
	if was != 0 {
		s.renewed(left)
	}
}

// grantLease returns how much was left of the lease, and its term if that had ended.
func (s *shell) grantLease(e leases.Extend) (left time.Duration, ended lease.Term) {
	was, until := s.group.lease.Current()
	now := time.Now()
	if s.group.lease.GrantAllowing(now, e.Until, e.Slept, e.Allowed) != was {
		ended = was
	}
	return until.Sub(now), ended
}

func (s *shell) renewed(left time.Duration) {
	if hook := s.group.cfg.Renewed; hook != nil {
		hook(left)
	}
}

func (s *shell) terminate(reason error) {
	s.setTimer(time.Time{})
	s.suspend.end()
	for _, w := range s.writing { // a goroutine ends with its next read or write
		w.Abandon()
	}
	for _, r := range s.reading {
		r.Abandon()
	}
	if !errors.Is(reason, process.ErrNormal) && !errors.Is(reason, process.ErrShutdown) {
		s.group.reason.Store(&reason)
	} else if s.steward.enabled() {
		s.foldLog()
	}
	if planned := s.steward.digests.planned; planned != nil {
		planned.Stop()
	}
	s.steward.schedule.stop()
	defer s.end()
	s.announceEnd()
	for seq := range s.waiting { // some of them may be in the log
		s.resolve(seq, outcome{err: errLost})
	}
	close(s.group.gone) // nobody waits for the storage
	s.group.renewals.removeAll()
	if s.group.hub != nil {
		defer s.group.hub.ended(s.group)
	}
	s.group.cfg.Behaviour.Terminate(reason)
}

// end says that the group has ended, once its storage is closed and may be opened again.
func (s *shell) end() {
	if s.writer == nil {
		close(s.group.ended)
		return
	}
	go func() {
		s.writer.end()
		close(s.group.ended)
	}()
}

// renumber lets the peers see another process from now on.
func (s *shell) renumber(self Member) {
	former := s.group.Member()
	s.group.member.Store(&self)
	s.group.cfg.Logger.Warn("incarnation taken", slog.String("member", self.Name), slog.Uint64("former", former.Incarnation), slog.Uint64("incarnation", self.Incarnation),
		slog.String("reason", "the clock is behind that of a former process of this name"))
	s.group.hub.renumbered(s.group, former)
}

// Props returns the props of the group's actor. Start it with process.StartWait, since calls fail with ErrStopped until it runs.
// Spawn it only once: a second actor, also one restarted by a supervisor, ends at once, because it would not know what the first has
// promised. For a group that restarts, use a [Kind].
func (g *Group) Props() *actor.Props {
	return process.Props(func(ctx actor.Context) process.Machine[*core, input, effect] {
		if !g.spawned.CompareAndSwap(false, true) {
			process.Exit(ctx, ErrStopped)
			return process.Machine[*core, input, effect]{
				Step:    func(c *core, _ input) (*core, []effect) { return c, nil },
				Lift:    func(actor.Context) (in input, ok bool) { return in, false },
				Perform: func(actor.Context, effect) {},
			}
		}
		return newShell(g, ctx).machine()
	}, process.WithLargeStack())
}
