package storeconn

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/internal/wire"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/behaviours/plumbing/clustertime"
	"github.com/gendac/gendac/gdict"
)

const (
	// copyAhead is added to the time of a reply's copy, so that no member of any release forgets the copy by its age.
	copyAhead = 100 * 365 * 24 * time.Hour
	// unlistedCopyLasts is added instead in a store that is no ReplyLister.
	unlistedCopyLasts = 7 * 24 * time.Hour

	expiryPage = 1000 // replies that are judged together
)

// A replyExpiry erases the replies of a group that no repetition needs any more. Invariants:
//
//  1. A reply ages only while its request can be repeated: the store answers, and the key's unit is active.
//  2. A copy for a durable message is erased only after the message's group has said that the message is gone, or has been purged.
//  3. A unit that stays down keeps only its own keys' replies, if the store is a ReplyLister.
//  4. In the dictionary, only the member with the first of the active units looks at the replies.
//  5. No reply is stamped before the latest tick, ticks only rise, and a member spaces them by its monotonic clock. Only at its first
//     look does it trust a tick's own time. So replies outlast a step of the cluster's time.
//  6. With Config.KeepsDay, a reply that the ticks have released stays until the hours have too, or until the dictionary needs its room.
type replyExpiry struct {
	ticks       Ticks             // the ticks, also those that the dictionary has not taken
	hours       Hours             // the hours that belong to ticks
	tickedAt    time.Time         // when the latest tick was added, on the monotonic clock; zero before the first look
	stepAt      time.Time         // when the latest step began, on the monotonic clock
	stepDate    time.Time         // the same by the cluster's time
	servedSince time.Time         // this member has found the store working ever since this time
	downAt      map[int]time.Time // when each copy was last found inactive
}

// ReplyStamp returns the time for a reply that is stored now.
func (c *Conn) ReplyStamp() time.Time {
	record, _ := c.Dict.Find(c.keys.Served())
	tick := c.latestTick.Load()
	if tick == nil || tick.rev != record.Rev {
		tick = &revisionMark{record.Rev, ParseTicks(record.Value).Latest()}
		c.latestTick.Store(tick)
	}
	if now := c.Clock.Date(); now.After(tick.at) {
		return now
	}
	return tick.at
}

// CopyOfReply returns the copy of a remembered reply that is kept for as long as a durable message is stored.
func (c *Conn) CopyOfReply(tag delivery.Tag, id string, value []byte) storage.Reply {
	at := c.Clock.Date().Add(copyAhead)
	if c.replyLister() == nil {
		at = c.Clock.Date().Add(unlistedCopyLasts)
	}
	return storage.Reply{ID: tag.CopyID(id), At: at, Value: wire.AppendRemembered(slices.Clip(value), nil, at.UnixMicro())}
}

// replyLister returns the place that the unit uses; nil if that cannot list replies.
func (c *Conn) replyLister() storage.ReplyLister {
	if c.UsesDictionary() {
		return dictstore.New(c.Dict)
	}
	lister, _ := c.Store.(storage.ReplyLister)
	return lister
}

// serving reads the claims without those of lost units. Such a claim still guards its keys, but its unit neither answers nor sweeps.
func (c *Conn) serving() ownership.Group {
	orders, knows := c.Copies.(active.ClusterFacts)
	return ownership.GroupOf(c.Owner.Group, func(unit string, epoch uint64) bool {
		return c.Copies.MayAct(unit, epoch) && (!knows || !orders.IsDown(unit))
	})
}

// step returns the pause until the next step.
func (x *replyExpiry) step(ctx context.Context, c *Conn) (pause time.Duration, err error) {
	now, every := c.Clock.Date(), max(c.Remember/4, time.Millisecond)
	if now.Sub(x.stepDate.Add(time.Since(x.stepAt))).Abs() > max(every/2, clustertime.Tolerance) { // the cluster's time has been set
		x.servedSince = time.Now()
	}
	x.stepAt, x.stepDate = time.Now(), now
	if !c.sharesRoom() {
		c.recordRoom(ctx, Room{})
	}
	if c.UsesDictionary() && c.serving().HasLowerUnit(c.Dict.View(), c.Claims.Number()) {
		x.servedSince = time.Now() // this member does not see which units are down meanwhile
		return every, nil
	}
	if c.replyLister() != nil { // a group without replies writes no ticks
		some, err := c.listReplies(ctx, storage.ReplyQuery{Before: timing.EndOfTime, Limit: 1})
		if err != nil {
			x.servedSince = time.Now()
		}
		if len(some) == 0 && err == nil {
			c.recordRoom(ctx, Room{})
		}
		if len(some) == 0 {
			return every, err
		}
	}
	copies, _ := c.Copies.Count()
	if down := c.serving().Unserved(c.Dict.View(), copies); len(down) > 0 {
		for _, number := range down {
			x.downAt[number] = x.stepAt
		}
		pause = min(every, time.Second+time.Since(x.servedSince)) // the other units may just be starting
		return pause, errors.Join(x.forgetServed(ctx, c, copies), c.forgetCopies(ctx))
	}
	pause = x.tick(ctx, c, now, every)
	if isDue := pause <= 0; isDue || c.isCramped() {
		before, unsampled := c.keptFrom(ctx, x.ticks.Horizon(now, every), x.hours.Horizon(now))
		err = errors.Join(unsampled, c.forget(ctx, before))
		if isDue {
			err = errors.Join(err, c.forgetCopies(ctx))
			pause = min(every, max(every/4, every-time.Since(x.stepAt))) // a long sweep must not stretch the ticks
		}
	}
	if c.mayExceedShare() {
		pause = min(pause, crampedEvery)
	}
	return pause, err
}

// tick adds a tick and returns zero, or returns how long it is until the next tick. Of several members, one adds it.
func (x *replyExpiry) tick(ctx context.Context, c *Conn, now time.Time, every time.Duration) time.Duration {
	record, _ := c.Dict.Find(c.keys.Served())
	stored := ParseTicks(record.Value)
	if stored.Latest().After(x.ticks.Latest()) {
		age := max(0, now.Sub(stored.Latest()))
		if !x.tickedAt.IsZero() {
			age = min(age, time.Since(x.tickedAt)-every) // the other member has waited a quarter too
		}
		x.ticks, x.tickedAt = stored, time.Now().Add(-max(0, age))
		x.hours = ParseHours(record.Value)
	}
	if left := every - time.Since(x.tickedAt); left > 0 {
		return left
	}
	next := x.ticks.Add(now)
	hours, value := x.hours.Add(next.Latest()), next.Encode()
	if c.KeepsDay {
		value = hours.Append(value)
	}
	if every >= time.Second || now.Sub(stored.Latest()).Abs() >= time.Second { // a short Config.Remember must not flood the log
		if _, err := c.Dict.CompareAndStore(ctx, c.keys.Served(), record.Rev, value); errors.Is(err, gdict.ErrConflict) {
			return every
		}
	}
	x.ticks, x.hours, x.tickedAt = next, hours, x.stepAt
	return 0
}

// forgetServed erases the old replies of the units that this member has found active all the time.
func (x *replyExpiry) forgetServed(ctx context.Context, c *Conn, copies int) error {
	expired := func(now time.Time) time.Time { return now.Add(-c.Remember).Add(-c.Remember / 4) }
	before := expired(x.stepAt)
	if x.servedSince.After(before) {
		return nil
	}
	kept, err := c.keptFrom(ctx, expired(x.stepDate), x.stepDate.Add(-Day))
	return errors.Join(err, c.eraseReplies(ctx, storage.ReplyQuery{Before: kept.Truncate(time.Microsecond)}, func(page []storage.Item) []storage.Item {
		return slices.DeleteFunc(page, func(r storage.Item) bool { return x.downAt[ownership.CopyOf(r.Of.Key, copies)].After(before) })
	}))
}

// forgetCopies erases the copies whose durable messages are gone. A group that does not answer keeps its copies, and is asked once.
func (c *Conn) forgetCopies(ctx context.Context) error {
	groups, unanswered := map[string]string{}, map[string]error{}
	for group := range dictstore.GroupsIn(c.Dict.View()) {
		groups[delivery.TagOf(group, "", "").Group()] = group
	}
	now := c.Clock.Date()
	q := storage.ReplyQuery{From: now.Add(copyAhead / 2), Before: now.Add(copyAhead - c.Remember/4).Truncate(time.Microsecond)}
	err := c.eraseReplies(ctx, q, func(page []storage.Item) []storage.Item {
		asked, isPending := map[string][]string{}, map[delivery.Tag]bool{}
		for _, r := range page {
			tag := delivery.TagOfCopy(r.Reply.ID)
			if group, exists := groups[tag.Group()]; exists {
				asked[group] = append(asked[group], string(tag))
			}
		}
		for group, tags := range asked {
			var pending []string
			if unanswered[group] == nil {
				pending, unanswered[group] = c.Pending(ctx, group, tags)
			}
			if unanswered[group] != nil {
				pending = tags
			}
			for _, tag := range pending {
				isPending[delivery.Tag(tag)] = true
			}
		}
		return slices.DeleteFunc(page, func(r storage.Item) bool { return isPending[delivery.TagOfCopy(r.Reply.ID)] })
	})
	return errors.Join(append(slices.Collect(maps.Values(unanswered)), err)...)
}

func (c *Conn) listReplies(ctx context.Context, q storage.ReplyQuery) ([]storage.Item, error) {
	store := c.replyLister()
	if store == nil {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, c.Within)
	defer cancel()
	q.Group = c.Owner.Group
	return store.Replies(ctx, q)
}

// eraseReplies erases the replies that expired picks from each page of a query.
func (c *Conn) eraseReplies(ctx context.Context, q storage.ReplyQuery, expired func(page []storage.Item) []storage.Item) error {
	store := c.replyLister()
	q.Limit = expiryPage
	for store != nil {
		page, err := c.listReplies(ctx, q)
		if err != nil || len(page) == 0 {
			return err
		}
		q.After = new(page[len(page)-1])
		page = expired(page)
		for i := range page {
			page[i].Reply.Value = nil
		}
		request, cancel := context.WithTimeout(ctx, c.Within)
		err = store.Import(request, c.Owner, page)
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}
