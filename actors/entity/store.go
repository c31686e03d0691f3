package entity

import (
	"context"

	"github.com/gendac/gendac/actors/entity/storage"
)

// An Address names an entity by its fields Group and Key. See [storage.Address].
type Address = storage.Address

// A Store keeps the records, the remembered replies and the durable messages of entities. See [storage.Store].
type Store = storage.Store

// A Redactor is a Store that supports Entity.Delete. See [storage.Redactor].
type Redactor = storage.Redactor

// A BulkStore is a Store whose groups an operator can list, move and purge. See [storage.BulkStore].
type BulkStore = storage.BulkStore

// A ReplyLister is a BulkStore whose replies can be found by their time. See [storage.ReplyLister].
type ReplyLister = storage.ReplyLister

// An Owner is one activation of a unit. See [storage.Owner].
type Owner = storage.Owner

// A Tenant is the cluster for which a Store is opened. See [storage.Tenant].
type Tenant = storage.Tenant

// A Record is what an entity has stored of itself. See [storage.Record].
type Record = storage.Record

// A Change is one transaction of a Store. See [storage.Change].
type Change = storage.Change

// A Reply is the remembered answer to a request with an id. See [storage.Reply].
type Reply = storage.Reply

// A Message is a durable message as a Store has it. See [storage.Message].
type Message = storage.Message

// Handled is a message that has taken effect. See [storage.Handled].
type Handled = storage.Handled

// A Wake says that a key has a message that is due at a time. See [storage.Wake].
type Wake = storage.Wake

// An InboxQuery asks for one page of the messages of a key. See [storage.InboxQuery].
type InboxQuery = storage.InboxQuery

// A DueQuery asks for one page of the keys that have due messages. See [storage.DueQuery].
type DueQuery = storage.DueQuery

// A KeyQuery asks for one page of the keys of a group. See [storage.KeyQuery].
type KeyQuery = storage.KeyQuery

// A MessageQuery asks for one page of the messages to a group. See [storage.MessageQuery].
type MessageQuery = storage.MessageQuery

// A ReplyQuery asks for one page of the replies of a group. See [storage.ReplyQuery].
type ReplyQuery = storage.ReplyQuery

// An Item is the record of a key, one of its remembered replies, or all of its messages. See [storage.Item].
type Item = storage.Item

// An ItemKind says which field of an Item is used. See [storage.ItemKind].
type ItemKind = storage.ItemKind

// The kinds of items.
const (
	RecordItem = storage.RecordItem
	ReplyItem  = storage.ReplyItem
	InboxItem  = storage.InboxItem
)

// Errors of a Store. None of them leaves a change behind.
var (
	// ErrConflict says that a condition of a Change does not hold, or that its Owner has been fenced.
	ErrConflict = storage.ErrConflict
	// ErrUnavailable says that the store cannot be reached. Try again later.
	ErrUnavailable = storage.ErrUnavailable
	// ErrWentBack says that the store has lost a write that it had acknowledged.
	ErrWentBack = storage.ErrWentBack
)

// WithTenant returns a context for Store.Open. A unit gives each Open one.
func WithTenant(ctx context.Context, t Tenant) context.Context { return storage.WithTenant(ctx, t) }

// TenantOf returns the Tenant of the context of Store.Open, if it has one.
func TenantOf(ctx context.Context) (Tenant, bool) { return storage.TenantOf(ctx) }
