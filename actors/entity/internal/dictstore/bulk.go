package dictstore

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/plumbing/entitylayout"
	"github.com/gendac/gendac/gdict"
	"github.com/gendac/gendac/gdict/plumbing/entitydata"
)

var _ storage.ReplyLister = (*Store)(nil)

// Keys implements storage.BulkStore.
func (s *Store) Keys(ctx context.Context, q storage.KeyQuery) (page []string, err error) {
	keys := PrefixOf(q.Group)
	for e, err := range s.scan(ctx, gdict.Range{Prefix: keys.State(q.Prefix), From: keys.State(q.From), Limit: q.Limit}, keysOnly) {
		if err != nil {
			return nil, err
		}
		page = append(page, e.Key[len(keys.State("")):])
		if len(page) == q.Limit {
			break
		}
	}
	return page, nil
}

// Messages implements storage.BulkStore.
func (s *Store) Messages(ctx context.Context, q storage.MessageQuery) (page []storage.Message, err error) {
	var from string
	if q.After != nil {
		from = PrefixOf(q.Group).inbox(q.After.To.Key) + idOfRef(q.After.Ref) + "\x00"
	}
	for e, err := range s.scan(ctx, gdict.Range{Prefix: PrefixOf(q.Group).Inboxes(), From: from, Limit: q.Limit}, entitydata.Filter{}) {
		if err != nil {
			return nil, err
		}
		if m, ok := MessageOf(e); ok {
			page = append(page, m)
		}
		if len(page) == q.Limit {
			break
		}
	}
	return page, nil
}

// Replies implements storage.ReplyLister. It leaves out the replies without a time.
func (s *Store) Replies(ctx context.Context, q storage.ReplyQuery) (page []storage.Item, err error) {
	keys := PrefixOf(q.Group)
	rest := gdict.Range{Prefix: keys.Requests(), Limit: q.Limit}
	if q.After != nil {
		rest.From = keys.request(q.After.Of.Key, q.After.Reply.ID) + "\x00"
	}
	for e, err := range s.scan(ctx, rest, entitydata.Filter{StoredFrom: max(1, q.From.UnixMicro()), StoredBefore: q.Before.UnixMicro() + 1}) {
		if err != nil {
			return nil, err
		}
		at := timing.FromMicros(uint64(wire.StoredAt(e.Value)))
		key, id, ok := cutSized(e.Key[len(rest.Prefix):])
		if !ok || at.IsZero() || at.Before(q.From) || !at.Before(q.Before) {
			continue
		}
		page = append(page, storage.Item{Of: storage.Address{Group: q.Group, Key: key}, Kind: storage.ReplyItem, Reply: storage.Reply{ID: id, At: at}})
		if len(page) == q.Limit {
			break
		}
	}
	return page, nil
}

// Inboxes begins the keys of the group's messages.
func (p Prefix) Inboxes() string { return string(p) + entitylayout.Inboxes }

func messagesIn(view gdict.View, group string) iter.Seq[storage.Message] {
	return func(yield func(storage.Message) bool) {
		all := PrefixOf(group).Inboxes()
		for e := range view.Scan(gdict.Range{Prefix: all}) {
			if m, ok := MessageOf(e); ok && !yield(m) {
				return
			}
		}
	}
}

// MessageOf decodes an entry of any group's inbox. It is false for any other entry.
func MessageOf(e gdict.Entry) (storage.Message, bool) {
	group := GroupOf(e.Key)
	rest, isInInbox := strings.CutPrefix(e.Key, PrefixOf(group).Inboxes())
	key, id, ok := cutSized(rest)
	if !isInInbox || !ok {
		return storage.Message{}, false
	}
	return decodeStored(storage.Address{Group: group, Key: key}, id, e), true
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

// Export implements storage.BulkStore. A thin member must follow the groups: see FollowData.
func (s *Store) Export(ctx context.Context, groups []string, yield func(storage.Item) error) error {
	view := s.dict.View()
	for _, group := range groups {
		for _, items := range []iter.Seq[storage.Item]{recordsIn(view, group), repliesIn(view, group), inboxesIn(view, group)} {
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

func recordsIn(view gdict.View, group string) iter.Seq[storage.Item] {
	return func(yield func(storage.Item) bool) {
		keys := PrefixOf(group)
		states := keys.State("")
		hasMachines := len(slices.Collect(view.Scan(gdict.Range{Prefix: keys.machine(""), Limit: 1}))) > 0
		for e := range view.Scan(gdict.Range{Prefix: states}) {
			item := storage.Item{Of: storage.Address{Group: group, Key: e.Key[len(states):]}, Kind: storage.RecordItem, Record: storage.Record{State: e.Value, Version: e.Rev}}
			if hasMachines {
				machine, _ := view.Find(keys.machine(item.Of.Key))
				item.Record.Machine = machine.Value
			}
			if !IsErased(item.Record) && !yield(item) {
				return
			}
		}
	}
}

// repliesIn dates a reply without a time from now.
func repliesIn(view gdict.View, group string) iter.Seq[storage.Item] {
	return func(yield func(storage.Item) bool) {
		all := PrefixOf(group).Requests()
		for e := range view.Scan(gdict.Range{Prefix: all}) {
			key, id, ok := cutSized(e.Key[len(all):])
			reply := storage.Reply{ID: id, Value: e.Value, At: timing.FromMicros(uint64(wire.StoredAt(e.Value)))}
			if reply.At.IsZero() {
				reply.At = timing.Now()
			}
			if len(reply.Value) == 0 {
				reply.Value = emptyReply
			}
			if ok && !yield(storage.Item{Of: storage.Address{Group: group, Key: key}, Kind: storage.ReplyItem, Reply: reply}) {
				return
			}
		}
	}
}

func inboxesIn(view gdict.View, group string) iter.Seq[storage.Item] {
	return func(yield func(storage.Item) bool) {
		var item storage.Item
		for m := range messagesIn(view, group) {
			if m.To != item.Of {
				if len(item.Inbox) > 0 && !yield(item) {
					return
				}
				item = storage.Item{Of: m.To, Kind: storage.InboxItem}
			}
			item.Inbox = append(item.Inbox, m)
		}
		if len(item.Inbox) > 0 {
			yield(item)
		}
	}
}

// Import implements storage.BulkStore. A thin member must follow the groups, unless all items are replies.
func (s *Store) Import(ctx context.Context, owner storage.Owner, items []storage.Item) error {
	view, batch := s.dict.View(), Batch{store: s}
	for _, item := range items {
		for pair := range s.pairsOf(view, owner, item) {
			if err := batch.add(ctx, pair); err != nil {
				return err
			}
		}
	}
	return batch.Flush(ctx)
}

// An opGroup is one or two operations that belong into one transaction, with the bytes of their values.
type opGroup struct {
	ops   []gdict.Op
	bytes int
}

// pairsOf yields the operations that replace an item.
func (s *Store) pairsOf(view gdict.View, owner storage.Owner, item storage.Item) iter.Seq[opGroup] {
	return func(yield func(opGroup) bool) {
		keys, key := PrefixOf(item.Of.Group), item.Of.Key
		switch r := item.Record; item.Kind {
		case storage.RecordItem:
			ops := []gdict.Op{gdict.Store(keys.State(key), r.State)}
			if IsErased(r) {
				ops[0] = gdict.Erase(keys.State(key))
			}
			if len(r.Machine) > 0 || view.IsKey(keys.machine(key)) {
				ops = append(ops, storeOrErase(keys.machine(key), r.Machine))
			}
			yield(opGroup{ops, len(r.State) + len(r.Machine)})
		case storage.ReplyItem:
			yield(opGroup{[]gdict.Op{storeOrErase(keys.request(key, item.Reply.ID), item.Reply.Value)}, len(item.Reply.Value)})
		case storage.InboxItem:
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
func (s *Store) inboxPairs(view gdict.View, owner storage.Owner, item storage.Item, yield func(opGroup) bool) {
	keys, key := PrefixOf(item.Of.Group), item.Of.Key
	stored := map[string]bool{}
	for i, m := range item.Inbox {
		id := idOfName(m)
		if m.Name == "" {
			unique := Hash(fmt.Sprint(owner.Unit, " ", owner.Epoch, " ", s.puts.Add(1)))
			id = unnamedID + Hex(timing.Micros(m.Due)) + Hex(uint64(i)) + Hex(unique)
		} else {
			stored[keys.inbox(key)+id], stored[keys.wake(m.Due, key)+id] = true, true
		}
		var t txn
		t.put(m, id)
		if !yield(opGroup{t.ops, len(m.Body)}) {
			return
		}
	}
	for e := range view.Scan(gdict.Range{Prefix: keys.inbox(key)}) {
		id := e.Key[len(keys.inbox(key)):]
		var erasures opGroup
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

// Purge implements storage.BulkStore.
func (s *Store) Purge(ctx context.Context, _ storage.Owner, group string) error {
	keys := PrefixOf(group)
	for _, kind := range []string{keys.Index(), keys.Inboxes(), keys.Requests(), keys.State(""), keys.machine("")} {
		batch := Batch{store: s}
		for e, err := range s.scan(ctx, gdict.Range{Prefix: kind}, keysOnly) {
			if err != nil {
				return err
			}
			if err := batch.add(ctx, opGroup{ops: []gdict.Op{gdict.Erase(e.Key)}}); err != nil {
				return err
			}
		}
		if err := batch.Flush(ctx); err != nil {
			return err
		}
	}
	return nil
}

// A Batch gathers operations into transactions that are within the dictionary's limits, and sends several of those at once.
type Batch struct {
	store *Store
	txns  []opGroup
	bytes int
}

const (
	txnBytes   = gdict.DefaultMaxValue // leaves a transaction room for its keys, and for one pair beyond it
	batchTxns  = 32
	batchBytes = 4 << 20
)

// Batch returns an empty batch that has the store's fence.
func (s *Store) Batch() *Batch { return &Batch{store: s} }

// Put adds the write of one key. It is stored by Flush at the latest.
func (b *Batch) Put(ctx context.Context, key string, value []byte) error {
	return b.add(ctx, opGroup{[]gdict.Op{gdict.Store(key, value)}, len(value)})
}

func (b *Batch) add(ctx context.Context, p opGroup) error {
	if !b.hasRoomFor(p) {
		if len(b.txns) >= batchTxns || b.bytes >= batchBytes {
			if err := b.Flush(ctx); err != nil {
				return err
			}
		}
		b.txns = append(b.txns, opGroup{})
	}
	last := &b.txns[len(b.txns)-1]
	last.ops, last.bytes = append(last.ops, p.ops...), last.bytes+p.bytes
	b.bytes += p.bytes
	return nil
}

// hasRoomFor reports whether the last transaction can take a pair.
func (b *Batch) hasRoomFor(p opGroup) bool {
	if len(b.txns) == 0 {
		return false
	}
	last := b.txns[len(b.txns)-1]
	return len(b.store.fence)+len(last.ops)+len(p.ops) <= gdict.DefaultMaxOps && last.bytes <= txnBytes
}

// Flush sends the transactions that the batch has gathered.
func (b *Batch) Flush(ctx context.Context) error {
	var sending sync.WaitGroup
	errs := make([]error, len(b.txns))
	for i, txn := range b.txns {
		sending.Go(func() { errs[i] = b.send(ctx, txn.ops) })
	}
	sending.Wait()
	b.txns, b.bytes = nil, 0
	return cmp.Or(errs...)
}

func (b *Batch) send(ctx context.Context, ops []gdict.Op) error {
	if len(ops) == 0 {
		return nil
	}
	done, err := b.store.dict.Txn(ctx, gdict.If(b.store.fence...), gdict.Then(ops...))
	switch {
	case err != nil:
		return Translate(err)
	case !done.Succeeded:
		return storage.ErrConflict
	}
	return nil
}
