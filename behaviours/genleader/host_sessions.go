package genleader

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
)

// sessionEvery is how often a process asks the leader whether its session lasts.
const sessionEvery = time.Second

// errSessionEnded is a leader's refusal of a call. Nothing was done.
var errSessionEnded = errors.New(endedSession)

// A session is the time between two reports of a process to a group's behaviour.
type session struct {
	number uint64
	life   context.Context // has the session as the value of its sessionKey
	end    context.CancelCauseFunc
}

type sessionKey struct {
	host  *Host
	group string
}

// Session returns a context that ends, with ErrGone as its cause, when this process learns that the group has reported it to HandleDown or
// OnDown. That happens to a process that was silent for long, and it then holds nothing that it has got before. So take the session first, and
// both ask for a lock and use it under that context. A call under a session that the group has ended fails, and does nothing.
// After its end, Session returns a new one.
//
// The process learns of it about a second after it reaches the leader again, so fence what the lock protects. The context also ends with the
// member. The argument ctx only bounds the wait for the leader.
func (k *Kind) Session(ctx context.Context, system *actor.ActorSystem) (context.Context, error) {
	h, err := hostOf(system)
	if err != nil {
		return nil, err
	}
	if running, has := h.sessions.Load(k.name); has {
		return running.(*session).life, nil
	}
	route := h.routeTo(k.name)
	number, err := route.session(ctx, 0)
	if err != nil {
		return nil, err
	}
	s := &session{number: number}
	s.life, s.end = context.WithCancelCause(context.WithValue(h.life, sessionKey{h, k.name}, s))
	if running, has := h.sessions.LoadOrStore(k.name, s); has {
		s.end(nil)
		return running.(*session).life, nil
	}
	go func() {
		route.awaitEndOf(s.life, number)
		h.sessions.Delete(k.name)
		s.end(fmt.Errorf("%w, as far as the group %q knows: it was silent for too long", ErrGone, k.name))
	}()
	return s.life, nil
}

// sessionIn returns the session with this group from which a context is derived, or nil.
func (g *Group) sessionIn(ctx context.Context) *session {
	if g.cfg.Host == nil {
		return nil
	}
	s, _ := ctx.Value(sessionKey{g.cfg.Host, g.name}).(*session)
	return s
}

// callUnder makes a leader call whose context is derived from a session. A refusal may come from a deposed leader, so the call is repeated
// until the session is known to have ended. A context that outlives that end, as by context.WithoutCancel, was not meant to be bound.
func (g *Group) callUnder(ctx context.Context, s *session, bounds Bounds, request []byte) ([]byte, error) {
	bounds.Until = bounds.deadline(ctx, g.system)
	for s.life.Err() == nil {
		reply, err := g.callFor(ctx, callSource{session: s.number}, bounds, request)
		if !errors.Is(err, errSessionEnded) {
			return reply, err
		}
		if !sleep(ctx, min(doubtAfter, time.Until(bounds.Until))) || !time.Now().Before(bounds.Until) {
			return nil, withCause(withCause(ErrNotAsked, err), endedBy(ctx, bounds.Until))
		}
	}
	s.end(nil) // returns only once the end has reached the derived contexts
	if err := notEnded(ledger.CallerContext(ctx)); err != nil {
		return nil, err
	}
	return g.callFor(ctx, callSource{}, bounds, request)
}

func (r *route) session(ctx context.Context, known uint64) (uint64, error) {
	ctx, cancel := waits.Bound(ctx, r.host.system)
	defer cancel()
	answer, err := r.send(ctx, wire.Relay_SESSION, known)
	return answer.GetIndex(), err
}

func (r *route) awaitEndOf(ctx context.Context, session uint64) {
	for sleep(ctx, sessionEvery) {
		if present, err := r.session(ctx, session); err == nil && present != session {
			return
		}
	}
}

// sessionOf has a leader list a process, and returns its session.
func (g *Group) sessionOf(ctx context.Context, who Member, known uint64) (uint64, error) {
	if typed, is := g.cfg.Behaviour.(ledger.Typed); is && typed.IgnoresEndsOfProcesses() {
		return 1, nil // nobody is ever reported
	}
	var session uint64
	isListed := func() bool {
		session = g.appliedLedger().Session(ledger.Process(who))
		return session != 0
	}
	if isListed() && session == known {
		return session, nil
	}
	g.tell(stewardTask(func(w *steward) { w.meet(who) }))
	if err := g.CatchUp(ctx); err != nil { // a deposed leader must end no session
		return 0, err
	}
	if !pollUntil(ctx, isListed) {
		return 0, ErrNoLeader
	}
	return session, nil
}
