package gdict

import (
	"bytes"
	"slices"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/gdict/internal/wire"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

// An edit is a write of an entity's state by anybody but a unit, such as an operator. A thin member does not follow the state, so each excerpt
// names the buckets of keys that have been edited. The live entities of such a bucket look at their records again.

// editBuckets is part of the protocol.
const editBuckets = 256

// editMark is a key that is never stored. A transaction on the condition of its absence is no commit of a unit, even under a guard.
const editMark = "\x00edit"

// markEdit adds that condition to a transaction of Dict.Txn that may change an entity, if the limits have room. Units commit with Combine.
func markEdit(t txn, layout entitydata.Layout, l limits) txn {
	if layout.Root() == "" || !changes(t, layout.Root()) {
		return t
	}
	marked := t
	marked.ifs = append(slices.Clip(t.ifs), revIs{key: []byte(editMark)})
	if l.check(marked) != nil {
		return t
	}
	return marked
}

// editBucketOf is false for a key that is no state.
func editBucketOf(layout entitydata.Layout, key string) (bucket uint64, isState bool) {
	hash, isState := layout.StateHash(key)
	return hash % editBuckets, isState
}

// editRevs are a replica's revisions of the latest edit in each bucket.
type editRevs struct {
	layout   entitydata.Layout // nil in a replica that is not installed
	byBucket map[uint64]uint64
	latest   uint64
	floor    uint64 // edits up to this revision came with a snapshot, and are not known
}

// note takes the changes of a command.
func (e *editRevs) note(c command, l *limits, changes []change) {
	if e.layout == nil || len(changes) == 0 || isFenced(c, l) {
		return
	}
	for _, changed := range changes {
		if bucket, isState := editBucketOf(e.layout, changed.entry.Key); isState {
			if e.byBucket == nil {
				e.byBucket = map[uint64]uint64{}
			}
			e.byBucket[bucket], e.latest = changed.entry.Rev, changed.entry.Rev
		}
	}
}

// isFenced reports whether a command is like the commit of a unit: a transaction under a guard. Combine turns guards into conditions, on
// keys of the reserve.
func isFenced(c command, l *limits) bool {
	t, isTxn := c.op.(txn)
	isGuard := func(c cond) bool {
		key, _ := c.about()
		return l.prefix != "" && bytes.HasPrefix(key, []byte(l.prefix))
	}
	isMark := func(c cond) bool {
		key, _ := c.about()
		return string(key) == editMark
	}
	isGuarded := c.guard != nil || slices.ContainsFunc(t.ifs, isGuard)
	return isTxn && isGuarded && !slices.ContainsFunc(t.ifs, isMark)
}

// after returns the buckets that may have been edited since a revision. It is never nil.
func (e *editRevs) after(rev uint64) []byte {
	buckets := []byte{}
	for bucket := uint64(0); bucket < editBuckets && max(e.latest, e.floor) > rev; bucket++ {
		if max(e.byBucket[bucket], e.floor) > rev {
			buckets = append(buckets, byte(bucket))
		}
	}
	return buckets
}

// editTimes say when a thin member last heard of an edit in each bucket.
type editTimes struct {
	layout entitydata.Layout
	heard  [editBuckets]atomic.Pointer[time.Time]
}

// hear notes the buckets that an excerpt names.
func (t *editTimes) hear(e *wire.Excerpt) {
	now := time.Now()
	for _, bucket := range e.GetEdited() {
		t.heard[bucket].Store(&now)
	}
}

// EditedAt implements entitydata.Remote.
func (t *editTimes) EditedAt(key string) time.Time {
	bucket, _ := editBucketOf(t.layout, key)
	if at := t.heard[bucket].Load(); at != nil {
		return *at
	}
	return time.Time{}
}
