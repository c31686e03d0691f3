package genleader

import (
	"bytes"
	"context"
	"errors"
	"sync"

	"github.com/gendac/gendac/behaviours/genleader/internal/ledger"
	"github.com/gendac/gendac/behaviours/genleader/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
)

// A remote stands in for the actor of a group on a member without a replica.
type remote struct {
	*route
	shell *shell        // a shell without a core, for Election
	turn  chan struct{} // holds a token while a callback runs
	end   func()

	leaderTypes []byte // the types of the leader at the latest read, guarded by turn

	mu    sync.Mutex
	casts []*castBatch // the first is on its way
}

// A castBatch is casts that travel together.
type castBatch struct {
	requests [][]byte
	bytes    int
	sent     chan struct{}
}

// Remote returns a group for a member that holds no replica. Its leader calls and casts go to the leader. ReadIndex copies the leader's state
// into the behaviour if it has changed, so Call then answers from a current state. Of the callbacks, only Restore, HandleCall
// and Terminate run. The View is empty, and Config has Thin set.
func (h *Host) Remote(name string, cfg Config) (*Group, error) {
	if cfg.Leases {
		return nil, errors.New("genleader: Leases: true: a member without a replica gets no lease of such a group")
	}
	g, err := New(h.system, Config{
		Self: h.cfg.Self(), Open: true, Behaviour: cfg.Behaviour, Logger: cfg.Logger, Called: cfg.Called, Host: h,
		Send: func(string, []byte) error { return errNoLink },
	})
	if err := errors.Join(err, checkGroupName(name)); err != nil {
		return nil, err
	}
	life, end := context.WithCancel(h.life)
	g.name = name
	g.cfg.Thin, g.remote = true, &remote{route: h.routeTo(name), shell: &shell{group: g}, turn: make(chan struct{}, 1), end: end}
	_, isTyped := cfg.Behaviour.(ledger.Typed)
	g.remote.hasCallbacks.Store(!isTyped)
	context.AfterFunc(life, func() {
		defer close(g.ended)
		close(g.gone)
		g.remote.turn <- struct{}{}
		defer recoverInto(new(error))
		g.cfg.Behaviour.Terminate(process.ErrNormal)
	})
	return g, nil
}

// inTurn runs callbacks one at a time.
func (r *remote) inTurn(ctx context.Context, callback func(Behaviour, *Election) error) (err error) {
	g := r.shell.group
	select {
	case r.turn <- struct{}{}:
	case <-g.gone:
		return ErrStopped
	case <-ctx.Done():
		return withCause(process.ErrTimeout, context.Cause(ctx))
	}
	defer func() { <-r.turn }()
	defer recoverInto(&err)
	return callback(g.cfg.Behaviour, r.shell.election(0))
}

// ask sends a request behind the casts before it.
func (r *remote) ask(ctx context.Context, bounds Bounds, session uint64, verb wire.Relay_Verb, requests ...[]byte) (*wire.Relayed, error) {
	g := r.shell.group
	switch err := notEnded(ctx); {
	case err != nil:
		return nil, err
	case g.hasGone():
		return nil, ErrStopped
	case bounds.Term != 0: // this member never leads
		return nil, ErrNoLeader
	}
	ctx, cancel := context.WithDeadline(ctx, bounds.deadline(ctx, r.host.system))
	defer cancel()
	r.awaitCasts(ctx)
	return r.sendUnder(ctx, session, verb, g.Applied(), requests...)
}

// read makes the behaviour's state current.
func (r *remote) read(ctx context.Context) (uint64, error) {
	g := r.shell.group
	answer, err := r.ask(ctx, Bounds{}, 0, wire.Relay_READ)
	if err != nil {
		return 0, err
	}
	return answer.GetIndex(), r.inTurn(ctx, func(b Behaviour, _ *Election) error {
		if answer.GetIndex() <= g.Applied() {
			return nil
		}
		state, err := restoreAll(bytes.NewReader(answer.GetData()), b, 0)
		if err != nil {
			return err
		}
		if state.install != nil {
			state.install()
		}
		r.compareTypes(answer.GetTypes())
		g.ledger.Store(new(ledger.Ledger{}.With(&wire.Note{Version: answer.GetVersion()})))
		g.progress.advance(answer.GetIndex())
		return nil
	})
}

// compareTypes warns once if the leader's program does not keep up all fields that this one reads.
func (r *remote) compareTypes(ofLeader []byte) {
	cfg := &r.shell.group.cfg
	typed, is := cfg.Behaviour.(ledger.Typed)
	if is && !bytes.Equal(ofLeader, r.leaderTypes) && typed.HasMoreStateThan(ofLeader) {
		cfg.Logger.Warn("the leader's release has another type of state: fields that it lacks do not change")
	}
	r.leaderTypes = ofLeader
}

// cast queues a request for which the inbox has room.
func (r *remote) cast(request []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if n := len(r.casts); n < 2 || r.casts[n-1].bytes+len(request) > fullBatchBytes {
		r.casts = append(r.casts, &castBatch{sent: make(chan struct{})})
	}
	last := r.casts[len(r.casts)-1]
	last.requests, last.bytes = append(last.requests, request), last.bytes+len(request)
	if len(r.casts) == 1 {
		go r.sendCasts(last)
	}
}

func (r *remote) sendCasts(batch *castBatch) {
	ctx, cancel := context.WithTimeout(r.host.life, waits.Of(r.host.system).Call)
	defer cancel()
	_, _ = r.send(ctx, wire.Relay_CAST, 0, batch.requests...) // a cast without a leader is lost
	r.shell.group.inbox.give(batch.bytes)
	close(batch.sent)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.casts[0], r.casts = nil, r.casts[1:]
	if len(r.casts) > 0 {
		go r.sendCasts(r.casts[0])
	}
}

func (r *remote) awaitCasts(ctx context.Context) {
	r.mu.Lock()
	if len(r.casts) == 0 {
		r.mu.Unlock()
		return
	}
	last := r.casts[len(r.casts)-1]
	r.mu.Unlock()
	select {
	case <-last.sent:
	case <-ctx.Done():
	}
}

// leave gives the queued casts a moment, and ends the group.
func (r *remote) leave(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, findWithin)
	defer cancel()
	r.awaitCasts(ctx)
	r.end()
}
