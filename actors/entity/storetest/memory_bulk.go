package storetest

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gendac/gendac/actors/entity"
)

var _ entity.ReplyLister = (*Memory)(nil)

// Keys implements entity.BulkStore.
func (m *Memory) Keys(ctx context.Context, q entity.KeyQuery) (page []string, err error) {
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

func messageOrder(a, b entity.Message) int {
	return cmp.Or(strings.Compare(a.To.Key, b.To.Key), inboxOrder(a, b))
}

// Messages implements entity.BulkStore.
func (m *Memory) Messages(ctx context.Context, q entity.MessageQuery) (page []entity.Message, err error) {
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

func replyOrder(a, b entity.Item) int {
	return cmp.Or(strings.Compare(a.Of.Key, b.Of.Key), strings.Compare(a.Reply.ID, b.Reply.ID))
}

// Replies implements entity.ReplyLister.
func (m *Memory) Replies(ctx context.Context, q entity.ReplyQuery) (page []entity.Item, err error) {
	err = m.request(ctx, false, func() error {
		for id, r := range m.data.replies {
			item := entity.Item{Of: id.of, Kind: entity.ReplyItem, Reply: r}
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

// Export implements entity.BulkStore.
func (m *Memory) Export(ctx context.Context, groups []string, yield func(entity.Item) error) error {
	var items []entity.Item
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

func (t *tables) items() (all []entity.Item) {
	for of, record := range t.records {
		all = append(all, entity.Item{Of: of, Kind: entity.RecordItem, Record: record})
	}
	for id, reply := range t.replies {
		all = append(all, entity.Item{Of: id.of, Kind: entity.ReplyItem, Reply: reply})
	}
	for of, inbox := range t.inboxes {
		all = append(all, entity.Item{Of: of, Kind: entity.InboxItem, Inbox: slices.Clone(inbox)})
	}
	return all
}

// Import implements entity.BulkStore.
func (m *Memory) Import(ctx context.Context, owner entity.Owner, items []entity.Item) error {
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

func (t *tables) replace(item entity.Item) {
	switch item.Kind {
	case entity.RecordItem:
		t.write(item.Of, item.Record)
	case entity.ReplyItem:
		id := replyID{item.Of, item.Reply.ID}
		delete(t.replies, id)
		if len(item.Reply.Value) > 0 {
			t.replies[id] = item.Reply
		}
	case entity.InboxItem:
		delete(t.inboxes, item.Of)
		for _, message := range item.Inbox {
			t.put(message)
		}
	}
}

// Purge implements entity.BulkStore.
func (m *Memory) Purge(ctx context.Context, owner entity.Owner, group string) error {
	return m.request(ctx, true, func() error {
		if err := m.data.checkEpoch(owner); err != nil {
			return err
		}
		maps.DeleteFunc(m.data.records, func(of entity.Address, _ entity.Record) bool { return of.Group == group })
		maps.DeleteFunc(m.data.replies, func(id replyID, _ entity.Reply) bool { return id.of.Group == group })
		maps.DeleteFunc(m.data.inboxes, func(of entity.Address, _ []entity.Message) bool { return of.Group == group })
		return nil
	})
}
