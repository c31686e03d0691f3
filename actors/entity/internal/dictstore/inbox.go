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
func (s *Store) Inbox(_ context.Context, q storage.InboxQuery) ([]storage.Message, error) {
	r := inboxRead{InboxQuery: q, view: s.dict.View(), inbox: PrefixOf(q.To.Group).inbox(q.To.Key), until: timing.Micros(q.Until)}
	page := append(r.unnamed(), r.named()...)
	slices.SortFunc(page, inboxOrder)
	return page[:min(len(page), q.Limit)], nil
}

func inboxOrder(a, b storage.Message) int {
	return cmp.Or(cmp.Compare(timing.Micros(a.Due), timing.Micros(b.Due)), strings.Compare(idOfRef(a.Ref), idOfRef(b.Ref)))
}

// An inboxRead answers one query from one view.
type inboxRead struct {
	storage.InboxQuery
	view  gdict.View
	inbox string // the prefix of the key's messages
	until uint64

	looked int // at so many entries, for named messages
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

func (r *inboxRead) unnamed() (page []storage.Message) {
	all := r.inbox + unnamedID
	rest := gdict.Range{Prefix: all, To: all + Hex(r.until+1), Limit: r.Limit}
	if r.After != nil {
		rest.From = all + Hex(timing.Micros(r.After.Due))
		if key := r.inbox + idOfRef(r.After.Ref); strings.HasPrefix(key, rest.From) {
			rest.From = key + "\x00"
		}
	}
	for e := range r.view.Scan(rest) {
		page = r.add(page, e)
	}
	return page
}

// named returns at least the named messages that belong into the page. The inbox has them among those that are not due, and the index
// among those of other keys. So it tries both ways in turn with a growing budget, and costs about as much as the shorter one.
func (r *inboxRead) named() []storage.Message {
	for budget := 16; ; budget *= 4 {
		if page, isWhole := r.namedInInbox(budget); isWhole {
			return page
		}
		if page, isWhole := r.namedInIndex(budget); isWhole {
			return page
		}
	}
}

func (r *inboxRead) namedInInbox(budget int) (page []storage.Message, isWhole bool) {
	for e := range r.view.Scan(gdict.Range{Prefix: r.inbox + namedID, Limit: budget}) {
		budget--
		r.looked++
		page = r.add(page, e)
	}
	return page, budget > 0
}

func (r *inboxRead) namedInIndex(budget int) (page []storage.Message, isWhole bool) {
	keys := PrefixOf(r.To.Group)
	index, ours := keys.Index(), "/"+sized(r.To.Key)
	rest := gdict.Range{Prefix: index, From: index + Hex(1), To: index + Hex(r.until+1), Limit: budget}
	if r.After != nil {
		rest.From = max(rest.From, keys.wake(r.After.Due, r.To.Key)+idOfRef(r.After.Ref))
	}
	for wake := range r.view.Scan(rest) {
		budget--
		r.looked++
		id, isOurs := strings.CutPrefix(wake.Key[min(len(wake.Key), len(index)+hexDigits):], ours)
		if !isOurs || !strings.HasPrefix(id, namedID) {
			continue
		}
		if e, has := r.view.Find(r.inbox + id); has {
			page = r.add(page, e)
		}
		if len(page) >= r.Limit {
			return page, true
		}
	}
	return page, budget > 0
}
