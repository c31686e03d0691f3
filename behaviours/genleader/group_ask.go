package genleader

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
)

// AskCandidates puts one question to the instances of all candidates that are members of the group as this one knows it, at
// once, and returns when each has answered or failed, at the latest when ctx ends; without a deadline that is after five
// seconds. HandleCall gets the request as []byte and must reply with []byte. It is no leader call: nothing is ordered, and
// no majority is needed. The error is nil, ErrNotAsked, ErrOverloaded, ErrStopped, or ErrNoAnswer if a callback here kept the group from
// asking.
func (g *Group) AskCandidates(ctx context.Context, request []byte) (Answers, error) {
	out, err := g.put(ctx, outcome{err: ErrNoAnswer}, func(seq uint64) event { return askedAll{seq, request} })
	if err != nil {
		return Answers{}, err
	}
	if errors.Is(out.err, ErrStopped) {
		return Answers{}, ErrStopped
	}
	return out.answers, out.err
}

// ReadIndex returns an index of the log such that a member which has applied it reads linearizably: it sees everything
// that was acknowledged to anybody before the call began. Any member may ask; WaitApplied then waits for the index here.
// It costs the leader one exchange with a majority, which all that ask at the same time share.
//
// ErrNoLeader means that no leader could prove before the deadline that it still leads; ErrBehind that one could, and this
// member has not applied the log so far yet; ErrNotAsked that ctx had ended before; ErrOverloaded that too many wait for
// this group's turn; ErrStopped that the group has ended here.
// A context without a deadline gets one of five seconds. What ended ctx is wrapped too.
func (g *Group) ReadIndex(ctx context.Context) (uint64, error) {
	if g.remote != nil {
		return g.remote.read(ctx)
	}
	if err := g.Stuck(); err != nil {
		return 0, err
	}
	out, err := g.put(ctx, outcome{err: ErrNoLeader}, func(seq uint64) event { return readAsked{seq} })
	switch {
	case err != nil:
		return 0, err
	case errors.Is(out.err, ErrStopped):
		return 0, ErrStopped
	case out.err != nil:
		return 0, withCause(out.err, out.cause)
	}
	g.progress.hasRead.Store(true)
	return out.index, g.Diverged()
}

// CatchUp is ReadIndex and WaitApplied: it returns when this member's state has every broadcast that was acknowledged before.
func (g *Group) CatchUp(ctx context.Context) error {
	index, err := g.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return g.WaitApplied(ctx, index)
}

// WaitApplied returns once this member has applied the log up to index. It fails with ErrBehind when ctx ends first, and
// with ErrStopped when the group does. A context without a deadline gets one of CallTimeout.
func (g *Group) WaitApplied(ctx context.Context, index uint64) error {
	ctx, cancel := waits.Bound(ctx, g.system)
	defer cancel()
	reached, forget := g.progress.await(index)
	if reached == nil {
		return nil
	}
	defer forget()
	select {
	case <-reached:
		return nil
	case <-g.gone:
		return ErrStopped
	case <-ctx.Done():
		return fmt.Errorf("%w: entry %d, of which it has %d (%w)", ErrBehind, index, g.Applied(), context.Cause(ctx))
	}
}

// Applied returns the index of the last log entry that this member has fully applied. It never decreases. Indexes count each
// broadcast and every other entry, so they are at least as high as Raft's own, which Inspect shows.
func (g *Group) Applied() uint64 { return g.progress.applied.Load() }

// FreshAsOf returns a local time before which every acknowledged broadcast has been applied here. It advances with the leader's
// heartbeats, and stands still without a leader that has a majority. It is zero if nothing is known yet.
func (g *Group) FreshAsOf() time.Time {
	if asOf := g.progress.fresh.Load(); asOf != nil {
		return *asOf
	}
	return time.Time{}
}

// GiveUpVote prepares an orderly end of this member. It returns nil once the group can do without it: leadership is handed
// over, this member is a learner, and a majority of the voters that remain has everything. It then stays so until Leave, or
// until KeepVote.
//
// It returns nil at once for a member that never votes or has not joined the group yet, and for one that is the only member and the
// only candidate of its group. A member whose state is in Storage is never held: it passes its vote to a learner if one takes it within
// six election times, and otherwise keeps it while it is away.
//
// Members that call it at the same time are released one after the other, and the last voter is not released. Until ctx
// ends it waits for the others to catch up. Then it returns a *HeldError that says who is missing, and the member keeps its
// vote. A context without a deadline gets one of five seconds. ErrNotAsked, ErrOverloaded and ErrStopped say that nothing
// was asked, or that the group has ended here.
func (g *Group) GiveUpVote(ctx context.Context) error {
	hangs := outcome{err: &HeldError{"a callback of the group does not return"}}
	ctx, cancel := g.untilStuck(ctx)
	defer cancel()
	out, err := g.put(ctx, hangs, func(seq uint64) event { return releaseAsked{seq} })
	switch stuck := g.Stuck(); {
	case stuck != nil: // a stuck replica's vote is of no use to anybody
		g.KeepVote()
		return stuck
	case err != nil:
		return err
	case errors.Is(out.err, ErrStopped):
		return ErrStopped
	case out.err != nil && out.late:
		g.KeepVote() // it hears so when the callback returns
	}
	return out.err
}

// KeepVote takes GiveUpVote back. A member that has given up its vote gets it back from the leader when it has caught up.
func (g *Group) KeepVote() { g.tell(releaseWithdrawn{}) }

// TransferLeadership makes a member lead, and returns once this member follows it. Any member may ask. Calls that are
// under way are not lost: whatever the former leader did not do is asked of the next. A leader that came to lead by this
// command does not hand over by rank.
//
// It fails with ErrUnknownMember, ErrNotVoter, ErrWitness or ErrNotReady (behind, unreachable or without a lease) when
// the leader refuses, with ErrNoLeader when no leader was found, and with ErrNotTransferred when it was not done before
// the deadline, or before this group ended; then it may still be done. ErrNotAsked, ErrOverloaded, and ErrStopped alone, say
// that nothing was asked. A context without a deadline gets one of five seconds.
func (g *Group) TransferLeadership(ctx context.Context, name string) error {
	out, err := g.put(ctx, outcome{err: ErrNotTransferred}, func(seq uint64) event { return transferAsked{seq, name} })
	switch {
	case err != nil:
		return err
	case errors.Is(out.err, ErrStopped) && (out.late || errors.Is(out.err, ErrUncertain)):
		return fmt.Errorf("%w: %q (%w)", ErrNotTransferred, name, ErrStopped)
	case errors.Is(out.err, ErrStopped):
		return ErrStopped
	case out.err == nil:
		return nil
	default:
		return withCause(fmt.Errorf("%w: %q", out.err, name), out.cause)
	}
}

// Withhold makes this leader stop renewing the leases of these members, and resume all others. Use it to replace a member that is in
// contact but does not follow its orders: its lease ends, it becomes Suspect, and its SafeAt says when it certainly holds none. The
// list holds only for that term. Withhold does nothing in another term, or if this member does not lead.
func (g *Group) Withhold(term uint64, members []Member) {
	g.tell(withheld{term: term, members: slices.Clone(members)})
}

// SetCandidates replaces Config.Candidates and Config.MaxVoters while the group runs; zero means the default. Tell all members: the
// leader's list decides, and whoever leads next has its own.
//
// A new name that is here is promoted as soon as there is a seat and it is ready. A voter that is not named loses its vote,
// one at a time, once the voters that remain have a healthy majority, and goes on as a learner; if it leads, it first hands
// over to a candidate. A lower maxVoters takes no vote away from a candidate.
// A group that has not begun begins with the candidates of its Config.
func (g *Group) SetCandidates(names []string, maxVoters int) error {
	return g.Nominate(Nomination{Candidates: names, MaxVoters: maxVoters})
}

// SetTiming replaces Config.Timing while the group runs. Tell all members: the leader's value goes through the log, and
// whoever leads next proposes its own. Leases keep the length that they were granted with, and every leader waits for that.
// Do not change Lease or StartAfter while a member runs a version without SetTiming.
func (g *Group) SetTiming(t Timing) error {
	t.setDefaults()
	if err := t.validate(); err != nil {
		return err
	}
	g.wanted.Store(&t)
	g.tell(timingWanted{}) // the actor reads the latest
	return nil
}

// CurrentTiming is the timing in effect on this member.
func (g *Group) CurrentTiming() Timing { return *g.timing.Load() }

type inspectMessage struct {
	ask    uint64
	answer chan Inspection
}

// Inspect describes the group as this member knows it. It waits for the group's turn, not for other members. ErrStopped,
// ErrOverloaded and process.ErrTimeout are its errors.
func (g *Group) Inspect(ctx context.Context) (Inspection, error) {
	ask := inspectMessage{ask: g.seq.Add(1), answer: make(chan Inspection, 1)}
	if err := g.ask(ask); err != nil {
		return Inspection{}, err
	}
	select {
	case in := <-ask.answer:
		return in, nil
	case <-g.gone:
		return Inspection{}, ErrStopped
	case <-ctx.Done():
		return Inspection{}, fmt.Errorf("%w: %w", process.ErrTimeout, context.Cause(ctx))
	}
}
