package genleader

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/behaviours/genleader/internal/grouptime"
	"github.com/gendac/gendac/behaviours/genleader/internal/leases"
	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/lease"
)

// A Group is this member's handle of a group. Its methods are safe for any goroutine.
type Group struct {
	cfg      Config
	member   atomic.Pointer[Member] // Self, or what it became: see Member
	hub      *Hub                   // nil: the group has its links to itself
	name     string                 // on the hub
	remote   *remote                // nil: the member has a replica
	raftID   uint64
	kept     *Stored
	restored restored // the state of what was kept
	lease    *lease.Lease
	view     atomic.Pointer[View]
	system   *actor.ActorSystem
	spawned  atomic.Bool
	pid      atomic.Pointer[actor.PID]
	seq      atomic.Uint64
	inbox    inbox
	arrivals arrivals
	renewals renewalFrames
	waiters  sync.Pool // at whose channels nobody sends any more

	questions    atomic.Int64 // the questions that the actor has not taken: see ask
	relayedCasts atomic.Int64 // the casts of thin members whose outcome is not known yet

	gone   chan struct{} // closed when the actor has ended and answers nobody any more
	ended  chan struct{} // closed when the storage is closed, too
	reason atomic.Pointer[error]

	clock      grouptime.Clock
	pulse      pulse
	takesOrder atomic.Bool
	lastOrder  atomic.Uint64 // the id of the latest operator's order that was applied from the log

	progress  progress
	ledger    atomic.Pointer[ledger.Ledger] // sum of the ledger entries that are applied
	diverged  atomic.Pointer[error]
	nominated atomic.Pointer[nominated] // the latest, in effect or about to be
	timing    atomic.Pointer[Timing]    // in effect
	wanted    atomic.Pointer[Timing]    // of the latest SetTiming
}

// New checks cfg and returns a group that starts when an actor is spawned from its Props. Use it only without a gendac member, over a
// transport of your own. On a member, prefer replicated.Of or [Of].
func New(system *actor.ActorSystem, cfg Config) (*Group, error) {
	if err := cfg.complete(); err != nil {
		return nil, err
	}
	held := lease.New(cfg.Suspended, cfg.Timing.Lease/leases.SuspendShare)
	g := &Group{cfg: cfg, lease: held, system: system, gone: make(chan struct{}), ended: make(chan struct{})}
	g.member.Store(&cfg.Self)
	if typed, is := cfg.Behaviour.(ledger.Typed); is {
		typed.Attach(typedGroup{callCounter{g}})
	}
	if cfg.declared { // the replicas of one process follow each other, and no two of their calls may have the same From
		g.seq.Store(cfg.Self.Incarnation)
	}
	g.view.Store(&View{})
	g.timing.Store(&cfg.Timing)
	g.nominated.Store(&nominated{candidates: cfg.Candidates, maxVoters: cfg.MaxVoters})
	g.arrivals.letRun = runtime.Gosched
	if err := g.load(); err != nil {
		return nil, err
	}
	return g, nil
}

// Member returns this process as the group knows it. That is Config.Self, unless the clock was behind at the start: the incarnation
// is then raised above the predecessor's. The result is final once a leader has granted this member a lease or has taken a call from
// it.
func (g *Group) Member() Member { return *g.member.Load() }

// load reads what an earlier process of this member kept.
func (g *Group) load() error {
	if g.cfg.SnapshotBytes <= 0 {
		g.cfg.SnapshotBytes = 64 << 20
	}
	if g.cfg.Storage == nil {
		return nil
	}
	kept, err := g.cfg.Storage.Load()
	if err == nil {
		err = kept.Settle()
	}
	if err == nil && kept.Snapshot != nil {
		g.restored, err = restoreFrom(kept.OpenImage, g.cfg.Behaviour)
		g.restored.unnoted = g.restored.unnoted && kept.base() >= seedIndex // the first snapshot is from before any broadcast
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrStorage, err)
	}
	if g.raftID = g.cfg.Storage.ID(); !kept.Empty() {
		g.kept = kept
	}
	return nil
}

func restoreFrom(open func() (io.ReadCloser, error), b Behaviour) (_ restored, err error) {
	image, err := open()
	if err != nil {
		return restored{}, err
	}
	defer func() { err = errors.Join(err, image.Close()) }()
	from := bufio.NewReader(image)
	broadcasts, err := readBroadcasts(from)
	if err == nil {
		err = checkVersion(b, ledgerAfter(broadcasts))
	}
	if err != nil {
		return restored{}, err
	}
	read, err := restoreAll(from, b, 0)
	read.broadcasts = broadcasts
	return read, err
}

// View is what this member knows of the group now.
func (g *Group) View() View { return *g.view.Load() }

// Lease is this member's permission to act. It never holds in a group without Config.Leases.
func (g *Group) Lease() *lease.Lease { return g.lease }

// Config is a copy of what the group was made with, with its defaults.
func (g *Group) Config() Config { return g.cfg }

// Done is closed when the group has ended on this member; Err then says why.
func (g *Group) Done() <-chan struct{} { return g.ended }

// Err is nil while the group runs and after an orderly Leave.
func (g *Group) Err() error {
	if reason := g.reason.Load(); reason != nil {
		return *reason
	}
	return nil
}

// Deliver takes a frame that a peer's Send sent. Frames of one peer must come in order. It drops the frame while 64 MiB
// wait for the group's turn.
func (g *Group) Deliver(from Member, frame []byte) {
	if g.pid.Load() == nil || g.hasGone() || !g.inbox.take(len(frame)) {
		return
	}
	m := frameMessage{from: from, frame: frame}
	if g.cfg.Leases {
		m = g.renewals.add(m)
	}
	if !g.tell(m) {
		g.inbox.give(len(frame))
	}
}

// LinkUp tells the group that the transport has a link to a peer.
func (g *Group) LinkUp(who Member) { g.tell(linkUp{who}) }

// LinkDown tells the group that the link to a peer is lost. Refused means that the peer's process is known to be gone.
func (g *Group) LinkDown(who Member, refused bool) { g.tell(linkDown{who, refused}) }

// Leave hands leadership over, waits a moment for the calls and casts under way, says goodbye and ends the group on this member.
func (g *Group) Leave(ctx context.Context) error {
	g.tell(arrivalsWait{}) // what the caller has cast before goes first
	leaves := g.tell(leaving{})
	if g.remote != nil {
		g.remote.leave(ctx)
	} else if !leaves && g.pid.Load() == nil {
		return nil
	}
	ctx, cancel := g.untilStuck(ctx)
	defer cancel()
	select {
	case <-g.ended:
		if !leaves {
			return nil // it had ended before
		}
		return g.Err()
	case <-ctx.Done():
		return fmt.Errorf("genleader: leaving: %w", context.Cause(ctx))
	}
}

// ProvenEnd is Hub.ProvenEnd for this group alone, and also for a process that this member has never been linked to. Call it on the
// leader, in each term.
func (g *Group) ProvenEnd(who Member) { g.tell(provenEnd{who}) }

// mayHibernate says whether this member may hibernate: somebody else watches its links, and nobody needs leases.
func (g *Group) mayHibernate() bool { return g.hub != nil && !g.cfg.Leases }

func (g *Group) hasGone() bool {
	select {
	case <-g.gone:
		return true
	default:
		return false
	}
}

func (g *Group) tell(msg any) bool {
	pid := g.pid.Load()
	if pid == nil || g.hasGone() {
		return false
	}
	g.system.Root.Send(pid, msg)
	return true
}

type (
	frameMessage struct {
		from  Member
		frame []byte
		taken *atomic.Bool // its heartbeats and answers; nil if the renewer does not know the frame
	}
	localCall struct {
		request any
		answer  chan localAnswer
	}
	localAnswer struct {
		reply any
		err   error
	}
	localCast struct{ msg any }
)

// progress is how far this member has applied the log, for readers of any goroutine.
type progress struct {
	applied atomic.Uint64
	fresh   atomic.Pointer[time.Time]
	hasRead atomic.Bool  // a ReadIndex has succeeded
	waiters atomic.Int64 // length of waiting, which the one that applies looks at without the lock

	mu      sync.Mutex
	waiting []*waiter
}

type waiter struct {
	index   uint64
	reached chan struct{}
}

func (p *progress) freshen(asOf time.Time) { p.fresh.Store(&asOf) }

// hasCaughtUp reports whether a heartbeat or a read has ever shown this member to be up to date. Readiness goes by a read, which may come first.
func (p *progress) hasCaughtUp() bool { return p.fresh.Load() != nil || p.hasRead.Load() }

func (p *progress) advance(index uint64) {
	if index <= p.applied.Load() {
		return
	}
	p.applied.Store(index)
	if p.waiters.Load() == 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.waiting = slices.DeleteFunc(p.waiting, func(w *waiter) bool {
		if w.index <= index {
			close(w.reached)
		}
		return w.index <= index
	})
	p.waiters.Store(int64(len(p.waiting)))
}

// await returns a channel that is closed when index is applied, and what to do when nobody waits for it any more; no
// channel if it is applied already.
func (p *progress) await(index uint64) (reached <-chan struct{}, forget func()) {
	if p.applied.Load() >= index {
		return nil, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	w := &waiter{index: index, reached: make(chan struct{})}
	p.waiting = append(p.waiting, w)
	p.waiters.Store(int64(len(p.waiting)))
	if p.applied.Load() >= index { // advance may not have seen that somebody waits
		p.waiting = p.waiting[:len(p.waiting)-1]
		p.waiters.Store(int64(len(p.waiting)))
		return nil, nil
	}
	return w.reached, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.waiting = slices.DeleteFunc(p.waiting, func(other *waiter) bool { return other == w })
		p.waiters.Store(int64(len(p.waiting)))
	}
}
