package genleader

import (
	"time"

	"github.com/gendac/gendac/behaviours/genleader/internal/requests"
	"github.com/gendac/gendac/behaviours/genleader/internal/room"
	"github.com/gendac/gendac/behaviours/genleader/internal/snapshots"
)

// moment is what every room may know of this member.
func (c *core) moment() room.Moment {
	return room.Moment{Now: c.now, Timing: room.Timing(c.timing), Term: c.term, Self: c.id, Leader: c.leader, Hibernates: c.hibernation.asleep}
}

// carryOut acts on the effects of a room that concern the core, and passes the others on to the shell.
func (c *core) carryOut(effects ...effect) {
	for _, e := range effects {
		switch e := e.(type) {
		case room.Post:
			c.postTo(Member(e.To), e.Packet)
		case snapshots.Report:
			c.turn.reports = append(c.turn.reports, e)
			c.turn.touch()
		case requests.CallFailed:
			c.emit(failedCall(e))
		case requests.ReadEnded:
			c.emit(endedRead(e, c.state.index()))
		case requests.PollEnded:
			c.emit(endedPoll(e))
		default:
			c.emit(e)
		}
	}
}

// nextDeadline is the earliest deadline of the core and its rooms.
func (c *core) nextDeadline() (next time.Time) {
	for _, at := range [...]time.Time{
		c.sender.Deadline(), c.receiver.Deadline(), c.calls.Deadline(), c.reads.Deadline(), c.lease.Deadline(), c.voter.Deadline(),
	} {
		next = room.Earlier(next, at)
	}
	for _, at := range &c.at {
		next = room.Earlier(next, at)
	}
	return next
}

func failedCall(e requests.CallFailed) resolve {
	switch {
	case e.Waited:
		return resolve{seq: e.Seq, err: leftWaitingError{}}
	case e.WasTaken:
		return resolve{seq: e.Seq, err: noReplyError{}}
	case e.Uncertain:
		return resolve{seq: e.Seq, err: ErrUncertain}
	default:
		return resolve{seq: e.Seq, err: ErrNoLeader}
	}
}

func endedRead(e requests.ReadEnded, index uint64) readable {
	result := readable{seq: e.Seq}
	switch e.Result {
	case requests.Readable:
		result.index = index
	case requests.NoLeader:
		result.err = ErrNoLeader
	case requests.Behind:
		result.err = ErrBehind
	case requests.Stopped:
		result.err = ErrStopped
	}
	return result
}

func endedPoll(e requests.PollEnded) gathered {
	answers := Answers{Good: map[Member][]byte{}, Failed: map[Member]error{}}
	for who, a := range e.Answers {
		if a.Err != nil {
			answers.Failed[Member(who)] = a.Err
		} else {
			answers.Good[Member(who)] = a.Reply
		}
	}
	return gathered{seq: e.Seq, answers: answers}
}
