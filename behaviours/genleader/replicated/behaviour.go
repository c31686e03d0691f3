package replicated

import (
	"bytes"
	"fmt"
	"log/slog"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/process"
)

// A behaviour is one replica.
type behaviour[S, Req, Reply any] struct {
	genleader.Defaults
	machine[Req, Reply]
	agreement
	panics

	versions  []version[S, Req, Reply]
	onDown    func(genleader.Member) Req // may be nil
	questions map[string]answerer[S]
	consents  []string // Kind.Accept
	group     ledger.Group
	leader    leadership
	unknown   unknownFields

	mu    sync.RWMutex
	state *S
}

// A version has one of two functions.
type version[S, Req, Reply any] struct {
	plain   func(*S, Req) (Reply, error)
	ofEntry func(*Entry[Req, Reply], *S, Req) (Reply, error)
}

var _ interface {
	genleader.Pipelined
	genleader.Versioned
	genleader.Digester
	genleader.Consultant
	ledger.Typed
} = (*behaviour[int, int, int])(nil)

func newBehaviour[S, Req, Reply any](versions []version[S, Req, Reply], onDown func(genleader.Member) Req) *behaviour[S, Req, Reply] {
	b := &behaviour[S, Req, Reply]{agreement: agreementOf[S, Req](), versions: versions, onDown: onDown, state: new(S)}
	b.requests, b.replies, b.callers = codecOf[Req](), codecOf[Reply](), newCallers()
	b.leader.nextSweep = time.Now()
	b.attendance.reset(nil)
	return b
}

func (*behaviour[S, Req, Reply]) DecidesInFromLeader() {}
func (b *behaviour[S, Req, Reply]) LatestVersion() int { return len(b.versions) }

func (b *behaviour[S, Req, Reply]) Attach(g ledger.Group) { b.group = g }

func (b *behaviour[S, Req, Reply]) TakesEntries() bool {
	return slices.ContainsFunc(b.versions, func(v version[S, Req, Reply]) bool { return v.ofEntry != nil })
}

func (b *behaviour[S, Req, Reply]) IgnoresEndsOfProcesses() bool {
	return b.onDown == nil && !b.TakesEntries()
}

func (b *behaviour[S, Req, Reply]) StateDigest() uint64 {
	return digestOf(b.state, b.digested) + b.agenda.digest()
}

// CanCompare relies on the snapshot while the log has no types.
func (b *behaviour[S, Req, Reply]) CanCompare() bool {
	return b.hasDigested && (b.hasTypes() || b.unknown.stored == nil)
}

func (b *behaviour[S, Req, Reply]) FromLeader(e *genleader.Election, msg []byte) []byte {
	sent := parseBroadcast(msg)
	b.agenda.Time = max(b.agenda.Time, sent.time)
	if v, index, isCommand := parseCommand(sent.body); isCommand {
		return b.carryOut(e, sent.id, v, index)
	}
	if w := b.agenda.Waiters[sent.id.takesBack()]; w != nil {
		w.Unconfirmed = false
		b.attendance.update(sent.id.takesBack(), w)
	}
	reply, err := b.apply(e, sent.caller, sent.body)
	if err != nil {
		b.disown(e.Index())
	}
	switch {
	case sent.id != thinCall && !b.callers.owns(sent.id):
		return nil
	case err == nil && b.agenda.Waiters[e.Index()] != nil:
		return waitResult(e.Index())
	}
	return b.result(sent.id, reply, err)
}

// disown notes that nobody waits for the waiter of an entry, if that has one.
func (b *behaviour[S, Req, Reply]) disown(index uint64) {
	if w := b.agenda.Waiters[index]; w != nil {
		w.Caller = genleader.Member{}
		b.attendance.update(index, w)
	}
}

// carryOut applies a command: see waiter.
func (b *behaviour[S, Req, Reply]) carryOut(e *genleader.Election, id callID, v verb, index uint64) (result []byte) {
	switch w := b.agenda.Waiters[index]; {
	case v == timerVerb:
		if t, has := b.agenda.firstTimer(); has && !t.At.After(time.Unix(0, b.agenda.Time)) {
			b.agenda.cancelTimer(t.name)
			if _, err := b.apply(e, genleader.Member{}, t.Request); err != nil {
				e.Logger().Warn("the request of a timer has failed", slog.String("key", t.name), slog.Any("err", err))
			}
		}
		return nil
	case w == nil:
	case v != dismissVerb && w.Result != nil:
		if !w.Collected {
			w.Collected = true
			w.Unconfirmed = id == confirmingCall
			b.attendance.update(index, w)
		}
		return bytes.Clone(w.Result)
	case v == collectVerb:
		return waitResult(index)
	default:
		delete(b.agenda.Waiters, index)
		b.attendance.update(index, nil)
		if !w.Collected {
			b.giveUp(e, w.Caller, w.IfGivenUp)
		}
	}
	return []byte{noWaiterTag}
}

// giveUp applies the request of a caller that has taken no answer.
func (b *behaviour[S, Req, Reply]) giveUp(e *genleader.Election, caller genleader.Member, request []byte) {
	if _, err := b.apply(e, caller, request); err != nil {
		e.Logger().Warn("the request for a caller that has given up has failed", slog.String("member", caller.Name), slog.Any("err", err))
	}
	b.disown(e.Index())
}

// apply ends the group on a member that cannot read a request, because the others apply it.
func (b *behaviour[S, Req, Reply]) apply(e *genleader.Election, caller genleader.Member, body []byte) (reply Reply, err error) {
	var request Req
	if err := decode(body, &request); err != nil {
		panic(fmt.Errorf("replicated: this program cannot read the request of entry %d: %w", e.Index(), err))
	}
	b.hasAppliedInPart = !b.hasDigested
	version := b.versions[e.Version()-1]
	b.mu.Lock()
	defer b.mu.Unlock()
	defer func() {
		if v := recover(); v != nil {
			err = &process.PanicError{Value: v, Stack: process.TakeStack()}
			e.Logger().Error("apply panicked", slog.Any("reason", v), slog.String("stack", string(debug.Stack())))
			b.notePanic(e.Version(), e.Index(), v)
		}
	}()
	if version.plain != nil {
		return version.plain(b.state, request)
	}
	return version.ofEntry(&Entry[Req, Reply]{Index: e.Index(), Time: time.Unix(0, b.agenda.Time).UTC(), Caller: caller, of: &b.machine}, b.state, request)
}
