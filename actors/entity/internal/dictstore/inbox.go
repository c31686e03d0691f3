package dictstore

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// Inbox implements storage.Store.
func (s *Store) Inbox(ctx context.Context, q storage.InboxQuery) ([]storage.Message, error) {
	r := inboxRead{InboxQuery: q, store: s, view: s.dict.View(), inbox: PrefixOf(q.To.Group).inbox(q.To.Key), until: timing.Micros(q.Until)}
	r.fetch(ctx, r.unnamedRange(), r.namedRange(firstBudget))
	var page []storage.Message
	for e := range r.view.Scan(r.unnamedRange()) {
		page = r.add(page, e)
	}
	page = append(page, r.named(ctx)...)
	if r.err != nil {
		return nil, r.err
	}
	slices.SortFunc(page, inboxOrder)
	return page[:min(len(page), q.Limit)], nil
}

func inboxOrder(a, b storage.Message) int {
	return cmp.Or(cmp.Compare(timing.Micros(a.Due), timing.Micros(b.Due)), strings.Compare(idOfRef(a.Ref), idOfRef(b.Ref)))
}

// An inboxRead answers one query from one view. On a thin member, each step fetches its own.
type inboxRead struct {
	storage.InboxQuery
	store *Store
	view  gdict.View
	err   error  // why a fetch has failed; the view is empty from then on
	inbox string // the prefix of the key's messages
	until uint64

	looked int // at so many entries, for named messages
}

// fetch makes the view have some ranges.
func (r *inboxRead) fetch(ctx context.Context, ranges ...gdict.Range) {
	if r.store.IsRemote() && r.err == nil {
		r.view, r.err = r.store.snapshot(ctx, ranges...)
	}
}

// add appends an entry of the inbox to a page, if the query asks for it.
func (r *inboxRead) add(page []storage.Message, e gdict.Entry) []storage.Message {
	if due, _ := binary.Uvarint(e.Value); due > r.until {
		return page
	}
	m := decodeStored(r.To, e.Key[len(r.inbox):], e)
	if r.After != nil && inboxOrder(*r.After, m) >= 0 {
		return page
	}
	return append(page, m)
}

func (r *inboxRead) unnamedRange() gdict.Range {
	all := r.inbox + unnamedID
	rest := gdict.Range{Prefix: all, To: all + Hex(r.until+1), Limit: r.Limit}
	if r.After != nil {
		rest.From = all + Hex(timing.Micros(r.After.Due))
		if key := r.inbox + idOfRef(r.After.Ref); strings.HasPrefix(key, rest.From) {
			rest.From = key + "\x00"
		}
	}
	return rest
}

// firstBudget is the number of entries that the first search for named messages reads.
const firstBudget = 16

func (r *inboxRead) namedRange(budget int) gdict.Range {
	return gdict.Range{Prefix: r.inbox + namedID, Limit: budget}
}

// named returns at least the named messages that belong into the page. The inbox has them among those that are not due, and the index
// among those of other keys. So it tries both ways in turn with a growing budget, and costs about as much as the shorter one.
func (r *inboxRead) named(ctx context.Context) []storage.Message {
	for budget := firstBudget; ; {
		if page, isWhole := r.namedInInbox(budget); isWhole {
			return page
		}
		if page, isWhole := r.namedInIndex(ctx, budget); isWhole {
			return page
		}
		budget *= 4
		r.fetch(ctx, r.namedRange(budget))
	}
}

func (r *inboxRead) namedInInbox(budget int) (page []storage.Message, isWhole bool) {
	for e := range r.view.Scan(r.namedRange(budget)) {
		budget--
		r.looked++
		page = r.add(page, e)
	}
	return page, budget > 0
}

func (r *inboxRead) namedInIndex(ctx context.Context, budget int) (page []storage.Message, isWhole bool) {
	keys := PrefixOf(r.To.Group)
	index, ours := keys.Index(), "/"+sized(r.To.Key)
	rest := gdict.Range{Prefix: index, From: index + Hex(1), To: index + Hex(r.until+1), Limit: budget}
	if r.After != nil {
		rest.From = max(rest.From, keys.wake(r.After.Due, r.To.Key)+idOfRef(r.After.Ref))
	}
	r.fetch(ctx, rest)
	var found []string
	for wake := range r.view.Scan(rest) {
		budget--
		r.looked++
		id, isOurs := strings.CutPrefix(wake.Key[min(len(wake.Key), len(index)+hexDigits):], ours)
		if isOurs && strings.HasPrefix(id, namedID) {
			found = append(found, r.inbox+id)
		}
	}
	if budget == 0 && len(found) < r.Limit {
		return nil, false
	}
	page = r.indexed(ctx, found)
	return page, budget > 0 || len(page) >= r.Limit
}

// indexed returns a page of the messages under some keys, which the view has in its index. A message that was replaced since is left out,
// because its place in the order is another.
func (r *inboxRead) indexed(ctx context.Context, keys []string) (page []storage.Message) {
	asOf := r.view.Rev()
	for len(keys) > 0 && len(page) < r.Limit && r.err == nil {
		some := keys[:min(len(keys), r.Limit+1)] // the first may be that of InboxQuery.After
		keys = keys[len(some):]
		if r.store.IsRemote() {
			r.view, r.err = r.store.viewWith(ctx, some...)
		}
		for _, key := range some {
			if e, has := r.view.Find(key); has && e.Rev <= asOf {
				page = r.add(page, e)
			}
		}
	}
	return page
}
