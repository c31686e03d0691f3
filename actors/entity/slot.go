package entity

import (
	"container/list"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/process"
)

// A job is a request that waits for its entity.
type job struct {
	*wire.Request
	from process.From
	came time.Time
}

// A slot is a key that its unit holds: from the first message until the actor has ended and its last write is over. It has a goroutine only
// while there is something to do, and that one waits for the actor and the dictionary.
type slot struct {
	unit      *unit
	name, key string  // the first is that of the actor
	live      *Entity // nil: there is none. It belongs to the goroutine

	// These are guarded by unit.mu.
	queue   []*job
	place   *list.Element // in unit.used; nil: it is about to end
	at      time.Time     // of its latest message
	gone    chan struct{} // closed with it; nil if nobody waits
	busy    bool          // the goroutine runs
	dirty   bool          // the state may have changed, or the actor has ended
	evicted bool          // the actor is to end, and another may follow
	leaving bool          // the unit gives up the key
	closed  bool
}

func (s *slot) stateKey() string { return s.unit.keys.state(s.key) }

// wake, unlist and evict are called with unit.mu held.
func (s *slot) wake() {
	if !s.busy && !s.closed {
		s.busy = true
		go s.begin()
	}
}

func (s *slot) unlist() {
	if s.place != nil {
		s.unit.used.Remove(s.place)
		s.place = nil
	}
}

func (s *slot) evict() {
	s.evicted = true
	s.unlist()
	s.wake()
}

// touch and clean are called in the actor's turn.
func (s *slot) touch() {
	s.unit.mu.Lock()
	defer s.unit.mu.Unlock()
	s.dirty = true
	s.wake()
}

func (s *slot) clean() {
	s.unit.mu.Lock()
	defer s.unit.mu.Unlock()
	s.dirty = false
}

// A task is what the goroutine of a slot does next.
type task uint8

const (
	finish task = iota
	serve
	save
	passivate
)

// begin grows the stack of a new goroutine while that is cheap. In the middle of a call, the runtime would have to move a dozen frames.
func (s *slot) begin() {
	grow(0)
	s.work()
}

//go:noinline
func grow(i int) byte {
	var frame [8 << 10]byte
	return frame[i]
}

func (s *slot) work() {
	for {
		switch what, j := s.next(); what {
		case finish:
			return
		case serve:
			s.serve(j)
		case save:
			s.report(s.commit(nil, nil))
		case passivate:
			s.stop()
			s.report(s.commit(nil, nil))
		}
	}
}

func (s *slot) next() (task, *job) {
	u := s.unit
	u.mu.Lock()
	defer u.mu.Unlock()
	evicted, dirty := s.evicted, s.dirty
	s.evicted = false
	switch {
	case s.live != nil && (evicted || s.leaving && len(s.queue) == 0):
		return passivate, nil
	case len(s.queue) > 0:
		j := s.queue[0]
		if s.queue[0], s.queue = nil, s.queue[1:]; len(s.queue) == 0 {
			s.queue = nil
		}
		if s.leaving && !j.GetCast() {
			j.Request = nil // its caller can take it to the next unit
		}
		return serve, j
	case s.live != nil && dirty:
		s.dirty = false
		return save, nil
	case s.live == nil:
		s.closed = true
		s.unlist()
		delete(u.slots, s.key)
		if s.gone != nil {
			close(s.gone)
		}
	}
	s.busy = false
	return finish, nil
}

// serve handles one job, and answers it if it is a call.
func (s *slot) serve(j *job) {
	switch {
	case j.Request == nil:
		process.Respond(j.from, away(errMoving), nil)
	case j.GetCast():
		s.report(s.handle(j))
	case time.Since(j.came) >= time.Duration(j.GetWithin()):
		process.Respond(j.from, away(errors.New("entity: the entity was busy with earlier messages")), nil)
	default:
		process.Respond(j.from, s.handle(j), nil)
	}
}

// report logs a failure that no caller hears of.
func (s *slot) report(reply *wire.Reply) {
	if reply.GetOutcome() != wire.Outcome_OUTCOME_ANSWERED {
		s.unit.role.Logger().Warn("a message to an entity, or what it has changed, may be lost",
			slog.String("actor", s.name), slog.Any("err", process.UnmarshalError(reply.GetError())))
	}
}

// spawn starts the actor with what this member has stored of it. That is the latest: see claims.
func (s *slot) spawn() (refusal *wire.Reply) {
	view := s.unit.dict.View()
	if !s.unit.role.Active() { // after the view, or that might have the claim of a successor
		return away(errNotActive)
	}
	record, _ := view.Find(s.stateKey())
	s.live = &Entity{slot: s, ended: make(chan struct{}), token: view.Rev(), stored: record.Value, rev: record.Rev}
	defer func() {
		if v := recover(); v != nil {
			refusal = failed(fmt.Errorf("%w: its producer has panicked: %v", ErrCrashed, v))
		}
		if refusal != nil {
			s.live = nil
		}
	}()
	switch pid, err := s.unit.role.System().Root.SpawnNamed(s.unit.props, s.name); {
	case errors.Is(err, actor.ErrNameExists):
		return away(errors.New("entity: an earlier actor of the key has not ended yet"))
	case err != nil:
		return failed(fmt.Errorf("%w: %w", ErrCrashed, err))
	case s.live.pid == nil:
		s.unit.role.System().Root.Stop(pid)
		return failed(fmt.Errorf("%w: its Props have a spawn function that does not call actor.DefaultSpawner", ErrCrashed))
	}
	return nil
}

// stop returns when the actor has ended. If that hangs, the key stays here, and only its own callers wait.
func (s *slot) stop() {
	if e := s.live; !e.hasEnded() {
		s.unit.role.System().Root.Stop(e.pid)
		<-e.ended
	}
}

// discard ends the actor, and stores nothing of it.
func (s *slot) discard() {
	s.stop()
	s.live = nil
}
