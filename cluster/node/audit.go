package node

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
)

const (
	keepEvery  = time.Second     // calls are stored at most so often
	keepWithin = 5 * time.Second // for one attempt to store them
	leaveAudit = time.Second     // for the last attempt of a member that leaves
	maxWaiting = 128             // calls that wait to be stored
	maxAlike   = 16              // of one kind; the last one stands for those that follow
)

// An audit stores who has given orders by way of this member, after the fact and for all members to read.
type audit struct {
	node    *Node
	news    chan struct{}
	storing chan struct{} // holds a token while calls are being stored
	batch   []model.Call  // that are being stored; guarded by storing

	mu      sync.Mutex
	waiting []model.Call
}

func newAudit(n *Node) *audit {
	return &audit{node: n, news: make(chan struct{}, 1), storing: make(chan struct{}, 1)}
}

// Audit implements adminserver.Backend.
func (b backend) Audit() adminserver.Audit { return b.audit }

// Record implements adminserver.Audit. Writes of the dictionary and calls of entities may be many, so the log has them as details.
func (a *audit) Record(c model.Call) {
	level := slog.LevelInfo
	if strings.HasPrefix(c.Procedure, "Dictionary/") || c.Procedure == "Entities/Call" {
		level = slog.LevelDebug
	}
	a.node.cfg.Logger.Log(context.Background(), level, "order", slog.String("what", strings.TrimSpace(c.Procedure+" "+c.Of)),
		slog.String("caller", c.Caller.Who+", "+c.Caller.From), slog.String("by", c.By), slog.String("reason", c.Why), slog.String("result", c.Result))
	a.mu.Lock()
	a.waiting = queued(a.waiting, c)
	a.mu.Unlock()
	a.ring()
}

func (a *audit) ring() {
	select {
	case a.news <- struct{}{}:
	default: // there is news already
	}
}

// queued adds a call to those that wait. When there are many, one stands for others of its kind; if there is none of its kind, the log alone
// has the call.
func queued(waiting []model.Call, c model.Call) []model.Call {
	alike, last := 0, 0
	for i, w := range waiting {
		if store.KindOf(w) == store.KindOf(c) {
			alike, last = alike+1, i
		}
	}
	if alike < maxAlike && len(waiting) < maxWaiting {
		return append(waiting, c)
	}
	if alike > 0 {
		waiting[last].More++
	}
	return waiting
}

// Calls implements adminserver.Audit.
func (a *audit) Calls(context.Context) ([]model.Call, error) {
	if err := a.node.Joined(); err != nil {
		return nil, err
	}
	return store.Calls(a.node.core.OwnDict(), a.node.core.Records().Wishes()), nil
}

// run stores what is recorded until the member has ended.
func (a *audit) run() {
	for failed := false; ; {
		select {
		case <-a.news:
		case <-a.node.Done():
			return
		}
		ctx, cancel := context.WithTimeout(context.Background(), keepWithin)
		err := a.flush(ctx)
		cancel()
		if err != nil && !failed && !a.node.core.Stopping() {
			a.node.cfg.Logger.Warn("the latest entries of the audit are not stored yet", slog.Any("err", err))
		}
		failed = err != nil
		select {
		case <-time.After(keepEvery):
		case <-a.node.Done():
			return
		}
	}
}

// flush stores what waits, and first what an earlier attempt has left. Those calls may be stored already, so they stay as they are.
func (a *audit) flush(ctx context.Context) error {
	select {
	case a.storing <- struct{}{}:
		defer func() { <-a.storing }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	for range 2 {
		if len(a.batch) == 0 {
			a.mu.Lock()
			a.batch, a.waiting = a.waiting, nil
			a.mu.Unlock()
		}
		if err := store.KeepCalls(ctx, a.node.core.OwnDict(), a.batch); err != nil {
			a.ring()
			return err
		}
		a.batch = nil
	}
	return nil
}

// leave stores what waits before the member leaves its group.
func (a *audit) leave(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, leaveAudit)
	defer cancel()
	if err := a.flush(ctx); err != nil {
		a.node.cfg.Logger.Warn("the latest entries of the audit are not stored; only this log has them", slog.Any("err", err))
	}
}
