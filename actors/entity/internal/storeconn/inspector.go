package storeconn

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

const (
	watchEvery = time.Second
	// strandedEvery is the time between two looks for stranded messages. Messages count as stranded when both have found them so.
	strandedEvery = 15 * time.Second
)

// An inspector is the goroutine of a monitor that looks after the store.
type inspector struct {
	*Monitor
	inquiry      Inquiry
	lossRev      uint64 // the revision of the latest record of a loss that was acted on
	nextStranded time.Time
	suspects     map[string]time.Time // the groups whose messages seemed stranded at the latest look, and since when

	hasCompared bool // the store has said whether the group has left the dictionary
	nextCompare time.Time
}

// Watch looks after the store once a second, until ctx ends.
func (m *Monitor) Watch(ctx context.Context) {
	in := inspector{Monitor: m, nextStranded: time.Now().Add(strandedEvery)}
	for timing.Sleep(ctx, watchEvery) {
		conns := m.conns()
		if len(conns) == 0 {
			continue
		}
		in.recheck(conns)
		in.inquire(conns)
		in.shareLoss(conns)
		if through := m.Connected(); through != nil {
			in.lookForWrites(through)
			in.lookForReply(through)
			in.vouch(through)
			in.lookForStranded(through)
			in.noteReceivers(through)
			in.lookForMove(through)
			through.tendWatermark(through.Life, through.Within, watermarkEvery)
			through.CopyTypes()
		}
	}
}

// recheck has those units open their store again whose latest success is out of date: the group has declared another place, its place
// is to be checked, or another Conn has failed since.
func (in *inspector) recheck(conns []*Conn) {
	var failingSince time.Time
	in.seen.locked(func() {
		maps.DeleteFunc(in.seen.opens, func(c *Conn, _ *Health) bool { return c.Role.Err() != nil })
		for _, h := range in.seen.opens {
			if first := h[Open].First; first.After(failingSince) {
				failingSince = first
			}
		}
	})
	declared, _ := conns[0].Dict.Find(conns[0].keys.Store())
	isCheckDue := conns[0].Dict.View().IsKey(conns[0].keys.StoreCheck())
	for _, c := range conns {
		s := c.Status()
		isOutdated := s.Place != string(declared.Value) || isCheckDue || s.began.Before(failingSince)
		if c.isOpen() && isOutdated {
			c.Reopen()
		}
	}
}

// lookForMove asks the store of a group in the dictionary until it has answered. That store may not even have tables yet, so the pause doubles.
func (in *inspector) lookForMove(through *Conn) {
	mayHaveMoved := through.Store != nil && through.UsesDictionary()
	if mayHaveMoved && !in.hasCompared && time.Now().After(in.nextCompare) {
		in.hasCompared = through.suspectDictionary()
		in.nextCompare = time.Now().Add(through.Clock.Now())
	}
}

// noteReceivers records to which groups this one sends, so that no move parts them. After a failure, the next message tries again.
func (in *inspector) noteReceivers(through *Conn) {
	for receiver := range in.receivers.Range {
		in.receivers.Delete(receiver)
		if key := through.keys.Sends(receiver.(string)); !through.Dict.View().IsKey(key) {
			_, _ = in.write(through, key, "")
		}
	}
}

// lookForWrites loads the records that show whether the store has gone back. The latest write waits for the next look.
func (in *inspector) lookForWrites(through *Conn) {
	var keys []string
	in.seen.locked(func() { keys = in.seen.ledger.Doubted() })
	copies, _ := through.Copies.Count()
	for _, key := range keys {
		c := in.connOf(ownership.CopyOf(key, copies))
		if c == nil || !c.Claims.Covers(key) {
			in.ForgetWrites(func(other string) bool { return other == key })
		} else if _, err := c.Load(c.Role, storage.Address{Group: in.group, Key: key}); err != nil {
			return
		}
	}
	in.seen.locked(func() { in.seen.ledger.Doubt(Write{}) })
}

// lookForReply looks for the latest reply, for as long as the store must remember that. No move waits for a unit without keys, so the
// place that such a unit has open may have been emptied.
func (in *inspector) lookForReply(through *Conn) {
	var r rememberedAt
	in.seen.locked(func() { r = in.seen.reply })
	isKept := func() bool { return time.Since(r.at) < through.Remember }
	if !isKept() || !through.Claims.HasKeys() {
		return
	}
	ctx, cancel := context.WithTimeout(through.Role, through.Within)
	defer cancel()
	value, err := through.Store.Reply(ctx, storage.Address{Group: in.group, Key: r.key}, r.id)
	var isForgotten bool
	in.seen.locked(func() { isForgotten = in.seen.reply.at.IsZero() })
	if err == nil && value == nil && isKept() && !isForgotten {
		in.seen.wentBack(fmt.Errorf("%w: it had acknowledged a request to the key %.64q, and lacks its reply", storage.ErrWentBack, r.key))
	}
}

// shareLoss records a loss for all members and for the operator, and makes this member's actors look at their records again after any.
func (in *inspector) shareLoss(conns []*Conn) {
	var loss Trouble
	in.seen.locked(func() { loss = in.seen.loss })
	c := conns[0]
	if !loss.Since.IsZero() {
		if _, err := in.write(c, c.keys.Lost(), loss.Since.UTC().Format(time.RFC3339)+" "+loss.Why); err == nil {
			c.Role.Logger().Error("the store of the entities has lost acknowledged writes", slog.String("err", loss.Why))
			in.seen.locked(func() { in.seen.loss = Trouble{} })
		}
	}
	record, _ := c.Dict.Find(c.keys.Lost())
	if record.Rev > in.lossRev || !loss.Since.IsZero() {
		in.lossRev = record.Rev
		in.seen.locked(func() {
			in.seen.ledger.Clear()
			in.seen.reply = rememberedAt{}
		})
		for _, c := range conns {
			c.Doubt()
			c.Reopen() // the store may be from before a move
		}
		in.watermark.isDue.Store(true) // or the next start would report the same loss
	}
}

func (in *inspector) write(through *Conn, key, value string) (rev uint64, err error) {
	ctx, cancel := context.WithTimeout(through.Role, through.Within)
	defer cancel()
	return through.Dict.Store(ctx, key, []byte(value))
}

func askedKey(place string) string   { return dictstore.Shared + "asked/" + place }
func reachedKey(place string) string { return dictstore.Shared + "reached/" + place }

// inquire gives the units up if other members reach the store, and this one does not.
func (in *inspector) inquire(conns []*Conn) {
	c := conns[0]
	declared, _ := c.Dict.Find(c.keys.Store())
	place := string(declared.Value)
	evidence := Evidence{Now: time.Now(), CutOff: place != Dictionary}
	for _, c := range conns {
		s := c.Status()
		evidence.CutOff = evidence.CutOff && s.err != nil && !s.isStale
		if s.began.After(evidence.TriedAt) {
			evidence.TriedAt = s.began
		}
	}
	var answer gdict.Entry
	if evidence.CutOff {
		answer, _ = c.Dict.Find(reachedKey(place))
		evidence.AnswerRev = answer.Rev
	}
	switch in.inquiry.Next(evidence) {
	case Stay:
	case Ask:
		rev, _ := in.write(c, askedKey(place), c.Role.Member()) // after a failure it asks again
		in.inquiry.Asked(rev)
	case Leave:
		for _, c := range conns {
			why := fmt.Errorf("%s reaches the store of the entities, and this member does not: %w", answer.Value, c.Failure())
			c.GiveUp(why)
		}
	}
}

// vouch answers a member that cannot open the store, after a write to that store.
func (in *inspector) vouch(through *Conn) {
	place, view := through.Status().Place, through.Dict.View()
	if place == Dictionary {
		return
	}
	asked, _ := view.Find(askedKey(place))
	if reached, _ := view.Find(reachedKey(place)); asked.Rev <= reached.Rev || string(asked.Value) == through.Role.Member() {
		return
	}
	ctx, cancel := context.WithTimeout(through.Role, through.Within)
	defer cancel()
	through.Reopen()
	if through.Await(ctx) == nil {
		_, _ = in.write(through, reachedKey(place), through.Role.Member()) // after a failure the next look tries again
	}
}

// lookForStranded finds the groups that have due messages in this store, and no unit that would deliver them.
func (in *inspector) lookForStranded(through *Conn) {
	now := time.Now()
	if now.Before(in.nextStranded) {
		return
	}
	in.nextStranded = now.Add(strandedEvery)
	in.lookForStrayState(through)
	view, place := through.Dict.View(), through.Status().Place
	suspects, stranded := map[string]time.Time{}, map[string]Trouble{}
	for group := range dictstore.GroupsIn(view) {
		theirs := through.Claims.Other(group)
		if declared, _ := view.Find(dictstore.PrefixOf(group).Store()); string(declared.Value) != place || theirs.IsServed(view, ownership.NoCopy) {
			continue
		}
		due, err := through.Due(through.Role, storage.DueQuery{Group: group, Until: through.Clock.Date(), Limit: 1})
		if err != nil || len(due) == 0 {
			continue
		}
		since, wasSuspect := in.suspects[group]
		if !wasSuspect {
			suspects[group] = now
			continue
		}
		suspects[group], stranded[group] = since, Trouble{Key: due[0].Key, Since: since}
	}
	in.suspects = suspects
	in.seen.locked(func() { in.seen.stranded = stranded })
}
