package entity

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/listing"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/behaviours/plumbing/waits"
	"github.com/gendac/gendac/behaviours/process"
)

// MaxPage is how many keys or messages one page has at most: 1,000.
const MaxPage = listing.MaxPage

// ErrBadQuery says that a limit or a cursor is not valid.
var ErrBadQuery = errors.New("entity: bad query")

// Keys yields the keys that begin with a prefix and have stored state, in the order of their bytes. It starts no entity, and reads a page
// at a time: a key that is stored or deleted meanwhile may or may not be among them. A Store must be a BulkStore.
func (g *Group) Keys(ctx context.Context, prefix string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		for from := ""; ; {
			page, err := g.KeyPage(ctx, prefix, from, MaxPage)
			if err != nil {
				yield("", err)
				return
			}
			for _, key := range page {
				if !yield(key, nil) {
					return
				}
			}
			if len(page) < MaxPage {
				return
			}
			from = page[len(page)-1] + "\x00"
		}
	}
}

// KeyPage is one page of Keys, which begins at the key from. A page of less than limit keys is the last.
func (g *Group) KeyPage(ctx context.Context, prefix, from string, limit int) ([]string, error) {
	if err := errors.Join(checkLimit(limit), checkKey(prefix, "")); err != nil {
		return nil, err
	}
	from = from[:min(len(from), maxKey+1)]
	keys := &wire.KeySurvey{Prefix: []byte(prefix), From: []byte(from), Limit: uint32(limit)}
	found, err := g.awaitSurvey(ctx, 0, &wire.Survey{Of: &wire.Survey_Keys{Keys: keys}})
	var page []string
	for _, key := range found.GetKeys() {
		page = append(page, string(key))
	}
	return page, err
}

func checkLimit(limit int) error {
	if limit < 1 || limit > MaxPage {
		return fmt.Errorf("%w: limit %d: want 1 to %d", ErrBadQuery, limit, MaxPage)
	}
	return nil
}

// A MessageState says how the delivery of a durable message goes.
type MessageState uint8

// The states, from good to bad.
const (
	Waiting MessageState = iota // for its time or its turn
	Failing                     // an attempt has failed, and another follows
	Parked                      // no attempt follows until it is retried, or for Every until its next period
)

// String is the state in one word.
func (s MessageState) String() string {
	return [...]string{"waiting", "failing", "parked"}[min(s, Parked)]
}

// A MessageFilter selects durable messages to a group. The zero value selects all.
type MessageFilter struct {
	Key       *string // of the receiver
	Prefix    string  // of that key
	ID        string
	Type      string // the registered name, or its part after the last dot
	FromGroup string
	AtLeast   MessageState
}

func (f MessageFilter) survey() *wire.MessageSurvey {
	q := &wire.MessageSurvey{Prefix: []byte(f.Prefix), Id: f.ID, Type: f.Type, FromGroup: f.FromGroup, Least: uint32(f.AtLeast)}
	if f.Key != nil {
		q.Key = append([]byte{}, *f.Key...)
	}
	return q
}

// A ListedMessage is a durable message that has not taken effect yet.
type ListedMessage struct {
	ID       string // changes when the message is replaced or repeated, or its group moves to another store
	Key      string // of the receiver
	From     Address
	Name     string
	Type     string        // "timeout" for the next timeout of a genstatem, and "damaged" for what cannot be read
	Sent     time.Time     // zero for a timeout, and for a message that is stored without that time
	Due      time.Time     // zero: at once
	Every    time.Duration // between repetitions
	Body     string        // JSON, or base64 for protobuf that the unit does not know; cut at 4 KiB unless the filter has an ID
	BodySize int           // before it was cut

	State        MessageState
	Attempts     int // that have failed
	FailingSince time.Time
	LastError    string

	ref string
}

// A MessagePage has some of the messages that a filter selects. It may be short or empty although more follow.
type MessagePage struct {
	Messages []ListedMessage
	Next     string // the cursor of the next page; empty: this is the last
}

// Messages returns one page of the durable messages to the group. The cursor of the first page is empty. It starts no entity, and takes
// bounded time however many messages there are. Without a key, an id of a failed message or AtLeast, a Store must be a BulkStore.
func (g *Group) Messages(ctx context.Context, f MessageFilter, cursor string, limit int) (MessagePage, error) {
	q := f.survey()
	q.Limit = uint32(limit)
	var first uint64
	if f.Key != nil { // the key's unit also knows the failures that the dictionary does not record
		first = dictstore.Hash(*f.Key)
	}
	at, err := parseCursor(cursor)
	if err := errors.Join(err, checkLimit(limit), checkKey(string(q.GetKey()), ""), checkKey(f.Prefix, "")); err != nil {
		return MessagePage{}, err
	}
	if cursor == "" && f.AtLeast > Waiting && f.Key == nil {
		at.unit = 1
	}
	for until := time.Now().Add(unnotedFor); at.unit > 0; {
		var found *wire.Surveyed
		if found, at, err = g.unnoted(ctx, q, at); err != nil {
			return MessagePage{}, err
		}
		if len(found.GetMessages()) > 0 || time.Now().After(until) {
			return pageOf(found, at.String()), nil
		}
	}
	q.After = at.after
	found, err := g.awaitSurvey(ctx, first, &wire.Survey{Of: &wire.Survey_Messages{Messages: q}})
	if found.GetNext() == nil {
		return pageOf(found, ""), err
	}
	return pageOf(found, listCursor{after: found.GetNext()}.String()), err
}

func pageOf(found *wire.Surveyed, next string) MessagePage {
	page := MessagePage{Next: next}
	for _, m := range found.GetMessages() {
		page.Messages = append(page.Messages, listedOf(m))
	}
	return page
}

// unnotedFor is how long one page goes from unit to unit.
const unnotedFor = time.Second

// unnoted asks the unit of a cursor for the failed messages that the dictionary does not record, and returns the next cursor.
func (g *Group) unnoted(ctx context.Context, q *wire.MessageSurvey, at listCursor) (*wire.Surveyed, listCursor, error) {
	copies, err := copiesOf(g.find, g.name)
	if err != nil {
		return nil, at, err
	}
	count, _ := copies.Count()
	if at.unit > count {
		return nil, listCursor{}, nil
	}
	number := ownership.OnlyCopy
	if count > 1 {
		number = at.unit
	}
	target, err := g.find(ownership.UnitName(g.name, number))
	if err != nil {
		return nil, at, err
	}
	q = proto.CloneOf(q)
	q.After = at.after
	found, err := askUnit(ctx, target, &wire.Survey{Of: &wire.Survey_Unnoted{Unnoted: q}})
	if errors.Is(err, active.ErrNobody) { // the unit's memory is gone
		err = nil
	}
	at.after = found.GetNext()
	if at.after == nil {
		at.unit++
	}
	return found, at, err
}

func listedOf(m *wire.Listed) ListedMessage {
	stored := listing.StoredOf("", m)
	return ListedMessage{
		ID: string(delivery.IDOf(stored)), Key: stored.To.Key, From: stored.From, Name: stored.Name, Due: stored.Due, ref: stored.Ref,
		Type: m.GetPending().GetType(), Sent: timing.FromMicros(m.GetSent()), Every: time.Duration(m.GetEvery()),
		Body: string(m.GetBody()), BodySize: int(m.GetSize()),
		State: MessageState(m.GetState()), Attempts: int(m.GetAttempts()), FailingSince: timing.FromMicros(m.GetFailingSince()), LastError: string(m.GetWhy()),
	}
}

// awaitSurvey waits for a unit as a call does: until ctx ends, or for process.DefaultTimeout if that has no deadline.
func (g *Group) awaitSurvey(ctx context.Context, first uint64, q *wire.Survey) (*wire.Surveyed, error) {
	_, hasDeadline := ctx.Deadline()
	for began := time.Now(); ; {
		found, err := g.survey(ctx, first, q)
		mayWait := hasDeadline || time.Since(began) < waits.Of(g.systemFor("")).Call
		if !errors.Is(err, active.ErrNobody) || !mayWait || !timing.Sleep(ctx, maxPause) {
			return found, err
		}
	}
}

// survey asks one unit on each member in turn until one answers, beginning with the unit of a key's hash.
func (g *Group) survey(ctx context.Context, first uint64, q *wire.Survey) (*wire.Surveyed, error) {
	copies, err := copiesOf(g.find, g.name)
	if err != nil {
		return nil, err
	}
	count, _ := copies.Count()
	err = fmt.Errorf("%w: no unit of %s", active.ErrNobody, g.name)
	asked := map[string]bool{"": true} // a unit that is active nowhere has no member
	for i, start := 0, ownership.CopyOfHash(first, count); i < count && ctx.Err() == nil; i++ {
		number := ownership.OnlyCopy
		if count > 1 {
			number = (start-1+i)%count + 1
		}
		target, unknown := g.find(ownership.UnitName(g.name, number))
		if unknown != nil || asked[target.Activation().Member] {
			continue
		}
		asked[target.Activation().Member] = true
		var found *wire.Surveyed
		if found, err = askUnit(ctx, target, q); err == nil {
			return found, nil
		}
	}
	return nil, err
}

func askUnit(ctx context.Context, target *active.Target, q *wire.Survey) (*wire.Surveyed, error) {
	ctx, cancel := context.WithTimeout(ctx, process.DefaultTimeout)
	defer cancel()
	return active.Call[*wire.Surveyed](ctx, target.AtOnce(), q)
}

// pending returns those values of delivery.Tag whose messages the group still has.
func (g *Group) pending(ctx context.Context, tags []string) ([]string, error) {
	found, err := g.survey(ctx, 0, &wire.Survey{Of: &wire.Survey_Pending{Pending: &wire.Tags{Tags: tags}}})
	return found.GetPending(), err
}
