package storetest

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/entity/storage"
)

var _ storage.ReplyLister = (*Memory)(nil)

// Keys implements storage.BulkStore.
func (m *Memory) Keys(ctx context.Context, q storage.KeyQuery) (page []string, err error) {
	err = m.request(ctx, false, func() error {
		for of := range m.data.records {
			if of.Group == q.Group && strings.HasPrefix(of.Key, q.Prefix) && of.Key >= q.From {
				page = append(page, of.Key)
			}
		}
		return nil
	})
	slices.Sort(page)
	return page[:min(len(page), q.Limit)], err
}

func messageOrder(a, b storage.Message) int {
	return cmp.Or(strings.Compare(a.To.Key, b.To.Key), inboxOrder(a, b))
}

// Messages implements storage.BulkStore.
func (m *Memory) Messages(ctx context.Context, q storage.MessageQuery) (page []storage.Message, err error) {
	err = m.request(ctx, false, func() error {
		for _, inbox := range m.data.inboxes {
			for _, message := range inbox {
				if message.To.Group == q.Group && (q.After == nil || messageOrder(*q.After, message) < 0) {
					page = append(page, message)
				}
			}
		}
		return nil
	})
	slices.SortFunc(page, messageOrder)
	return page[:min(len(page), q.Limit)], err
}

func replyOrder(a, b storage.Item) int {
	return cmp.Or(strings.Compare(a.Of.Key, b.Of.Key), strings.Compare(a.Reply.ID, b.Reply.ID))
}

// Replies implements storage.ReplyLister.
func (m *Memory) Replies(ctx context.Context, q storage.ReplyQuery) (page []storage.Item, err error) {
	err = m.request(ctx, false, func() error {
		for id, r := range m.data.replies {
			item := storage.Item{Of: id.of, Kind: storage.ReplyItem, Reply: r}
			isInRange := !r.At.Before(q.From) && r.At.Before(q.Before)
			if id.of.Group == q.Group && isInRange && (q.After == nil || replyOrder(*q.After, item) < 0) {
				page = append(page, item)
			}
		}
		return nil
	})
	slices.SortFunc(page, replyOrder)
	return page[:min(len(page), q.Limit)], err
}

// Export implements storage.BulkStore.
func (m *Memory) Export(ctx context.Context, groups []string, yield func(storage.Item) error) error {
	var items []storage.Item
	err := m.request(ctx, false, func() error {
		items = m.data.items()
		return nil
	})
	for _, item := range items {
		if err == nil && slices.Contains(groups, item.Of.Group) {
			err = yield(item)
		}
	}
	return err
}

func (t *tables) items() (all []storage.Item) {
	for of, record := range t.records {
		all = append(all, storage.Item{Of: of, Kind: storage.RecordItem, Record: record})
	}
	for id, reply := range t.replies {
		all = append(all, storage.Item{Of: id.of, Kind: storage.ReplyItem, Reply: reply})
	}
	for of, inbox := range t.inboxes {
		all = append(all, storage.Item{Of: of, Kind: storage.InboxItem, Inbox: slices.Clone(inbox)})
	}
	return all
}

// Import implements storage.BulkStore.
func (m *Memory) Import(ctx context.Context, owner storage.Owner, items []storage.Item) error {
	return m.request(ctx, true, func() error {
		if err := m.data.checkEpoch(owner); err != nil {
			return err
		}
		for _, item := range items {
			m.data.replace(item)
		}
		return nil
	})
}

func (t *tables) replace(item storage.Item) {
	switch item.Kind {
	case storage.RecordItem:
		t.write(item.Of, item.Record)
	case storage.ReplyItem:
		id := replyID{item.Of, item.Reply.ID}
		delete(t.replies, id)
		if len(item.Reply.Value) > 0 {
			t.replies[id] = item.Reply
		}
	case storage.InboxItem:
		delete(t.inboxes, item.Of)
		for _, message := range item.Inbox {
			t.put(message)
		}
	}
}

// Purge implements storage.BulkStore.
func (m *Memory) Purge(ctx context.Context, owner storage.Owner, group string) error {
	return m.request(ctx, true, func() error {
		if err := m.data.checkEpoch(owner); err != nil {
			return err
		}
		maps.DeleteFunc(m.data.records, func(of storage.Address, _ storage.Record) bool { return of.Group == group })
		maps.DeleteFunc(m.data.replies, func(id replyID, _ storage.Reply) bool { return id.of.Group == group })
		maps.DeleteFunc(m.data.inboxes, func(of storage.Address, _ []storage.Message) bool { return of.Group == group })
		return nil
	})
}
