package entity

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/gendac/gendac/gdict"
)

// Inbox implements Store.
func (s *dictStore) Inbox(_ context.Context, q InboxQuery) ([]Message, error) {
	r := inboxRead{InboxQuery: q, view: s.dict.View(), inbox: prefixOf(q.To.Group).inbox(q.To.Key), until: microsOf(q.Until)}
	page := append(r.unnamed(), r.named()...)
	slices.SortFunc(page, inboxOrder)
	return page[:min(len(page), q.Limit)], nil
}

func inboxOrder(a, b Message) int {
	return cmp.Or(cmp.Compare(microsOf(a.Due), microsOf(b.Due)), strings.Compare(idOfRef(a.Ref), idOfRef(b.Ref)))
}

// An inboxRead answers one query from one view.
type inboxRead struct {
	InboxQuery
	view  gdict.View
	inbox string // the prefix of the key's messages
	until uint64

	looked int // at so many entries, for named messages
}

// add appends an entry of the inbox to a page, if the query asks for it.
func (r *inboxRead) add(page []Message, e gdict.Entry) []Message {
	if due, _ := binary.Uvarint(e.Value); due > r.until {
		return page
	}
	m := decodeStored(r.To, e.Key[len(r.inbox):], e)
	if r.After != nil && inboxOrder(*r.After, m) >= 0 {
		return page
	}
	return append(page, m)
}

func (r *inboxRead) unnamed() (page []Message) {
	all := r.inbox + unnamedID
	rest := gdict.Range{Prefix: all, To: all + hexOf(r.until+1), Limit: r.Limit}
	if r.After != nil {
		rest.From = all + hexOf(microsOf(r.After.Due))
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
func (r *inboxRead) named() []Message {
	for budget := 16; ; budget *= 4 {
		if page, isWhole := r.namedInInbox(budget); isWhole {
			return page
		}
		if page, isWhole := r.namedInIndex(budget); isWhole {
			return page
		}
	}
}

func (r *inboxRead) namedInInbox(budget int) (page []Message, isWhole bool) {
	for e := range r.view.Scan(gdict.Range{Prefix: r.inbox + namedID, Limit: budget}) {
		budget--
		r.looked++
		page = r.add(page, e)
	}
	return page, budget > 0
}

func (r *inboxRead) namedInIndex(budget int) (page []Message, isWhole bool) {
	keys := prefixOf(r.To.Group)
	index, ours := keys.index(), "/"+sized(r.To.Key)
	rest := gdict.Range{Prefix: index, From: index + hexOf(1), To: index + hexOf(r.until+1), Limit: budget}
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
