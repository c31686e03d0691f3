package genleader

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader/internal/pieces"
	"github.com/gendac/gendac/behaviours/lease"
)

// shell acts for one core: it calls the behaviour, holds the timer and the callers that wait.
type shell struct {
	group   *Group
	core    *core
	self    *actor.PID
	waiting map[uint64]chan outcome
	asking  map[uint64]chan Inspection
	writing map[uint64]*pieces.Writer // images that goroutines write, by stream
	reading map[uint64]*reading       // and read
	timer   *time.Timer
	current View
	lapsed  lease.Term // the latest term whose end has been told
	failed  bool
	sayings []event // what the behaviour said and the core has not heard
	heard   []event // what it has
	calls   []called
	writer  *writer // nil in memory
	suspend suspendWatch
	renewer renewer
	feeds   thinFeeds

	callbacks callbackQueue
	steward   steward
	unfolded  bool // a start would apply broadcasts again: see foldLog

	// See snapshot_missing.go.
	gap        gapNote
	batches    uint64 // that FromLeader has applied
	noSnapshot bool   // the behaviour leaves Snapshot to Defaults

	snapshotProblem string // why the latest backup got no image, until Snapshot succeeds
	skipped         bool   // this member may have skipped broadcasts
	lacksState      bool   // this member is known to have skipped broadcasts
}

// reading is an image that a goroutine's Restore reads. What that has returned waits until the core wants it installed.
type reading struct {
	*pieces.Reader
	restored restored
}

func newShell(g *Group, ctx actor.Context) *shell {
	s := &shell{suspend: suspendWatch{group: g}, group: g, self: ctx.Self(), waiting: map[uint64]chan outcome{}, asking: map[uint64]chan Inspection{}, writing: map[uint64]*pieces.Writer{}, reading: map[uint64]*reading{}}
	_, pipelined := g.cfg.Behaviour.(Pipelined)
	s.callbacks.enabled = !pipelined
	s.steward = newSteward(s)
	g.pid.Store(ctx.Self())
	if g.cfg.Storage != nil {
		s.writer = newWriter(g.cfg.Storage, s.again)
	}
	s.again(started{})
	if g.wanted.Load() != nil {
		s.again(timingWanted{})
	}
	if g.hub != nil {
		g.hub.begun(g)
	}
	return s
}

// again brings an event back to this very actor, behind what is in its mailbox now.
func (s *shell) again(e event) { s.group.system.Root.Send(s.self, e) }

func (s *shell) election(index uint64) *Election {
	return &Election{shell: s, index: index, term: s.current.Term}
}

func (s *shell) resolve(seq uint64, out outcome) {
	answer, waits := s.waiting[seq]
	if !waits {
		return
	}
	_, isRelayed := s.steward.processes.relayed[seq]
	delete(s.waiting, seq)
	delete(s.steward.processes.relayed, seq)
	if answer == nil {
		s.group.castEnded(isRelayed, out.err)
		return
	}
	answer <- out
}

func (s *shell) setTimer(at time.Time) {
	switch {
	case at.IsZero():
		if s.timer != nil {
			s.timer.Stop()
		}
	case s.timer == nil:
		s.timer = time.AfterFunc(time.Until(at), func() { s.again(woke{}) })
	default:
		s.timer.Reset(time.Until(at))
	}
}

type sayings struct{} // there are some

// said brings what the behaviour answered back to this very actor, in its order, and all that comes in one turn at once.
func (s *shell) said(e event) {
	if s.group.remote != nil { // it never leads
		return
	}
	if h, ok := e.(handled); ok && len(h.answer.message)+len(h.answer.reply) > maxMessage {
		s.group.cfg.Logger.Error("dropped an answer", slog.String("reason", largeAnswer))
		e = handled{term: h.term, from: h.from, answer: Answer{refusal: ErrTooLarge, isTaken: h.answer.isTaken}}
	}
	if len(s.sayings) == 0 {
		s.group.system.Root.Send(s.self, sayings{})
	}
	s.sayings = append(s.sayings, e)
	if h, ok := e.(handled); ok && (h.answer.broadcast || h.answer.stop != nil) {
		s.callbacks.unheard = true
	}
}

// unsay drops all that a callback has said if it has broadcast, because its caller is about to hear that nothing was broadcast.
func (s *shell) unsay(saidBefore int) {
	for _, e := range s.sayings[saidBefore:] {
		if h, is := e.(handled); is && h.answer.broadcast {
			s.sayings = s.sayings[:saidBefore]
			return
		}
	}
}

// takeSayings returns what the behaviour has said. It is good until the next time.
func (s *shell) takeSayings() []event {
	clear(s.heard)
	s.callbacks.unheard = false
	s.heard, s.sayings = s.sayings, s.heard[:0]
	return s.heard
}

// arrived takes what callers have said.
func (s *shell) arrived() arrived {
	clear(s.calls)
	s.calls = s.calls[:0]
	taken := s.group.arrivals.take()
	for _, a := range taken {
		s.waiting[a.seq] = a.answer
		if a.cast {
			s.group.inbox.give(len(a.request))
		}
		if a.thinCaller != (Member{}) {
			s.steward.processes.relayed[a.seq] = a.thinCaller
			if a.cast {
				s.steward.meet(a.thinCaller)
			}
		}
		s.calls = append(s.calls, a.called)
	}
	clear(taken)
	return arrived{calls: s.calls}
}

// gather delays the end of the turn until runnable goroutines were scheduled, because a caller that was answered just
// now often calls again. The group's own goroutine does not yield: where many others want the processors, it would be
// scheduled much later.
func (s *shell) gather() {
	a := &s.group.arrivals
	if !a.yielding.CompareAndSwap(false, true) { // the last time has taken so long that it is not over yet
		s.again(flushed{})
		return
	}
	a.gathering(true)
	end := sync.OnceFunc(func() {
		if a.gathering(false) {
			s.group.tell(arrivalsWait{})
		}
		s.again(flushed{})
	})
	late := time.AfterFunc(patientFor, end)
	go func() {
		a.yield()
		late.Stop()
		a.yielding.Store(false) // before the turn ends, since the next one may gather at once
		end()
	}()
}

// askLocal asks this member's own instance.
func (s *shell) askLocal(e askLocal) {
	answer := localAnswered{from: e.from, seq: e.seq}
	reply, err := s.handleLocalCall(e.request)
	bytes, ok := reply.([]byte)
	switch {
	case err != nil:
		answer.err = err
	case !ok && reply != nil:
		answer.err = fmt.Errorf("genleader: HandleCall replied with %T to a question to all candidates, which must be []byte", reply)
	default:
		answer.reply = bytes
	}
	s.again(answer)
}

func (s *shell) tell(e Event) {
	if s.group.cfg.Event != nil {
		s.group.cfg.Event(e)
	}
}

// leaseEnded tells of each term once.
func (s *shell) leaseEnded(term lease.Term) {
	if term <= s.lapsed {
		return
	}
	s.lapsed = term
	s.group.cfg.Logger.Warn("lease ended", slog.String("member", s.group.cfg.Self.Name), slog.Uint64("lease", uint64(term)))
	s.tell(LeaseEnded{term})
}

// announce lets others see a changed view.
func (s *shell) announce(v View) {
	if err := s.group.Diverged(); err != nil && v.Phase != Departed {
		v.Problem = err.Error()
	}
	if v.Problem == "" && v.Phase != Departed {
		v.Problem = s.snapshotProblem
	}
	if v.Problem == "" && v.Phase == Leading {
		v.Problem = s.steward.processes.putOff
	}
	if s.skipped && v.Problem == "" && v.Phase != Departed {
		v.Problem = errMaybeNoSnapshot.Error()
	}
	if v.Phase != s.current.Phase || v.Leader != s.current.Leader {
		s.group.cfg.Logger.Info("phase changed", slog.String("member", s.group.cfg.Self.Name), slog.String("from", s.current.Phase.String()),
			slog.String("to", v.Phase.String()), slog.Uint64("term", v.Term), slog.String("leader", v.Leader.Name))
	}
	if v.Problem != s.current.Problem && v.Problem != "" {
		level := slog.LevelError
		if v.Phase == Gathering {
			level = slog.LevelWarn // the others may be about to start
		}
		s.group.cfg.Logger.Log(context.Background(), level, "group has a problem", slog.String("reason", v.Problem))
	}
	s.feeds.follow(v)
	s.current = v
	s.group.view.Store(&v)
	s.tell(ViewChanged{v})
}

// announceEnd leaves a view that names no leader: what this member knew is not kept up any more.
func (s *shell) announceEnd() {
	v := View{Phase: Departed, Term: s.current.Term}
	if err := s.group.Err(); err != nil {
		v.Problem = err.Error()
	}
	s.announce(v)
}
