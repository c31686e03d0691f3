package storage

import (
	"context"
	"errors"
	"time"
)

// A Store keeps the records, the remembered replies and the durable messages of entities. One Store may serve many groups, on all members
// at once. Its methods are called concurrently, each with a context that ends, and must return soon after that end.
//
// A store guarantees:
//
//  1. Commit is atomic, and durable when it returns nil.
//  2. A read sees every Commit that has returned before. Only Due and Inbox may be late for the messages that other keys have put.
//  3. Once Open has returned for an epoch, no Commit of the same unit under a lower epoch takes effect.
//  4. Of two commits that write the record of a key at the same version, or store the same reply, or are done with the same message, at
//     most one takes effect.
//  5. Open is a write. When it returns nil, every Commit of the unit that a read has shown is durable, also one that has returned an error.
//
// A store whose versions rise with each write of a record gets an alarm when it goes back in time.
//
// Keys, ids and names are arbitrary bytes, also if they are not UTF-8. All byte slices are opaque, and belong to the caller, who does not
// change them. Times must be kept to the microsecond; callers pass no finer ones.
type Store interface {
	// Open prepares the store for one activation of a unit, and fences its earlier epochs. It fails with ErrConflict if a higher epoch has
	// opened the store, and may be repeated. The name that it returns identifies the database: it never changes, and is the same on every
	// member. Groups exchange durable messages only if their stores have the same name.
	//
	// TenantOf(ctx) names the cluster. A unit opens its store again after each failed request. A store that finds an earlier Open
	// undone then may fail once with ErrWentBack. Each process also opens it at its start, as the unit GROUP/probe in epoch 1.
	Open(ctx context.Context, owner Owner) (name string, err error)

	// Load returns the record of a key, or the zero Record if there is none.
	Load(ctx context.Context, of Address) (Record, error)

	// Reply returns the value that a Commit has remembered under a request id, or nil.
	Reply(ctx context.Context, of Address, id string) ([]byte, error)

	// Commit carries out a change of one key of the owner's group, and returns the version that Load would return right after it.
	//
	// With ErrConflict, ErrTooLarge, ErrFull or ErrUnavailable it has changed nothing, and never will. After any other error the change
	// may have taken effect, or may yet.
	Commit(ctx context.Context, owner Owner, change Change) (version uint64, err error)

	// Inbox returns the messages for one key whose Due is zero or not after q.Until. Those whose Due is zero come first, and those of
	// one sender among them in the order in which they were put. The others follow by Due. The cost must not depend on other keys' messages.
	Inbox(ctx context.Context, q InboxQuery) ([]Message, error)

	// Due returns the keys of a group that have messages whose Due is zero or not after q.Until: one Wake for each pair of Due and key,
	// ordered by Due, then by key in any fixed order. The cost must not depend on the messages that are due later.
	Due(ctx context.Context, q DueQuery) ([]Wake, error)

	// Forget erases the replies of the owner's group that were remembered before a time. Several members call it, also at once. If ctx
	// ends first, what it has erased stays erased.
	Forget(ctx context.Context, owner Owner, before time.Time) error
}

// A Redactor is a Store that supports the deletion of keys.
type Redactor interface {
	Store
	// Redact replaces the values of all replies that are remembered for a key of the owner's group. They are forgotten as before.
	Redact(ctx context.Context, owner Owner, key string, value []byte) error
}

// Errors of a Store. None of them leaves a change behind.
var (
	// ErrConflict says that a condition of a Change does not hold, or that its Owner has been fenced.
	ErrConflict = errors.New("entity: conflict with a concurrent write")
	// ErrUnavailable says that the store cannot be reached. Try again later.
	ErrUnavailable = errors.New("entity: the store is unavailable")
	// ErrWentBack says that the store has lost a write that it had acknowledged.
	ErrWentBack = errors.New("entity: the store has lost an acknowledged write")
	// ErrTooLarge says that a change, or a part of it, has more bytes than the store takes.
	ErrTooLarge = errors.New("entity: too large")
	// ErrFull says that the store has no room for a change.
	ErrFull = errors.New("entity: the dictionary is full")
)

// An Address names an entity.
type Address struct {
	Group, Key string
}

// An Owner is one activation of a unit.
type Owner struct {
	Group string
	Unit  string // GROUP or GROUP/COPY; names that begin with a slash are gendac's own, also those of groups
	Epoch uint64 // rises with each activation of the unit
}

// A Record is what an entity has stored of itself. A record whose State and Machine are both empty is erased.
type Record struct {
	State   []byte // the variable given to Keep
	Machine []byte // the state, timeouts and postponed casts of a genstatem
	Version uint64 // changes with each write of the record; zero if there is no record
}

// A Change is one transaction. Its parts are carried out in the order of the fields.
type Change struct {
	Key string

	// Record.Version is a condition: the stored record has that version. If Write is set, State and Machine replace the stored ones.
	// Otherwise the record and its version stay as they are.
	Record Record
	Write  bool

	Replies []Reply   // condition: no reply is remembered under any of these ids
	Done    []Handled // condition: each of these messages is still stored, with the same Ref and Due, and Proof if it has one
	Cancel  []Message // named messages to erase, given by From, To and Name; a missing one is no error
	Put     []Message // new messages, without Ref; a named one replaces the stored one with the same From, To and Name
}

// A Reply is the remembered answer to a request with an id.
type Reply struct {
	ID    string
	Value []byte    // never empty
	At    time.Time // when it was remembered; in the future for a reply that Forget is to spare
}

// A Message is a durable message. It is stored with its receiver, which may be of another group.
type Message struct {
	From, To Address
	Name     string    // empty: the message cannot be replaced or cancelled. A named message always has a Due
	Due      time.Time // zero: at once, and in order
	Body     []byte
	Ref      string // the store's own reference; a replacement has another

	// Proof is for a store that can give out a Ref again after a failover or a restore. Its Inbox sets Proof to something that tells the
	// two messages apart, so that the receiver of a lost message cannot erase a new one. It is empty if an operator drops the message.
	Proof string
}

// Handled is a message that has taken effect, as Inbox has returned it.
type Handled struct {
	Message Message
	Again   time.Time // zero: the message is erased; otherwise it stays, under its name, and this is its new Due
}

// An InboxQuery asks for one page of the messages of a key.
type InboxQuery struct {
	To    Address
	Until time.Time
	// After is the last message of the previous page, which may have been erased since; nil for the first page. To pass over the messages
	// without a Due, it is a message of the inbox whose Due has been set to the first microsecond of 1970.
	After *Message
	Limit int // positive; a shorter page is the last
}

// A Wake says that a key has a message with that Due.
type Wake struct {
	Due time.Time
	Key string
}

// A DueQuery asks for one page of the keys that have due messages.
type DueQuery struct {
	Group string
	Until time.Time
	After *Wake // the last Wake of the previous page; nil for the first page
	Limit int   // positive; a shorter page is the last
}
