package gdict

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/gendac/gendac/gdict/internal/coverage"
	"github.com/gendac/gendac/gdict/internal/hook"
)

// thinWith makes a dictionary that has only these parts at first.
func thinWith(parts ...hook.Part) Option {
	return func(s *settings) { s.thin, s.parts = true, append(s.parts, parts...) }
}

// warningsTo says where a thin dictionary warns of reads. The default is slog.Default().
func warningsTo(logger *slog.Logger) Option { return func(s *settings) { s.logger = logger } }

// A follower is what a thin dictionary follows.
type follower struct {
	logger   *slog.Logger
	warned   sync.Once
	waiting  sync.Map      // by its *wire.Query, the time.Time at which a read without an error result began
	answered atomic.Uint64 // the latest revision at which a server has answered a read
	remote   remote

	// The rest is guarded by the dictionary's mu.
	set    coverage.Set // of staged, or else of the dictionary's state
	staged *state       // while all parts are loaded anew, readers keep the former state
	pins   map[uint64]*pin
	lastID uint64
	ended  chan struct{}
}

// A pin keeps a part followed.
type pin struct {
	loaded chan struct{} // closed when readers have the part
	users  int           // zero: the part is to be dropped
}

// partial is what the state of a thin dictionary knows about the keys that it lacks.
type partial struct {
	coverage.Set
	count int // of the entries of the whole dictionary
	dict  *Dict
}

// beginThin makes a new dictionary thin. Like any other, it is empty until its member has joined.
func (d *Dict) beginThin(parts []hook.Part, logger *slog.Logger) {
	f := &follower{logger: cmp.Or(logger, slog.Default()), staged: new(emptyState()), pins: map[uint64]*pin{}, ended: make(chan struct{})}
	for _, p := range parts {
		f.lastID++
		f.set.Parts = append(f.set.Parts, coverage.Part{ID: f.lastID, Prefix: p.Prefix, Containing: []byte(p.Containing), Loaded: true})
	}
	d.log.state.partial = &partial{Set: f.set, dict: d}
	f.set = f.set.Restarted()
	f.remote.dict, f.remote.layout = d, d.layout
	d.thin = f
}

// Follow makes the keys under prefix local on a thin member, until stop is called. It returns when they are, or with an error
// when ctx or the group ends first. On any other member it does nothing.
//
// A thin member has only the keys that it follows or watches. Reads of these are local.
// Changes that a watch waits for arrive at once, and others within a heartbeat or with the next write of this member.
//
// Any other read asks the leader, or the other replicas while there is none. It shows their entries at that moment, which may be newer
// than the View, and a long scan sees several moments. Methods with an error result fail with ErrNotFollowed if nobody answers in time.
//
// Methods without one never say "absent" for lack of an answer, so use them for followed keys: the first other use is logged. They wait
// while no replica answers. If the group ends on this member first, they end their goroutine as runtime.Goexit does, or panic in the
// main goroutine.
func (d *Dict) Follow(ctx context.Context, prefix string) (stop func(), err error) {
	if d.thin == nil {
		return func() {}, nil
	}
	return d.follow(ctx, coverage.Part{Prefix: prefix})
}

func (d *Dict) follow(ctx context.Context, part coverage.Part) (stop func(), err error) {
	d.mu.Lock()
	loaded, stop := d.pin(part)
	d.mu.Unlock()
	select {
	case <-loaded:
		return stop, nil
	case <-d.thin.ended:
		err = ErrEnded
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	stop()
	return nil, fmt.Errorf("gdict: follow %s: %w", quoted(part.Prefix), err)
}

// Follows reports whether reads of a key are local. That is always so, except on a thin member.
func (v View) Follows(key string) bool {
	return v.s == nil || v.s.partial == nil || v.s.partial.Has(key)
}

// OnlyFollowed returns a view that has only what a thin member follows, so that all its reads are local. On any other member it is v.
func (v View) OnlyFollowed() View {
	if v.s == nil || v.s.partial == nil {
		return v
	}
	local := *v.s
	local.partial = nil
	return View{&local}
}

// OnlyFollowed makes a watch on a thin member show what the member follows under the prefix, and follow nothing further. Entries that
// it begins to follow show as changes, and those that it ceases to follow as erased. On any other member it changes nothing.
func OnlyFollowed() WatchOption { return func(w *Watch) { w.onlyFollowed = true } }

// pinOf finds or makes the pin of a part. All users of equal parts share one, since each pull names every part. d.mu is held.
func (d *Dict) pinOf(part coverage.Part) *pin {
	f := d.thin
	for _, other := range f.set.Parts {
		if other.Prefix == part.Prefix && other.WithoutData == part.WithoutData && f.pins[other.ID] != nil {
			return f.pins[other.ID]
		}
	}
	f.lastID++
	part.ID = f.lastID
	p := &pin{loaded: make(chan struct{})}
	f.set, f.pins[part.ID] = f.set.With(part), p
	if _, isShown := d.log.state.partial.CoveringPart(part); isShown {
		close(p.loaded)
	}
	return p
}

// pin follows a part until release is called. d.mu is held.
func (d *Dict) pin(part coverage.Part) (loaded <-chan struct{}, release func()) {
	p := d.pinOf(part)
	p.users++
	d.wantsChanged()
	return p.loaded, sync.OnceFunc(func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		p.users--
		d.wantsChanged()
	})
}

func (d *Dict) wantsChanged() {
	if group, _ := d.reaper.attached(); group != nil {
		group.WantsChanged()
	}
}

// watchThin begins a watch when its prefix is loaded, and follows the prefix for as long as the watch lasts. d.mu is held.
func (d *Dict) watchThin(w *Watch) {
	loaded, release := d.pin(coverage.Part{Prefix: w.prefix})
	if isClosed(loaded) {
		d.admitWatch(w)
		go w.pumpAnd(release, d.log.state, nil)
		return
	}
	go func() {
		w.await(loaded)
		d.mu.Lock()
		w.mu.Lock()
		isWanted := !w.over
		if isWanted {
			d.admitWatch(w)
			d.wantsChanged()
		}
		begin := d.log.state
		w.mu.Unlock()
		d.mu.Unlock()
		if isWanted && isClosed(loaded) {
			w.pumpAnd(release, begin, nil)
			return
		}
		release()
		close(w.events) // without Synced, which would say that the prefix has no keys
		close(w.done)
	}()
}

// await returns when a prefix is loaded, or when the watch or the dictionary has ended.
func (w *Watch) await(loaded <-chan struct{}) {
	for {
		select {
		case <-w.settle:
			continue
		case <-loaded:
		case <-w.stop:
		case <-w.dict.thin.ended:
		}
		return
	}
}

func (w *Watch) pumpAnd(release func(), begin state, changes []waiting) {
	defer release()
	w.pump(begin, changes)
}

// pinFrom follows the prefix of a watch that goes on after a revision. A thin member must have followed it since then. d.mu is held.
func (d *Dict) pinFrom(prefix string, rev uint64) (release func(), err error) {
	if d.thin == nil {
		return func() {}, nil
	}
	part, isShown := d.log.state.partial.Covering(prefix)
	switch {
	case !isShown:
		return nil, &CompactedError{Rev: rev, Oldest: max(rev, d.log.state.rev) + 1}
	case rev < part.Since:
		return nil, &CompactedError{Rev: rev, Oldest: part.Since}
	}
	_, release = d.pin(coverage.Part{Prefix: prefix})
	return release, nil
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
