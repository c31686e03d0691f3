// Package listing answers an operator's questions about the messages and keys in a store, each in bounded time.
package listing

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/process"
)

const (
	// MaxPage is how many keys or messages one page has at most.
	MaxPage = 1000

	// surveyFor is the time after which a query returns what it has.
	surveyFor  = time.Second
	surveyPage = 64   // messages of one read; each may have 512 KiB
	maxScanned = 8192 // messages that one survey looks at

	maxListedBody = 4 << 10
)

// AsBulk refuses a store that cannot be listed.
func AsBulk(store storage.Store) (storage.BulkStore, error) {
	bulk, is := store.(storage.BulkStore)
	if !is {
		return nil, fmt.Errorf("%w: this needs a Store that implements entity.BulkStore, and %T does not", process.ErrUnsupported, store)
	}
	return bulk, nil
}

// A listing is one page of messages in the making.
type listing struct {
	*wire.MessageSurvey
	group   string
	failed  map[delivery.ID]failedMessage
	until   time.Time
	scanned int
	found   wire.Surveyed
}

// The states of a message, as entity.MessageState and the wire number them.
const (
	waiting uint32 = iota
	failing
	parked
)

// A failedMessage is what a listing knows of a failure.
type failedMessage struct {
	delivery.History
	key   string
	state uint32
}

// Messages reads the inboxes of single keys where the filter allows that, so that a million reminders do not hide a parked message.
func Messages(ctx context.Context, store storage.Store, group string, attempts *delivery.AttemptLog, q *wire.MessageSurvey) (*wire.Surveyed, error) {
	l := &listing{MessageSurvey: q, group: group, failed: failedMessages(attempts, q), until: time.Now().Add(surveyFor)}
	var err error
	switch byID, hasFailed := l.failed[delivery.ID(q.GetId())]; {
	case q.GetLeast() > waiting:
		err = l.scanFailed(ctx, store)
	case q.Key != nil:
		err = l.scanInbox(ctx, store, string(q.GetKey()), nil)
	case hasFailed:
		err = l.scanInbox(ctx, store, byID.key, nil)
	default:
		err = l.scanGroup(ctx, store)
	}
	return &l.found, err
}

// failedMessages returns the failure records of all units. For one key it adds the failures that this unit has in memory only.
func failedMessages(attempts *delivery.AttemptLog, q *wire.MessageSurvey) map[delivery.ID]failedMessage {
	selects := func(key string) bool { return selectsKey(q, key) }
	failures := attempts.Noted(selects)
	if q.Key != nil {
		failures = append(failures, attempts.Failures(selects)...)
	}
	return byID(failures)
}

// Unnoted returns the selected failures of which only this unit knows.
func Unnoted(attempts *delivery.AttemptLog, q *wire.MessageSurvey) []delivery.Failure {
	failures := attempts.Failures(func(key string) bool { return selectsKey(q, key) })
	return slices.DeleteFunc(failures, func(f delivery.Failure) bool { return !f.IsUnnoted })
}

// MessagesOf lists the messages of some failures.
func MessagesOf(ctx context.Context, store storage.Store, group string, failures []delivery.Failure, q *wire.MessageSurvey) (*wire.Surveyed, error) {
	l := &listing{MessageSurvey: q, group: group, failed: byID(failures), until: time.Now().Add(surveyFor)}
	err := l.scanFailed(ctx, store)
	return &l.found, err
}

func byID(failures []delivery.Failure) map[delivery.ID]failedMessage {
	all := map[delivery.ID]failedMessage{}
	for _, f := range failures {
		switch {
		case f.IsParked:
			all[f.ID] = failedMessage{History: f.History, key: f.Key, state: parked}
		case f.Attempts > 0:
			all[f.ID] = failedMessage{History: f.History, key: f.Key, state: failing}
		}
	}
	return all
}

func selectsKey(q *wire.MessageSurvey, key string) bool {
	return strings.HasPrefix(key, string(q.GetPrefix())) && (q.Key == nil || key == string(q.GetKey()))
}

// selectsEnvelope compares the id, the sender and the receiver of a message with a filter.
func selectsEnvelope(q *wire.MessageSurvey, m storage.Message) bool {
	hasID := q.GetId() == "" || q.GetId() == string(delivery.IDOf(m))
	hasSender := q.GetFromGroup() == "" || q.GetFromGroup() == m.From.Group
	return hasID && hasSender && selectsKey(q, m.To.Key)
}

func selectsType(q *wire.MessageSurvey, typeName string) bool {
	typeName = strings.TrimPrefix(typeName, wire.GoPrefix)
	return q.GetType() == "" || q.GetType() == typeName || q.GetType() == wire.ShortName(typeName)
}

func (l *listing) scanGroup(ctx context.Context, store storage.Store) error {
	bulk, err := AsBulk(store)
	if err != nil {
		return err
	}
	q := storage.MessageQuery{Group: l.group, Limit: surveyPage}
	if l.GetAfter() != nil {
		q.After = new(messageAt(l.group, l.GetAfter()))
	}
	for {
		page, err := bulk.Messages(ctx, q)
		if err != nil || slices.ContainsFunc(page, l.endsWith) || len(page) < q.Limit {
			return err
		}
		q.After = &page[len(page)-1]
	}
}

// scanFailed reads the inboxes of the keys that have failed messages, in the order of the keys.
func (l *listing) scanFailed(ctx context.Context, store storage.Store) error {
	wanted := map[string]map[delivery.ID]bool{}
	for id, f := range l.failed {
		isWanted := f.state >= l.GetLeast() && (l.GetId() == "" || l.GetId() == string(id))
		if !isWanted || f.key < string(l.GetAfter().GetKey()) {
			continue
		}
		if wanted[f.key] == nil {
			wanted[f.key] = map[delivery.ID]bool{}
		}
		wanted[f.key][id] = true
	}
	for _, key := range slices.Sorted(maps.Keys(wanted)) {
		if err := l.scanInbox(ctx, store, key, wanted[key]); err != nil || l.found.GetNext() != nil {
			return err
		}
	}
	return nil
}

// scanInbox ends early once it has seen the wanted messages, if there are any.
func (l *listing) scanInbox(ctx context.Context, store storage.Store, key string, wanted map[delivery.ID]bool) error {
	q := storage.InboxQuery{To: storage.Address{Group: l.group, Key: key}, Until: timing.EndOfTime, Limit: surveyPage}
	if after := l.GetAfter(); after != nil && string(after.GetKey()) == key {
		q.After = new(messageAt(l.group, after))
	}
	for {
		page, err := store.Inbox(ctx, q)
		if err != nil || slices.ContainsFunc(page, l.endsWith) || len(page) < q.Limit {
			return err
		}
		for _, m := range page {
			delete(wanted, delivery.IDOf(m))
		}
		if wanted != nil && len(wanted) == 0 {
			return nil
		}
		q.After = &page[len(page)-1]
	}
}

// endsWith adds a message if the filter selects it, and reports whether the page is complete.
func (l *listing) endsWith(m storage.Message) bool {
	l.scanned++
	if listed := l.selected(m); listed != nil {
		l.found.Messages = append(l.found.Messages, listed)
		if l.GetId() != "" {
			return true
		}
	}
	isFull := len(l.found.GetMessages()) >= min(int(l.GetLimit()), MaxPage)
	if isFull || l.scanned >= maxScanned || time.Now().After(l.until) {
		l.found.Next = positionOf(m)
	}
	return l.found.GetNext() != nil
}

// selected returns nil for a message that the filter does not select.
func (l *listing) selected(m storage.Message) *wire.Listed {
	f := l.failed[delivery.IDOf(m)]
	if f.state < l.GetLeast() || !selectsEnvelope(l.MessageSurvey, m) {
		return nil
	}
	durable, typeName := delivery.Content(m)
	if !selectsType(l.MessageSurvey, typeName) {
		return nil
	}
	typeName = strings.TrimPrefix(typeName, wire.GoPrefix)
	body := bodyOf(durable.GetMessage())
	listed := &wire.Listed{
		At: positionOf(m), Pending: &wire.Pending{FromGroup: m.From.Group, FromKey: []byte(m.From.Key), Name: []byte(m.Name), Type: typeName},
		Sent: durable.GetSent(), Every: durable.GetEvery(), Body: body, Size: uint32(len(body)),
		State: f.state, Attempts: uint32(f.Attempts), FailingSince: timing.Micros(f.Since), Why: []byte(f.Why),
	}
	if l.GetId() == "" && len(body) > maxListedBody {
		listed.Body = slices.Clone(body[:maxListedBody])
	}
	if m.Name == delivery.WakeName {
		listed.Pending.Name = nil
	}
	return listed
}

// bodyOf returns a message as JSON. That of an unknown protobuf type is a string in base64.
func bodyOf(v *wire.Value) []byte {
	if v == nil {
		return nil
	}
	body, err := wire.JSONOf(v.GetType(), v.GetBody())
	if err != nil || !json.Valid(body) {
		return strconv.AppendQuote(nil, base64.StdEncoding.EncodeToString(v.GetBody()))
	}
	return body
}

// Count counts the keys and the messages of a group, each for half of surveyFor at most.
func Count(ctx context.Context, store storage.BulkStore, group string) (*wire.Surveyed, error) {
	keys, messages := storage.KeyQuery{Group: group, Limit: MaxPage}, storage.MessageQuery{Group: group, Limit: surveyPage}
	keyCount, allKeys, err1 := countPages(keys.Limit, func() (int, error) {
		page, err := store.Keys(ctx, keys)
		if len(page) > 0 {
			keys.From = page[len(page)-1] + "\x00"
		}
		return len(page), err
	})
	messageCount, allMessages, err2 := countPages(messages.Limit, func() (int, error) {
		page, err := store.Messages(ctx, messages)
		if len(page) > 0 {
			messages.After = &page[len(page)-1]
		}
		return len(page), err
	})
	return &wire.Surveyed{KeyCount: keyCount, MessageCount: messageCount, Unfinished: !allKeys || !allMessages}, errors.Join(err1, err2)
}

func countPages(limit int, next func() (int, error)) (count uint32, isAll bool, err error) {
	for until := time.Now().Add(surveyFor / 2); time.Now().Before(until); {
		n, err := next()
		count += uint32(n)
		if err != nil || n < limit {
			return count, true, err
		}
	}
	return count, false, nil
}

// StoredOf returns a listed message as its store has it, without the body.
func StoredOf(group string, m *wire.Listed) storage.Message {
	stored, p := messageAt(group, m.GetAt()), m.GetPending()
	stored.From, stored.Name = storage.Address{Group: p.GetFromGroup(), Key: string(p.GetFromKey())}, string(p.GetName())
	return stored
}

func messageAt(group string, p *wire.Position) storage.Message {
	return storage.Message{To: storage.Address{Group: group, Key: string(p.GetKey())}, Due: timing.FromMicros(p.GetDue()), Ref: string(p.GetRef())}
}

func positionOf(m storage.Message) *wire.Position {
	return &wire.Position{Key: []byte(m.To.Key), Due: timing.Micros(m.Due), Ref: []byte(m.Ref)}
}
