package gdict

import (
	"iter"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/gdict/internal/coverage"
	"github.com/gendac/gendac/gdict/internal/wire"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

// pageBytes is how much of the dictionary the leader reads for the pages of one excerpt, or for one query. The last entry may go beyond it.
const pageBytes = 1 << 20

// An excerpter gathers, on the leader, what one pull of a thin member is to be answered with.
type excerpter struct {
	dict    *Dict
	set     coverage.Set
	watched []string
	since   uint64 // the revision that the member has
	rev     uint64 // up to which the feed has been gone through

	changes []Event
	size    uint64 // of the changes
	edited  []byte
	urgent  bool
	restart bool
}

// Excerpts implements genleader.Divisible.
func (b *behaviour) Excerpts(data []byte) func(force bool) []byte {
	wants := &wire.Wants{}
	if proto.Unmarshal(data, wants) != nil {
		return func(bool) []byte { return nil } // the member gets no lease
	}
	x := &excerpter{dict: b.dict, since: wants.GetRev(), rev: wants.GetRev()}
	for _, p := range wants.GetParts() {
		part := coverage.Part{ID: p.GetId(), Prefix: string(p.GetPrefix()), Containing: p.GetContaining(), Next: string(p.GetNext()), Loaded: p.GetLoaded()}
		if p.GetWithoutData() {
			part.WithoutData = b.dict.layout
		}
		x.set.Parts = append(x.set.Parts, part)
	}
	for _, key := range wants.GetHeld() {
		x.set.Held = append(x.set.Held, string(key))
	}
	for _, prefix := range wants.GetWatched() {
		x.watched = append(x.watched, string(prefix))
	}
	return x.next
}

var _ genleader.NewsCounter = (*behaviour)(nil)

// News spares the leader a look at every parked pull: see genleader.Divisible.
func (b *behaviour) News() uint64 {
	b.dict.mu.Lock()
	defer b.dict.mu.Unlock()
	return b.dict.feed.news
}

func (x *excerpter) next(force bool) []byte {
	s := x.gather()
	loading := x.set.Loading()
	if !force && !x.urgent && loading == 0 && x.size < pageBytes {
		return nil
	}
	e := &wire.Excerpt{Rev: s.rev, Restart: x.restart, Count: uint64(s.tree.Len()), Size: s.size, Edited: x.edited}
	if s.limits != nil {
		e.Limits = encodeLimits(*s.limits)
	}
	for _, c := range x.changes {
		e.Changes = append(e.Changes, &wire.Change{Entry: s.entryOut(c.Entry), Erased: c.Erased})
	}
	for _, p := range x.set.Parts {
		if p.Loaded {
			continue
		}
		rest := View{s}.Scan(Range{Prefix: p.Prefix, From: p.Next})
		if p.WithoutData != nil {
			rest = s.skipping(Range{Prefix: p.Prefix, From: p.Next}, entitydata.SkipData(p.WithoutData))
		}
		page := s.page(rest, pageBytes/uint64(loading), func(e Entry) bool { return x.set.Lists(p, e.Key, e.Value) })
		page.Part = p.ID
		e.Pages = append(e.Pages, page)
	}
	return marshal(e) // never nil, even if it is empty
}

// gather takes the changes since the former call from the feed, and returns the state to which they lead.
func (x *excerpter) gather() *state {
	d := x.dict
	d.mu.Lock()
	defer d.mu.Unlock()
	s, now := d.now.Load(), time.Now()
	d.feed.watch(x.watched, now)
	changes, isKnown := d.feed.after(x.rev, x.set.Parts, &d.past, now)
	for i := 0; isKnown && i < len(changes); i++ {
		x.consider(changes[i].event)
	}
	if !isKnown || x.size > feedBytes {
		x.set, x.changes, x.restart = x.set.Restarted(), nil, true
	}
	x.rev, x.edited = s.rev, d.log.edits.after(x.since)
	return s
}

// consider keeps a change that the member needs.
func (x *excerpter) consider(change Event) {
	if x.set.Selects(change.Key, change.Value) {
		x.set = x.set.After(change.Key, change.Value)
		x.changes = append(x.changes, change)
		x.size += cost(len(change.Key), len(change.Value))
		x.urgent = x.urgent || slices.ContainsFunc(x.watched, func(prefix string) bool { return strings.HasPrefix(change.Key, prefix) })
	}
}

// page reads entries until they have cost a budget, and returns those that are listed.
func (s *state) page(entries iter.Seq[Entry], budget uint64, lists func(Entry) bool) *wire.Page {
	page, read := &wire.Page{}, uint64(0)
	for e := range entries {
		if read > budget && e.Key != "" {
			page.Next = []byte(e.Key)
			break
		}
		read += cost(len(e.Key), len(e.Value))
		if lists(e) {
			page.Entries = append(page.Entries, s.entryOut(e))
		}
	}
	return page
}

// entryOut gives an entry the owner that its key has now. Of several changes of one key, readers see only the last one's.
func (s *state) entryOut(e Entry) *wire.Entry {
	return &wire.Entry{Key: []byte(e.Key), Value: e.Value, Rev: e.Rev, Owner: ownerMessage(s.ownerOf(e.Key))}
}
