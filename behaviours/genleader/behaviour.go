package genleader

import (
	"io"
	"log/slog"
	"slices"
	"strings"

	"github.com/gendac/gendac/behaviours/lease"
)

// A Behaviour is the callback side of a group: one instance runs on every member. Callbacks run one at a time in the
// group's own actor and must not block. On the leader, each sees the effect of every earlier broadcast, unless the behaviour is
// [Pipelined].
type Behaviour interface {
	// Elected runs on the leader: with a nil joiner once it has won and applied all earlier entries, and again for each member that
	// joins. Its result is passed to Surrendered, on all other members or only on the joiner. The joiner may have applied later
	// broadcasts by then, so do not put replicated state into the result; Restore delivers that.
	Elected(e *Election, joiner *Member) (sync []byte)
	// Surrendered runs on every other member when it accepts a leader, before any FromLeader of that leader.
	Surrendered(e *Election, sync []byte)
	// HandleLeaderCall runs on the leader, and decides whether to answer a call directly or to broadcast.
	HandleLeaderCall(e *Election, from From, req []byte) Answer
	// HandleLeaderCast is HandleLeaderCall without a caller: a reply in its answer goes nowhere. As with a call, the next leader
	// gets the request again if nothing was broadcast for it and its answer has not reached the sender.
	HandleLeaderCast(e *Election, req []byte) Answer
	// FromLeader runs on every member, the leader included, in one order, once a majority has the broadcast. Its reply
	// reaches the caller unless the answer that broadcast it had a reply of its own. msg aliases the log entry:
	// FromLeader must not modify it or return a part of it, and retaining a slice of it retains the whole batch. A
	// message on which FromLeader panics ends the group on every member. With a data directory it does so again at each
	// start, until a version runs whose FromLeader does not panic on it. So refuse in HandleLeaderCall what cannot be
	// done, and report in the reply what failed.
	FromLeader(e *Election, msg []byte) (reply []byte)
	// HandleDown runs on the leader when a member's process is known to be gone (ErrGone) or has left (ErrLeft), once for
	// each process and leader; its answer may broadcast. A member that is only silent is not down: see View. In a cluster it
	// also runs for thin callers, for processes that ended while nobody led, and for members that the cluster has forgotten.
	HandleDown(e *Election, who Member, reason error) Answer
	// HandleCall, HandleCast and HandleInfo serve the local instance, as in a gen_server.
	HandleCall(e *Election, req any) (reply any, err error)
	HandleCast(e *Election, msg any)
	HandleInfo(e *Election, msg any)
	// Snapshot captures all replicated state as of now. It runs in the group's turn and must be quick: the image is
	// written later and elsewhere, while further callbacks run.
	Snapshot() (Image, error)
	// Restore reads a whole snapshot, and returns a function that installs it as the replicated state. Restore runs concurrently with
	// other callbacks, so it must change nothing. Install runs in the group's actor before any later FromLeader, or never. An error
	// rejects the whole snapshot.
	Restore(r io.Reader) (install func(), err error)
	// Terminate runs last, also after a panic of another callback.
	Terminate(reason error)
}

// A Batcher is a Behaviour that applies several broadcasts at a time. Batch must call apply, which calls FromLeader for consecutive
// broadcasts. No caller or waiter is notified before Batch returns, so it may publish them all at once.
type Batcher interface {
	Behaviour
	Batch(apply func())
}

// Defaults refuses calls with ErrUnsupported, keeps nothing and does nothing; embed it and override what the behaviour needs. A behaviour
// with its own FromLeader needs its own Snapshot and Restore too, or embeds [Stateless]. Otherwise a member that would skip broadcasts
// ends, or reports a View.Problem if FromLeader was not seen to change the behaviour.
type Defaults struct{}

func (Defaults) Elected(*Election, *Member) []byte { return nil }
func (Defaults) Surrendered(*Election, []byte)     {}
func (Defaults) HandleLeaderCall(*Election, From, []byte) Answer {
	return Answer{refusal: ErrUnsupported}
}
func (Defaults) HandleLeaderCast(*Election, []byte) Answer  { return NoReply() }
func (Defaults) HandleDown(*Election, Member, error) Answer { return NoReply() }
func (Defaults) HandleCall(*Election, any) (any, error)     { return nil, ErrUnsupported }
func (Defaults) HandleCast(*Election, any)                  {}
func (Defaults) HandleInfo(*Election, any)                  {}
func (Defaults) Snapshot() (Image, error)                   { return nothing{}, nil }
func (Defaults) Restore(r io.Reader) (func(), error)        { return restoreNothing(r) }
func (Defaults) Terminate(error)                            {}

func (Defaults) FromLeader(e *Election, _ []byte) []byte {
	if e != nil {
		e.ignored++
	}
	return nil
}

type nothing struct{}

func (nothing) WriteTo(io.Writer) (int64, error) { return 0, nil }

// Index is the place in the log of the broadcast that FromLeader applies; it rises with each, and is the same on every
// member. Zero in other callbacks.
func (e *Election) Index() uint64 { return e.index }

// Self is this member.
func (e *Election) Self() Member { return e.shell.group.Member() }

// Logger is that of the group.
func (e *Election) Logger() *slog.Logger { return e.shell.group.cfg.Logger }

// Leader returns the leader that this member accepts, if there is one.
func (e *Election) Leader() (Member, bool) {
	leader := e.shell.group.View().Leader
	return leader, leader != Member{}
}

// Candidates are the members that vote now or may be promoted, by name; Workers are all others.
func (e *Election) Candidates() []Member { return e.members(true) }

// Workers returns the names of the members that are not candidates.
func (e *Election) Workers() []Member { return e.members(false) }

func (e *Election) members(candidates bool) []Member {
	view, named := e.shell.group.View(), e.shell.group.nominated.Load().candidates
	var found []Member
	if candidates {
		found = slices.Clone(view.Voters)
	}
	for _, m := range view.Learners {
		if slices.Contains(named, m.Name) == candidates {
			found = append(found, m)
		}
	}
	slices.SortFunc(found, func(a, b Member) int { return strings.Compare(a.Name, b.Name) })
	return found
}

// Alive returns the members that the leader is in contact with. It is empty on other members.
func (e *Election) Alive() []Member { return e.inState(func(s State) bool { return s == Up }) }

// Down returns the members that the leader has lost contact with. It is empty on other members.
func (e *Election) Down() []Member { return e.inState(func(s State) bool { return s != Up }) }

func (e *Election) inState(wanted func(State) bool) []Member {
	var found []Member
	for _, s := range e.shell.group.View().Members {
		if wanted(s.State) {
			found = append(found, s.Member)
		}
	}
	return found
}

// LeaseTerm is the term of this member's lease at this point of the log.
func (e *Election) LeaseTerm() lease.Term {
	term, _ := e.shell.group.lease.Current()
	return term
}

// Reply answers a caller that an earlier HandleLeaderCall left waiting. It does nothing if this member is no longer the leader.
func (e *Election) Reply(to From, reply []byte) {
	answer := e.withoutGuess(Reply(reply))
	answer.isTaken = true
	e.shell.said(handled{term: e.term, from: e.shell.steward.sender(to), answer: answer})
}

// Broadcast sends msg to every member if this one still leads in the term of the callback; else it is not sent. In HandleLeaderCall, it makes
// the call fail with ErrUncertain if the leader changes before the answer.
func (e *Election) Broadcast(msg []byte) {
	if answer := e.withoutGuess(Broadcast(msg)); answer.broadcast {
		e.takeCall()
		e.shell.said(handled{term: e.term, answer: answer})
	}
}

// takeCall keeps the call that is being handled from being repeated at the next leader.
func (e *Election) takeCall() {
	if e.call != nil {
		e.shell.said(callTaken{term: e.term, from: e.call.from})
		e.call = nil
	}
}

// handleCall runs HandleLeaderCall or HandleLeaderCast.
func (e *Election) handleCall(call *ask) Answer {
	e.call, e.asked = call, call
	var answer Answer
	if b := e.shell.group.cfg.Behaviour; call.cast {
		answer = b.HandleLeaderCast(e, call.request).confirming()
	} else {
		answer = b.HandleLeaderCall(e, From{call.caller, call.from.Seq}, call.request)
	}
	answer = e.withoutGuess(answer)
	if answer.waits { // also if Broadcast has taken the call already
		e.shell.said(callTaken{term: e.term, from: call.from, waits: true})
	} else if answer.leavesWaiting() {
		e.takeCall()
	}
	answer.isTaken = e.call == nil && answer.refusal == nil // a refusal takes back what this callback has broadcast
	return answer
}

// An Election gives a callback access to its group. It is valid only during that callback.
type Election struct {
	shell *shell
	index uint64
	term  uint64
	call  *ask // the leader call or cast that is being handled, until takeCall

	asked      *ask // the leader call or cast that is being handled; nil in other callbacks
	hasGuessed bool // withoutGuess has dropped a broadcast of this callback

	ignored int // broadcasts that were left to Defaults
}
