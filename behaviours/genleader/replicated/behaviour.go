package replicated

import (
	"bytes"
	"fmt"
	"log/slog"
	"reflect"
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
	history   history
	repeats   repeats
	gauge     gauge
	whenFull  func(Req) bool // may be nil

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
	b := blankBehaviour(versions)
	b.agreement, b.onDown = agreementOf[S, Req](), onDown
	b.leader.nextSweep = time.Now()
	return b
}

// blankBehaviour has the state with which a group begins, and what step needs. It has no types in effect, and so undoes nothing.
func blankBehaviour[S, Req, Reply any](versions []version[S, Req, Reply]) *behaviour[S, Req, Reply] {
	b := &behaviour[S, Req, Reply]{versions: versions, state: new(S)}
	if state := reflect.ValueOf(b.state).Elem(); state.Kind() == reflect.Map {
		state.Set(reflect.MakeMap(state.Type()))
	}
	b.requests, b.replies, b.callers = codecOf[Req](), codecOf[Reply](), newCallers()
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

// A place is where in the log a broadcast is applied.
type place struct {
	index    uint64
	version  int
	logger   *slog.Logger
	isUndone bool // the entry is applied again, and its function is left out
}

func (b *behaviour[S, Req, Reply]) FromLeader(e *genleader.Election, msg []byte) []byte {
	at, began := place{index: e.Index(), version: e.Version(), logger: e.Logger()}, time.Now()
	b.history.add(at, msg)
	result := b.step(at, msg)
	b.history.work += time.Since(began)
	if b.history.needsCheckpoint() {
		b.tryCheckpoint()
	}
	b.watchSize()
	return result
}

// step applies a broadcast, and calls the function at most once.
func (b *behaviour[S, Req, Reply]) step(at place, msg []byte) []byte {
	sent := parseBroadcast(msg)
	b.agenda.Time = max(b.agenda.Time, sent.time)
	if v, index, isCommand := parseCommand(sent.body); isCommand {
		return b.carryOut(at, sent.id, v, index)
	}
	if w := b.agenda.Waiters[sent.id.takesBack()]; w != nil {
		w.Unconfirmed = false
		b.attendance.update(sent.id.takesBack(), w)
	}
	reply, err := b.apply(at, sent.caller, sent.body)
	if err != nil {
		b.disown(at.index)
	}
	switch {
	case sent.id != thinCall && !b.callers.owns(sent.id):
		return nil
	case err == nil && b.agenda.Waiters[at.index] != nil:
		return waitResult(at.index)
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
func (b *behaviour[S, Req, Reply]) carryOut(at place, id callID, v verb, index uint64) (result []byte) {
	switch w := b.agenda.Waiters[index]; {
	case v == timerVerb:
		if t, has := b.agenda.firstTimer(); has && !t.At.After(time.Unix(0, b.agenda.Time)) {
			b.agenda.cancelTimer(t.name)
			if _, err := b.apply(at, genleader.Member{}, t.Request); err != nil {
				at.logger.Warn("the request of a timer has failed", slog.String("key", t.name), slog.Any("err", err))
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
			b.giveUp(at, w.Caller, w.IfGivenUp)
		}
	}
	return []byte{noWaiterTag}
}

// giveUp applies the request of a caller that has taken no answer.
func (b *behaviour[S, Req, Reply]) giveUp(at place, caller genleader.Member, request []byte) {
	if _, err := b.apply(at, caller, request); err != nil {
		at.logger.Warn("the request for a caller that has given up has failed", slog.String("member", caller.Name), slog.Any("err", err))
	}
	b.disown(at.index)
}

// apply calls the function, and undoes it after a panic. Readers see no state in between.
func (b *behaviour[S, Req, Reply]) apply(at place, caller genleader.Member, body []byte) (reply Reply, err error) {
	if at.isUndone {
		return reply, errUndone
	}
	undoes := b.inEffect.UndoesPanics
	if undoes && b.versions[at.version-1].plain != nil {
		if err := b.repeats.knownPanic(at.version, body); err != nil {
			b.history.markLatestUndone()
			return reply, err
		}
	}
	var request Req
	if err := decode(body, &request); err != nil { // the other members apply it, so this one ends
		panic(fmt.Errorf("replicated: this program cannot read the request of entry %d: %w", at.index, err))
	}
	b.hasAppliedInPart = !b.hasDigested
	b.mu.Lock()
	defer b.mu.Unlock()
	reply, panicked, err := b.callFunction(at, caller, request)
	if panicked && undoes {
		began := time.Now()
		b.undo()
		b.repeats.undone(at.version, body, err, time.Since(began))
	} else {
		b.repeats.applied(body)
	}
	b.announceWaiters()
	return reply, err
}

func (b *behaviour[S, Req, Reply]) callFunction(at place, caller genleader.Member, request Req) (reply Reply, panicked bool, err error) {
	defer func() {
		if v := recover(); v != nil {
			panicked, err = true, &process.PanicError{Value: v, Stack: process.TakeStack()}
			at.logger.Error("apply panicked", slog.Any("reason", v), slog.String("stack", string(debug.Stack())))
			b.notePanic(at.version, at.index, v)
		}
	}()
	if version := b.versions[at.version-1]; version.plain != nil {
		reply, err = version.plain(b.state, request)
	} else {
		entry := &Entry[Req, Reply]{Index: at.index, Time: time.Unix(0, b.agenda.Time).UTC(), Caller: caller, of: &b.machine}
		reply, err = version.ofEntry(entry, b.state, request)
	}
	return reply, false, err
}
