package entity

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/listing"
	"github.com/gendac/gendac/actors/entity/internal/moving"
	"github.com/gendac/gendac/actors/entity/internal/storeconn"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/gdict"
)

// surveyWithin is the time after which a survey fails.
const surveyWithin = 4 * time.Second

// survey answers in a goroutine, because the store may be slow. It reads past the connection: an operator's slow question is no failure of
// the store.
func (u *unit) survey(from process.From, q *wire.Survey) {
	go func() {
		ctx, cancel := context.WithTimeout(u.life, surveyWithin)
		defer cancel()
		found, err := u.answerSurvey(ctx, q)
		if err != nil {
			process.Respond(from, nil, err)
			return
		}
		process.Respond(from, found, nil)
	}()
}

func (u *unit) answerSurvey(ctx context.Context, q *wire.Survey) (*wire.Surveyed, error) {
	if freeze := q.GetFreeze(); freeze.GetFilter() != nil { // the scanner finds the messages afterwards
		u.freezes.Set(freeze.GetFilter(), time.Duration(freeze.GetLasts()))
		return &wire.Surveyed{}, nil
	}
	var unnoted []delivery.Failure
	if q.GetUnnoted() != nil {
		if unnoted = listing.Unnoted(u.attempts, q.GetUnnoted()); len(unnoted) == 0 { // every unit is asked, and most have none
			return &wire.Surveyed{}, nil
		}
	}
	if err := u.conn.Await(ctx); err != nil {
		return nil, err
	}
	if _, err := u.dict.Read(ctx, gdict.Linearizable); err != nil { // for the writes of units on other members
		return nil, err
	}
	store, place := u.Store, u.conn.Status().Place
	if place == storeconn.Dictionary {
		store = dictstore.New(u.dict)
	}
	if messages := q.GetMessages(); messages != nil {
		return listing.Messages(ctx, store, u.group, u.attempts, messages)
	}
	if len(unnoted) > 0 {
		return listing.MessagesOf(ctx, store, u.group, unnoted, q.GetUnnoted())
	}
	if tags := q.GetPending(); tags != nil {
		pending, err := delivery.PendingAmong(ctx, store, u.group, tags.GetTags(), u.uptime.Date())
		return &wire.Surveyed{Pending: pending}, cmp.Or(err, storeconn.ConfirmPlace(ctx, u.dict, u.group, place))
	}
	bulk, err := listing.AsBulk(store)
	if err != nil {
		return nil, err
	}
	switch of := q.GetOf().(type) {
	case *wire.Survey_Keys:
		limit := min(max(1, int(of.Keys.GetLimit())), MaxPage)
		keys, err := bulk.Keys(ctx, storage.KeyQuery{Group: u.group, Prefix: string(of.Keys.GetPrefix()), From: string(of.Keys.GetFrom()), Limit: limit})
		found := &wire.Surveyed{}
		for _, key := range keys {
			found.Keys = append(found.Keys, []byte(key))
		}
		return found, err
	case *wire.Survey_Count:
		return listing.Count(ctx, bulk, of.Count)
	case *wire.Survey_Purge:
		return moving.PurgeOther(ctx, u.dict, u.owner, bulk, place, of.Purge)
	}
	return nil, fmt.Errorf("%w: this member's release does not know the query", process.ErrUnsupported)
}

const maxPending = 20

// inspect answers in a goroutine, because the store may be slow.
func (u *unit) inspect(from process.From, key string) {
	u.mu.Lock()
	found := &wire.Inspection{Live: u.slots[key] != nil}
	u.mu.Unlock()
	go func() {
		if err := u.readInto(found, Address{Group: u.group, Key: key}); err != nil {
			process.Respond(from, nil, err)
			return
		}
		process.Respond(from, found, nil)
	}()
}

func (u *unit) readInto(found *wire.Inspection, at Address) error {
	ctx := u.life
	record, err := u.conn.Load(ctx, at)
	if err != nil {
		return err
	}
	found.State, found.Machine = record.State, record.Machine
	messages, err := u.conn.Inbox(ctx, storage.InboxQuery{To: at, Until: timing.EndOfTime, Limit: maxPending})
	for _, m := range messages {
		var body wire.Durable
		_ = proto.Unmarshal(m.Body, &body) // a damaged message is shown without a type
		shown := &wire.Pending{
			FromGroup: m.From.Group, FromKey: []byte(m.From.Key), Name: []byte(m.Name), Type: body.GetMessage().GetType(), Due: timing.Micros(m.Due),
		}
		if m.Name == delivery.WakeName {
			shown.Name, shown.Type = nil, "timeout"
		}
		found.Pending = append(found.Pending, shown)
	}
	return err
}
