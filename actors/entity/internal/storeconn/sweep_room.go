package storeconn

import (
	"context"
	"encoding/json"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/gdict"
)

const (
	samplesInQuarter = 4096            // samples of replies that fill their quarter; the error of their sum is about 2 %
	crampedEvery     = 5 * time.Second // between two looks at the size of a dictionary in which replies may have to make room
)

// sharesRoom reports whether the group's replies give way when the dictionary is short of room.
func (c *Conn) sharesRoom() bool { return c.KeepsDay && c.UsesDictionary() }

// mayExceedShare is false while the whole dictionary is smaller than the quarter for replies.
func (c *Conn) mayExceedShare() bool {
	used, limit := c.Dict.View().Bytes()
	return c.sharesRoom() && used > limit/4
}

// isCramped reports whether replies should make room before the next tick. That is no use if the latest cut has left only needed ones.
func (c *Conn) isCramped() bool {
	view := c.Dict.View()
	used, limit := view.Bytes()
	room := roomIn(view, c.keys)
	hasSpare := room.Bytes > 0 && c.Clock.Date().Sub(room.Cutoff) > 2*c.Remember
	return c.sharesRoom() && used > limit/5*4 && hasSpare
}

func roomIn(view gdict.View, keys dictstore.Prefix) Room {
	record, _ := view.Find(keys.Room())
	return parseRoom(record.Value)
}

// keptFrom returns the time of the oldest reply to keep. Replies from needed on are within Config.Remember, and those before expired have
// had their day. With an error the result is still safe.
func (c *Conn) keptFrom(ctx context.Context, needed, expired time.Time) (time.Time, error) {
	if !c.KeepsDay || expired.After(needed) {
		expired = needed
	}
	if !c.sharesRoom() {
		return expired, nil
	}
	view := c.Dict.View()
	was := roomIn(view, c.keys)
	if !c.mayExceedShare() && was.Bytes == 0 {
		return expired, nil
	}
	used, limit := view.Bytes()
	space := Space{Used: int64(used), Limit: int64(limit)}
	for group := range dictstore.GroupsIn(view) {
		if bytes := roomIn(view, dictstore.PrefixOf(group)).Bytes; bytes > 0 && group != c.Owner.Group {
			space.Others = append(space.Others, bytes)
		}
	}
	samples, err := c.inside.SampleReplies(ctx, c.keys, max(1, space.quarter()/samplesInQuarter))
	if err != nil {
		return expired, err
	}
	room := was.Cut(space, samples, expired, needed, c.Clock.Date())
	c.recordRoom(ctx, room)
	if room.LastCut.Equal(was.LastCut) {
		return expired, nil
	}
	return room.Cutoff, nil
}

// recordRoom stores a record that has changed, and erases it for the zero Room. After a failure the next step tries again.
func (c *Conn) recordRoom(ctx context.Context, room Room) {
	if room == roomIn(c.Dict.View(), c.keys) {
		return
	}
	op := gdict.Erase(c.keys.Room())
	if room != (Room{}) {
		value, _ := json.Marshal(room) // numbers and times cannot fail
		op = gdict.Store(c.keys.Room(), value)
	}
	_, _ = c.Dict.Txn(ctx, gdict.If(gdict.UsingReserve()), gdict.Then(op))
}

// IDsLast returns the age up to which the group has all its replies. While the dictionary is short of room, it also returns since when.
func (c *Conn) IDsLast(view gdict.View) (lasts time.Duration, shortSince time.Time) {
	if !c.KeepsDay {
		return c.Remember, time.Time{}
	}
	room, now := roomIn(view, c.keys), c.Clock.Date()
	lasts = min(Day, max(c.Remember, now.Sub(room.Cutoff)))
	if lasts < Day && room.isShort(now) {
		return lasts, room.FirstCut
	}
	return lasts, time.Time{}
}
