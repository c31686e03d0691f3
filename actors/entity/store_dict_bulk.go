package entity

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"strconv"
	"strings"
	"sync"

	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/gdict"
)

var _ ReplyLister = (*dictStore)(nil)

// Keys implements BulkStore.
func (s *dictStore) Keys(_ context.Context, q KeyQuery) (page []string, err error) {
	keys := prefixOf(q.Group)
	for e := range s.dict.View().Scan(gdict.Range{Prefix: keys.state(q.Prefix), From: keys.state(q.From), Limit: q.Limit}) {
		page = append(page, e.Key[len(keys.state("")):])
	}
	return page, nil
}

// Messages implements BulkStore.
func (s *dictStore) Messages(_ context.Context, q MessageQuery) (page []Message, err error) {
	var from string
	if q.After != nil {
		from = prefixOf(q.Group).inbox(q.After.To.Key) + idOfRef(q.After.Ref) + "\x00"
	}
	for m := range messagesIn(s.dict.View(), q.Group, from) {
		if page = append(page, m); len(page) == q.Limit {
			break
		}
	}
	return page, nil
}

// Replies implements ReplyLister. It leaves out the replies of release 0.3, which have no time.
func (s *dictStore) Replies(_ context.Context, q ReplyQuery) (page []Item, err error) {
	keys := prefixOf(q.Group)
	rest := gdict.Range{Prefix: keys.requests()}
	if q.After != nil {
		rest.From = keys.request(q.After.Of.Key, q.After.Reply.ID) + "\x00"
	}
	for e := range s.dict.View().Scan(rest) {
		at := timeOf(uint64(wire.StoredAt(e.Value)))
		key, id, ok := cutSized(e.Key[len(rest.Prefix):])
		if !ok || at.IsZero() || at.Before(q.From) || !at.Before(q.Before) {
			continue
		}
		page = append(page, Item{Of: Address{Group: q.Group, Key: key}, Kind: ReplyItem, Reply: Reply{ID: id, At: at}})
		if len(page) == q.Limit {
			break
		}
	}
	return page, nil
}

func (p prefix) inboxes() string { return string(p) + "inbox/" }

func messagesIn(view gdict.View, group, from string) iter.Seq[Message] {
	return func(yield func(Message) bool) {
		all := prefixOf(group).inboxes()
		for e := range view.Scan(gdict.Range{Prefix: all, From: from}) {
			key, id, ok := cutSized(e.Key[len(all):])
			if ok && !yield(decodeStored(Address{Group: group, Key: key}, id, e)) {
				return
			}
		}
	}
}

// cutSized undoes sized, and returns what follows.
func cutSized(text string) (key, rest string, ok bool) {
	size, text, _ := strings.Cut(text, "/")
	length, err := strconv.ParseUint(size, 10, 16)
	if err != nil || int(length) >= len(text) {
		return "", "", false
	}
	return text[:length], text[length+1:], true
}

// Export implements BulkStore.
func (s *dictStore) Export(ctx context.Context, groups []string, yield func(Item) error) error {
	view := s.dict.View()
	for _, group := range groups {
		for _, items := range []iter.Seq[Item]{recordsIn(view, group), repliesIn(view, group), inboxesIn(view, group)} {
			for item := range items {
				if err := ctx.Err(); err != nil {
					return err
				}
				if err := yield(item); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func recordsIn(view gdict.View, group string) iter.Seq[Item] {
	return func(yield func(Item) bool) {
		keys := prefixOf(group)
		states, hasMachines := keys.state(""), hasAny(view, keys.machine(""))
		for e := range view.Scan(gdict.Range{Prefix: states}) {
			item := Item{Of: Address{Group: group, Key: e.Key[len(states):]}, Kind: RecordItem, Record: Record{State: e.Value, Version: e.Rev}}
			if hasMachines {
				machine, _ := view.Find(keys.machine(item.Of.Key))
				item.Record.Machine = machine.Value
			}
			if !isErased(item.Record) && !yield(item) {
				return
			}
		}
	}
}

// repliesIn dates a reply of release 0.3 from now.
func repliesIn(view gdict.View, group string) iter.Seq[Item] {
	return func(yield func(Item) bool) {
		all := prefixOf(group).requests()
		for e := range view.Scan(gdict.Range{Prefix: all}) {
			key, id, ok := cutSized(e.Key[len(all):])
			reply := Reply{ID: id, Value: e.Value, At: timeOf(uint64(wire.StoredAt(e.Value)))}
			if reply.At.IsZero() {
				reply.At = wallClock()
			}
			if len(reply.Value) == 0 {
				reply.Value = emptyReply
			}
			if ok && !yield(Item{Of: Address{Group: group, Key: key}, Kind: ReplyItem, Reply: reply}) {
				return
			}
		}
	}
}

func inboxesIn(view gdict.View, group string) iter.Seq[Item] {
	return func(yield func(Item) bool) {
		var item Item
		for m := range messagesIn(view, group, "") {
			if m.To != item.Of {
				if len(item.Inbox) > 0 && !yield(item) {
					return
				}
				item = Item{Of: m.To, Kind: InboxItem}
			}
			item.Inbox = append(item.Inbox, m)
		}
		if len(item.Inbox) > 0 {
			yield(item)
		}
	}
}

// Import implements BulkStore.
func (s *dictStore) Import(ctx context.Context, owner Owner, items []Item) error {
	view, batch := s.dict.View(), dictBatch{store: s}
	for _, item := range items {
		for pair := range s.pairsOf(view, owner, item) {
			if err := batch.add(ctx, pair); err != nil {
				return err
			}
		}
	}
	return batch.flush(ctx)
}

// A dictPair is one or two operations that belong into one transaction, with the bytes of their values.
type dictPair struct {
	ops   []gdict.Op
	bytes int
}

// pairsOf yields the operations that replace an item.
func (s *dictStore) pairsOf(view gdict.View, owner Owner, item Item) iter.Seq[dictPair] {
	return func(yield func(dictPair) bool) {
		keys, key := prefixOf(item.Of.Group), item.Of.Key
		switch r := item.Record; item.Kind {
		case RecordItem:
			ops := []gdict.Op{gdict.Store(keys.state(key), r.State)}
			if isErased(r) {
				ops[0] = gdict.Erase(keys.state(key))
			}
			if len(r.Machine) > 0 || view.IsKey(keys.machine(key)) {
				ops = append(ops, storeOrErase(keys.machine(key), r.Machine))
			}
			yield(dictPair{ops, len(r.State) + len(r.Machine)})
		case ReplyItem:
			yield(dictPair{[]gdict.Op{storeOrErase(keys.request(key, item.Reply.ID), item.Reply.Value)}, len(item.Reply.Value)})
		case InboxItem:
			s.inboxPairs(view, owner, item, yield)
		}
	}
}

func storeOrErase(key string, value []byte) gdict.Op {
	if len(value) == 0 {
		return gdict.Erase(key)
	}
	return gdict.Store(key, value)
}

// inboxPairs changes no key twice, because the transactions of a batch may come in any order.
func (s *dictStore) inboxPairs(view gdict.View, owner Owner, item Item, yield func(dictPair) bool) {
	keys, key := prefixOf(item.Of.Group), item.Of.Key
	stored := map[string]bool{}
	for i, m := range item.Inbox {
		id := idOfName(m)
		if m.Name == "" {
			unique := hash(fmt.Sprint(owner.Unit, " ", owner.Epoch, " ", s.puts.Add(1)))
			id = unnamedID + hexOf(microsOf(m.Due)) + hexOf(uint64(i)) + hexOf(unique)
		} else {
			stored[keys.inbox(key)+id], stored[keys.wake(m.Due, key)+id] = true, true
		}
		var t dictTxn
		t.put(m, id)
		if !yield(dictPair{t.ops, len(m.Body)}) {
			return
		}
	}
	for e := range view.Scan(gdict.Range{Prefix: keys.inbox(key)}) {
		id := e.Key[len(keys.inbox(key)):]
		var erasures dictPair
		for _, former := range []string{e.Key, keys.wake(decodeStored(item.Of, id, e).Due, key) + id} {
			if !stored[former] {
				erasures.ops = append(erasures.ops, gdict.Erase(former))
			}
		}
		if !yield(erasures) {
			return
		}
	}
}

// Purge implements BulkStore.
func (s *dictStore) Purge(ctx context.Context, _ Owner, group string) error {
	keys := prefixOf(group)
	for _, kind := range []string{keys.index(), keys.inboxes(), keys.requests(), keys.state(""), keys.machine("")} {
		view, batch := s.dict.View(), dictBatch{store: s}
		for e := range view.Scan(gdict.Range{Prefix: kind}) {
			if err := batch.add(ctx, dictPair{ops: []gdict.Op{gdict.Erase(e.Key)}}); err != nil {
				return err
			}
		}
		if err := batch.flush(ctx); err != nil {
			return err
		}
	}
	return nil
}

// A dictBatch gathers operations into transactions that are within the dictionary's limits, and sends several of those at once.
type dictBatch struct {
	store *dictStore
	txns  []dictPair
	bytes int
}

const (
	txnBytes   = gdict.DefaultMaxValue // leaves a transaction room for its keys, and for one pair beyond it
	batchTxns  = 32
	batchBytes = 4 << 20
)

func (b *dictBatch) add(ctx context.Context, p dictPair) error {
	if !b.hasRoomFor(p) {
		if len(b.txns) >= batchTxns || b.bytes >= batchBytes {
			if err := b.flush(ctx); err != nil {
				return err
			}
		}
		b.txns = append(b.txns, dictPair{})
	}
	last := &b.txns[len(b.txns)-1]
	last.ops, last.bytes = append(last.ops, p.ops...), last.bytes+p.bytes
	b.bytes += p.bytes
	return nil
}

// hasRoomFor reports whether the last transaction can take a pair.
func (b *dictBatch) hasRoomFor(p dictPair) bool {
	if len(b.txns) == 0 {
		return false
	}
	last := b.txns[len(b.txns)-1]
	return len(b.store.fence)+len(last.ops)+len(p.ops) <= gdict.DefaultMaxOps && last.bytes <= txnBytes
}

func (b *dictBatch) flush(ctx context.Context) error {
	var sending sync.WaitGroup
	errs := make([]error, len(b.txns))
	for i, txn := range b.txns {
		sending.Go(func() { errs[i] = b.send(ctx, txn.ops) })
	}
	sending.Wait()
	b.txns, b.bytes = nil, 0
	return cmp.Or(errs...)
}

func (b *dictBatch) send(ctx context.Context, ops []gdict.Op) error {
	if len(ops) == 0 {
		return nil
	}
	done, err := b.store.dict.Txn(ctx, gdict.If(b.store.fence...), gdict.Then(ops...))
	switch {
	case err != nil:
		return storeError(err)
	case !done.Succeeded:
		return ErrConflict
	}
	return nil
}
