package entity

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/gdict"
)

// handle has the entity handle a job, and stores what came of it.
func (s *slot) handle(j *job) *wire.Reply {
	if reply := s.remembered(j); reply != nil {
		return reply
	}
	msg, err := unpack(j.GetType(), j.GetBody())
	if err != nil {
		return failed(fmt.Errorf("%w: %w", process.ErrUnsupported, err))
	}
	for {
		s.refresh()
		if !s.unit.role.Active() {
			return away(errNotActive)
		}
		fresh := s.live == nil
		if fresh {
			if refusal := s.spawn(); refusal != nil {
				return refusal
			}
		}
		if j.GetCast() {
			return s.cast(msg)
		}
		reply, taken := s.call(j, msg)
		if taken || fresh && s.unit.role.Active() {
			return reply
		}
	}
}

// remembered returns the reply to a request that must not be handled again; nil for any other.
func (s *slot) remembered(j *job) *wire.Reply {
	if len(j.GetId()) == 0 {
		return nil
	}
	record, has := s.unit.dict.Find(s.unit.keys.request(s.key, string(j.GetId())))
	if has {
		reply := &wire.Reply{}
		if err := proto.Unmarshal(record.Value, reply); err != nil {
			return answered(nil, fmt.Errorf("%w: the record %q: %w", process.ErrBadReply, record.Key, err))
		}
		return reply
	}
	if j.GetAge() > 0 && time.Duration(j.GetAge())+time.Since(j.came) >= s.unit.Remember {
		return failed(fmt.Errorf("entity: the first attempt is older than Config.Remember, %v", s.unit.Remember))
	}
	return nil
}

// refresh drops an actor that has ended, or whose record has changed behind its back: by an operator, or by a write that its predecessor
// had given up.
func (s *slot) refresh() {
	switch e := s.live; {
	case e == nil:
	case e.hasEnded():
		s.report(s.commit(nil, nil))
	case e.keeps.Load():
		if record, _ := s.unit.dict.Find(s.stateKey()); record.Rev != e.rev {
			s.discard()
		}
	}
}

// errTimeout is the cause of an ask that the actor has not answered.
var errTimeout = errors.New("entity: the entity has not answered in time, and is stopped")

// ask calls the actor. If gone is not nil, the actor has not answered.
func (s *slot) ask(msg any) (value any, err, gone error) {
	ctx, cancel := context.WithTimeout(s.unit.life, s.unit.Timeout)
	defer cancel()
	value, err = process.Call[any](ctx, s.unit.role.System(), s.live.pid, msg)
	if exit, is := err.(*process.ExitError); is && exit.Who.GetId() == s.name { //nolint:errorlint // one that is wrapped is an answer
		return nil, nil, exit
	}
	if err != nil && ctx.Err() != nil {
		return nil, nil, errTimeout
	}
	return value, err, nil
}

// call returns false if the actor has ended without a look at the message.
func (s *slot) call(j *job, msg any) (reply *wire.Reply, taken bool) {
	e := s.live
	e.took.Store(false)
	value, err, gone := s.ask(msg)
	if gone == nil {
		return s.commit(j, answered(value, err)), true
	}
	exit, ended := errors.AsType[*process.ExitError](gone)
	if !ended {
		return s.abandon(j), true
	}
	s.stop()
	if taken = e.took.Load() && (e.plain || exit.Taken); taken {
		s.live = nil
	} else {
		s.report(s.commit(nil, nil))
	}
	if e.last.err != nil {
		return failed(e.last.err), taken
	}
	return failed(fmt.Errorf("%w: it has ended without an answer: %v", ErrCrashed, exit.Reason)), taken //nolint:errorlint // the reason is not the caller's error
}

// abandon gives up an actor that does not answer. The caller is told first, because the actor may never end.
func (s *slot) abandon(j *job) *wire.Reply {
	reply := uncertain(errTimeout)
	if j != nil {
		process.Respond(j.from, reply, nil)
	}
	s.discard()
	return reply
}

func (s *slot) cast(msg any) *wire.Reply {
	e, root := s.live, s.unit.role.System().Root
	if e.wantCast {
		genserver.Cast(root, e.pid, msg)
	} else {
		root.Send(e.pid, msg)
	}
	return s.store(nil, nil, s.look()) // which waits until the cast is handled
}

// commit stores the state if it has changed, and the reply if the job has an id. It returns that reply, or why it does not count.
// Without a job there is no reply.
func (s *slot) commit(j *job, reply *wire.Reply) *wire.Reply {
	if e := s.live; !e.keeps.Load() && !e.hasEnded() {
		return s.store(j, reply, &snapshot{})
	}
	return s.store(j, reply, s.look())
}

// look returns the state after all that the actor has been sent; nil if that does not answer.
func (s *slot) look() *snapshot {
	e := s.live
	if e.hasEnded() {
		return e.last
	}
	value, _, gone := s.ask(takeSnapshot{})
	if _, ended := errors.AsType[*process.ExitError](gone); ended {
		s.stop()
		return e.last
	}
	state, _ := value.(*snapshot)
	return state
}

func (s *slot) store(j *job, reply *wire.Reply, state *snapshot) *wire.Reply {
	if state == nil {
		return s.abandon(j)
	}
	err := state.err
	if err == nil {
		err = s.write(j, reply, state.data)
	}
	if err != nil || state.final {
		s.discard()
	}
	switch _, limited := errors.AsType[*gdict.LimitError](err); {
	case err == nil:
		return reply
	case limited:
		return failed(limitOf(err))
	case state.err == nil:
		return uncertain(fmt.Errorf("entity: the state may not be stored: %w", err))
	case j == nil && state.crashed: // the guardian has logged it
		return nil
	}
	return failed(err)
}

var errOvertaken = errors.New("an earlier write has come between")

// write is done under the epoch of the unit. Its conditions refuse it after a write of a former actor of the key that was given up and
// yet is done, and refuse such a write after this one.
func (s *slot) write(j *job, reply *wire.Reply, data []byte) error {
	e, u := s.live, s.unit
	changed, once := e.keeps.Load() && !bytes.Equal(data, e.stored), j != nil && len(j.GetId()) > 0
	if !changed && !once {
		return nil
	}
	var (
		conds []gdict.Cond
		ops   []gdict.Op
	)
	key := s.stateKey()
	if e.keeps.Load() {
		conds = append(conds, gdict.RevIs(key, e.rev))
	}
	if changed && len(data) == 0 {
		ops = append(ops, gdict.Erase(key))
	} else if changed {
		ops = append(ops, gdict.Store(key, data))
	}
	if once {
		record, err := proto.Marshal(reply)
		if err != nil {
			return err
		}
		request := u.keys.request(s.key, string(j.GetId()))
		conds, ops = append(conds, gdict.Missing(request)), append(ops, gdict.Store(request, record))
	}
	done, err := u.dict.Txn(u.life, gdict.If(conds...), gdict.Then(ops...))
	switch {
	case err != nil:
		return err
	case !done.Succeeded:
		return errOvertaken
	case changed && len(data) == 0:
		e.stored, e.rev = nil, 0
	case changed:
		e.stored, e.rev = data, done.Rev
	}
	return nil
}

// limitOf gives a limit of the dictionary a sentinel that crosses members.
func limitOf(err error) error {
	switch limit, is := errors.AsType[*gdict.LimitError](err); {
	case !is:
		return err
	case limit.What == "dictionary":
		return fmt.Errorf("%w: %w", ErrFull, err)
	}
	return fmt.Errorf("%w: %w", ErrTooLarge, err)
}
