package entity

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/storewatch"
	"github.com/gendac/gendac/actors/entity/internal/timing"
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
type replyExpiry struct {
	ticks       storewatch.Ticks  // for when the dictionary has not taken them
	servedSince time.Time         // since when this member has found the store working
	downAt      map[int]time.Time // when each copy was last found inactive
}

// replyLister returns the place that the unit uses; nil if that cannot list replies.
func (u *unit) replyLister() ReplyLister {
	if u.usesDictionary() {
		return dictstore.New(u.dict)
	}
	lister, _ := u.Store.(ReplyLister)
	return lister
}

// step returns the pause until the next step.
func (x *replyExpiry) step(ctx context.Context, u *unit) (pause time.Duration, err error) {
	now, every := timing.Now(), max(u.Remember/4, time.Millisecond)
	if u.replyLister() != nil { // a group without replies writes no ticks
		some, err := u.listReplies(ctx, ReplyQuery{Before: timing.EndOfTime, Limit: 1})
		if err != nil {
			x.servedSince = time.Now()
		}
		if len(some) == 0 {
			return every, err
		}
	}
	copies, _ := u.copies.Count()
	if down := u.claims.Unserved(u.dict.View(), copies); len(down) > 0 {
		for _, number := range down {
			x.downAt[number] = now
		}
		pause = min(every, time.Second+now.Sub(x.servedSince)) // the other units may just be starting
		return pause, errors.Join(x.forgetServed(ctx, u, copies), u.forgetCopies(ctx))
	}
	if left := x.tick(ctx, u, now, every); left > 0 {
		return left, nil
	}
	return every, errors.Join(u.keeper.Forget(ctx, u.owner, x.ticks.Horizon(now, every)), u.forgetCopies(ctx))
}

// tick adds a tick and returns zero, or returns how long it is until the next tick. Of several members, one adds it.
func (x *replyExpiry) tick(ctx context.Context, u *unit, now time.Time, every time.Duration) time.Duration {
	record, _ := u.dict.Find(u.keys.Served())
	stored := storewatch.ParseTicks(record.Value)
	if stored.Latest().After(x.ticks.Latest()) {
		x.ticks = stored
	}
	if left := x.ticks.Until(now, every); left > 0 {
		return left
	}
	next := x.ticks.Add(now)
	if now.Sub(stored.Latest()).Abs() >= time.Second { // a short Config.Remember must not flood the log
		if _, err := u.dict.CompareAndStore(ctx, u.keys.Served(), record.Rev, next.Encode()); errors.Is(err, gdict.ErrConflict) {
			return every
		}
	}
	x.ticks = next
	return 0
}

// forgetServed erases the old replies of the units that this member has found active all the time.
func (x *replyExpiry) forgetServed(ctx context.Context, u *unit, copies int) error {
	before := timing.Now().Add(-u.Remember).Add(-u.Remember / 4).Truncate(time.Microsecond)
	if x.servedSince.After(before) {
		return nil
	}
	return u.eraseReplies(ctx, ReplyQuery{Before: before}, func(page []Item) []Item {
		return slices.DeleteFunc(page, func(r Item) bool { return x.downAt[ownership.CopyOf(r.Of.Key, copies)].After(before) })
	})
}

// forgetCopies erases the copies whose durable messages are gone. A group that does not answer keeps its copies, and is asked once.
func (u *unit) forgetCopies(ctx context.Context) error {
	groups, unanswered := map[string]string{}, map[string]error{}
	for group := range dictstore.GroupsIn(u.dict.View()) {
		groups[delivery.TagOf(group, "", "").Group()] = group
	}
	now := timing.Now()
	q := ReplyQuery{From: now.Add(copyAhead / 2), Before: now.Add(copyAhead - u.Remember/4).Truncate(time.Microsecond)}
	err := u.eraseReplies(ctx, q, func(page []Item) []Item {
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
				pending, unanswered[group] = u.station.groupOf(u, group).pending(ctx, tags)
			}
			if unanswered[group] != nil {
				pending = tags
			}
			for _, tag := range pending {
				isPending[delivery.Tag(tag)] = true
			}
		}
		return slices.DeleteFunc(page, func(r Item) bool { return isPending[delivery.TagOfCopy(r.Reply.ID)] })
	})
	return errors.Join(append(slices.Collect(maps.Values(unanswered)), err)...)
}

func (u *unit) listReplies(ctx context.Context, q ReplyQuery) ([]Item, error) {
	store := u.replyLister()
	if store == nil {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, storeWithin(u.Config))
	defer cancel()
	q.Group = u.group
	return store.Replies(ctx, q)
}

// eraseReplies erases the replies that expired picks from each page of a query.
func (u *unit) eraseReplies(ctx context.Context, q ReplyQuery, expired func(page []Item) []Item) error {
	store := u.replyLister()
	q.Limit = expiryPage
	for store != nil {
		page, err := u.listReplies(ctx, q)
		if err != nil || len(page) == 0 {
			return err
		}
		q.After = new(page[len(page)-1])
		page = expired(page)
		for i := range page {
			page[i].Reply.Value = nil
		}
		request, cancel := context.WithTimeout(ctx, storeWithin(u.Config))
		err = store.Import(request, u.owner, page)
		cancel()
		if err != nil {
			return err
		}
	}
	return nil
}
