package storage

import (
	"context"
	"time"
)

// A BulkStore is a Store whose groups an operator can list, move and purge. It also keeps a copy of each group's stored types for a
// cluster that is founded anew, as a reply of the group "/types".
type BulkStore interface {
	Store

	// Keys returns one page of the keys that have a record, in the order of their bytes.
	Keys(ctx context.Context, q KeyQuery) ([]string, error)

	// Messages returns one page of the messages to a group, due or not. Those of one key follow each other, in any fixed order.
	Messages(ctx context.Context, q MessageQuery) ([]Message, error)

	// Export yields all items of some groups as they were at one moment, in any order. It ends with the first error of yield.
	Export(ctx context.Context, groups []string, yield func(Item) error) error

	// Import replaces items, each of which is given once, and erases those that are empty. It chooses new versions and references. It
	// is fenced as Commit is, and durable when it returns nil, but need not be atomic.
	Import(ctx context.Context, owner Owner, items []Item) error

	// Purge erases all items of a group, which need not be the owner's. It is fenced as Commit is. If ctx ends first, what it has erased
	// stays erased.
	Purge(ctx context.Context, owner Owner, group string) error
}

// A ReplyLister is a BulkStore whose replies can be found by their time. With it, the reply to a call that a durable message has caused is
// kept exactly as long as that message. Any other Store keeps such a reply for seven days.
type ReplyLister interface {
	BulkStore

	// Replies returns one page of a group's replies, in any fixed order. The items need no Reply.Value.
	Replies(ctx context.Context, q ReplyQuery) ([]Item, error)
}

// A ReplyQuery asks for one page of the replies whose At is neither before From, nor at or after Before.
type ReplyQuery struct {
	Group        string
	From, Before time.Time
	After        *Item // the last of the previous page, which may have been erased since; nil for the first page
	Limit        int   // positive; a shorter page is the last
}

// A KeyQuery asks for one page of the keys of a group.
type KeyQuery struct {
	Group  string
	Prefix string
	From   string // the least key; for the next page, the last key of this one and a zero byte
	Limit  int    // positive; a shorter page is the last
}

// A MessageQuery asks for one page of the messages to a group.
type MessageQuery struct {
	Group string
	After *Message // the last of the previous page, which may have been erased since; nil for the first page
	Limit int      // positive; a shorter page is the last
}

// An ItemKind says which field of an Item is used.
type ItemKind uint8

// The kinds of items.
const (
	RecordItem ItemKind = iota + 1
	ReplyItem
	InboxItem
)

// An Item is the record of a key, one of its remembered replies, or all of its messages.
type Item struct {
	Of     Address
	Kind   ItemKind
	Record Record    // empty without State and Machine
	Reply  Reply     // empty without a Value
	Inbox  []Message // those whose Due is zero are in the order of Store.Inbox
}
