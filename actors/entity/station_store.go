package entity

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/internal/ownership"
	"github.com/gendac/gendac/actors/entity/internal/storewatch"
	"github.com/gendac/gendac/actors/entity/internal/timing"
	"github.com/gendac/gendac/gdict"
)

const (
	watchEvery = time.Second
	// strandedEvery is the time between two looks for stranded messages. Messages count as stranded when both have found them so.
	strandedEvery = 15 * time.Second
)

// A storeWatch is what a station knows of its group's store. Its lock is taken last.
type storeWatch struct {
	mu       sync.Mutex
	health   storewatch.Health
	opens    map[*unit]*storewatch.Health // of the units whose latest Open has failed
	ledger   storewatch.Ledger
	reply    rememberedAt       // the latest that a commit has stored; it stands for the commits that change no record
	loss     Trouble            // one that is not in the dictionary yet
	stranded map[string]Trouble // by group, as of the latest look
	split    split
}

// A split is the latest refusal of a durable message to a group in another store.
type split struct {
	Trouble
	receiver string
	at       time.Time
}

// splitLasts is for how long a split counts without a further refusal.
const splitLasts = 10 * time.Minute

func (w *storeWatch) noteSplit(receiver, why string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.split.receiver != receiver || time.Since(w.split.at) >= splitLasts {
		w.split = split{Trouble: Trouble{Since: time.Now()}, receiver: receiver}
	}
	w.split.Why, w.split.at = why, time.Now()
}

// trouble is zero once the two groups use one store.
func (s split) trouble(view gdict.View, sender string) Trouble {
	theirs, _ := view.Find(dictstore.PrefixOf(s.receiver).Store())
	ours, _ := view.Find(dictstore.PrefixOf(sender).Store())
	if time.Since(s.at) >= splitLasts || bytes.Equal(theirs.Value, ours.Value) {
		return Trouble{}
	}
	return s.Trouble
}

// rememberedAt names a remembered reply.
type rememberedAt struct {
	key, id string
	at      time.Time
}

func (w *storeWatch) locked(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

func (w *storeWatch) note(r storewatch.Request, began time.Time, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.health.Note(r, began, time.Now(), err)
	if err != nil {
		w.ledger.Doubt(storewatch.Write{})
	}
}

func (w *storeWatch) noteOpen(u *unit, began time.Time, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err == nil {
		if w.opens[u] != nil { // an outage is over
			w.health = storewatch.Health{}
		}
		delete(w.opens, u)
		return
	}
	if w.opens == nil {
		w.opens = map[*unit]*storewatch.Health{}
	}
	if w.opens[u] == nil {
		w.opens[u] = &storewatch.Health{}
	}
	w.opens[u].Note(storewatch.Open, began, time.Now(), err)
}

func (w *storeWatch) beginCommit(key string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ledger.Begin(key)
}

func (w *storeWatch) endCommit(c Change, version uint64, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	was := storewatch.Write{Key: c.Key, Version: c.Record.Version}
	switch mayHaveErased := c.Write && dictstore.IsErased(c.Record); {
	case err == nil:
		w.ledger.Stored(was, version)
		for _, r := range c.Replies {
			if delivery.TagOfCopy(r.ID) == "" { // a copy is erased before its time
				w.reply = rememberedAt{c.Key, r.ID, r.At}
			}
		}
	case mayHaveErased:
		w.ledger.Doubt(storewatch.Write{})
	default:
		w.ledger.Doubt(was)
	}
}

func (w *storeWatch) expect(key string) storewatch.Write {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.ledger.Expect(key)
}

func (w *storeWatch) loaded(expected storewatch.Write, version uint64) {
	if expected.Version == 0 {
		return
	}
	var isLost bool
	w.locked(func() { isLost = w.ledger.Loaded(expected, version) })
	if isLost {
		w.wentBack(fmt.Errorf("%w: it had acknowledged a write of the key %.64q, and has an older record", ErrWentBack, expected.Key))
	}
}

func (w *storeWatch) wentBack(why error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.loss.Since.IsZero() {
		w.loss = Trouble{Since: time.Now(), Why: why.Error()}
	}
}

// forgetWrites is called before other members may write some keys.
func (st *station) forgetWrites(leaves func(key string) bool) {
	st.watch.locked(func() { st.watch.ledger.Forget(leaves) })
}

// forgetReply is called before the replies may leave the store.
func (st *station) forgetReply() {
	st.watch.locked(func() { st.watch.reply = rememberedAt{} })
}

// A watcher is the goroutine of a station that looks after the store.
type watcher struct {
	*station
	inquiry      storewatch.Inquiry
	lossRev      uint64 // of the latest record of a loss that it has acted on
	nextStranded time.Time
	suspects     map[string]time.Time // the groups whose messages seemed stranded at the latest look, and since when
}

func (st *station) watchStore(ctx context.Context) {
	w := watcher{station: st, nextStranded: time.Now().Add(strandedEvery)}
	for timing.Sleep(ctx, watchEvery) {
		units := st.allUnits()
		if len(units) == 0 {
			continue
		}
		w.recheck(units)
		w.inquire(units)
		w.shareLoss(units)
		if through := st.connected(); through != nil {
			w.lookForWrites(through)
			w.lookForReply(through)
			w.vouch(through)
			w.lookForStranded(through)
		}
	}
}

// recheck has those units open their store again whose latest success is out of date: the group has declared another place, or another
// unit has failed since.
func (w *watcher) recheck(units []*unit) {
	var failingSince time.Time
	w.watch.locked(func() {
		maps.DeleteFunc(w.watch.opens, func(u *unit, _ *storewatch.Health) bool { return u.role.Err() != nil })
		for _, h := range w.watch.opens {
			if first := h[storewatch.Open].First; first.After(failingSince) {
				failingSince = first
			}
		}
	})
	declared, _ := units[0].dict.Find(units[0].keys.Store())
	for _, u := range units {
		if s := u.link.state.Load(); u.link.isOpen() && (s.place != string(declared.Value) || s.began.Before(failingSince)) {
			u.link.request()
		}
	}
}

// lookForWrites loads the records that show whether the store has gone back. The latest write waits for the next look.
func (w *watcher) lookForWrites(through *unit) {
	var keys []string
	w.watch.locked(func() { keys = w.watch.ledger.Doubted() })
	copies, _ := through.copies.Count()
	for _, key := range keys {
		u := w.unitOf(ownership.CopyOf(key, copies))
		if u == nil || !u.claims.Covers(key) {
			w.forgetWrites(func(other string) bool { return other == key })
		} else if _, err := u.keeper.Load(u.role, Address{Group: w.group, Key: key}); err != nil {
			return
		}
	}
	w.watch.locked(func() { w.watch.ledger.Doubt(storewatch.Write{}) })
}

// lookForReply looks for the latest reply, for as long as the store must remember that.
func (w *watcher) lookForReply(through *unit) {
	var r rememberedAt
	w.watch.locked(func() { r = w.watch.reply })
	isKept := func() bool { return time.Since(r.at) < through.Remember }
	if !isKept() {
		return
	}
	ctx, cancel := context.WithTimeout(through.role, storeWithin(through.Config))
	defer cancel()
	value, err := through.Store.Reply(ctx, Address{Group: w.group, Key: r.key}, r.id)
	var isForgotten bool
	w.watch.locked(func() { isForgotten = w.watch.reply.at.IsZero() })
	if err == nil && value == nil && isKept() && !isForgotten {
		w.watch.wentBack(fmt.Errorf("%w: it had acknowledged a request to the key %.64q, and lacks its reply", ErrWentBack, r.key))
	}
}

// shareLoss records a loss for all members and for the operator, and makes this member's actors look at their records again after any.
func (w *watcher) shareLoss(units []*unit) {
	var loss Trouble
	w.watch.locked(func() { loss = w.watch.loss })
	u := units[0]
	if !loss.Since.IsZero() {
		if _, err := w.write(u, u.keys.Lost(), loss.Since.UTC().Format(time.RFC3339)+" "+loss.Why); err == nil {
			u.role.Logger().Error("the store of the entities has lost acknowledged writes", slog.String("err", loss.Why))
			w.watch.locked(func() { w.watch.loss = Trouble{} })
		}
	}
	record, _ := u.dict.Find(u.keys.Lost())
	if record.Rev > w.lossRev || !loss.Since.IsZero() {
		w.lossRev = record.Rev
		w.watch.locked(func() {
			w.watch.ledger.Clear()
			w.watch.reply = rememberedAt{}
		})
		for _, u := range units {
			u.doubt()
		}
	}
}

func (w *watcher) write(through *unit, key, value string) (rev uint64, err error) {
	ctx, cancel := context.WithTimeout(through.role, storeWithin(through.Config))
	defer cancel()
	return through.dict.Store(ctx, key, []byte(value))
}

func askedKey(place string) string   { return dictstore.Shared + "asked/" + place }
func reachedKey(place string) string { return dictstore.Shared + "reached/" + place }

// inquire gives the units up if other members reach the store, and this one does not.
func (w *watcher) inquire(units []*unit) {
	u := units[0]
	declared, _ := u.dict.Find(u.keys.Store())
	place := string(declared.Value)
	evidence := storewatch.Evidence{Now: time.Now(), CutOff: place != storewatch.Dictionary}
	for _, u := range units {
		s := u.link.state.Load()
		evidence.CutOff = evidence.CutOff && s.err != nil
		if s.began.After(evidence.TriedAt) {
			evidence.TriedAt = s.began
		}
	}
	var answer gdict.Entry
	if evidence.CutOff {
		answer, _ = u.dict.Find(reachedKey(place))
		evidence.AnswerRev = answer.Rev
	}
	switch w.inquiry.Next(evidence) {
	case storewatch.Stay:
	case storewatch.Ask:
		rev, _ := w.write(u, askedKey(place), u.role.Member()) // after a failure it asks again
		w.inquiry.Asked(rev)
	case storewatch.Leave:
		for _, u := range units {
			why := fmt.Errorf("%s reaches the store of the entities, and this member does not: %w", answer.Value, u.link.failure())
			u.app.givenUp.Store(activeOn{u.system, u.role.Instance()}, departure{time.Now(), why})
			u.role.Fail(why)
		}
	}
}

// vouch answers a member that cannot open the store, after a write to that store.
func (w *watcher) vouch(through *unit) {
	place, view := through.link.state.Load().place, through.dict.View()
	if place == storewatch.Dictionary {
		return
	}
	asked, _ := view.Find(askedKey(place))
	if reached, _ := view.Find(reachedKey(place)); asked.Rev <= reached.Rev || string(asked.Value) == through.role.Member() {
		return
	}
	ctx, cancel := context.WithTimeout(through.role, storeWithin(through.Config))
	defer cancel()
	through.link.request()
	if through.link.await(ctx, through.role) == nil {
		_, _ = w.write(through, reachedKey(place), through.role.Member()) // after a failure the next look tries again
	}
}

// lookForStranded finds the groups that have due messages in this store, and no unit that would deliver them.
func (w *watcher) lookForStranded(through *unit) {
	now := time.Now()
	if now.Before(w.nextStranded) {
		return
	}
	w.nextStranded = now.Add(strandedEvery)
	view, place := through.dict.View(), through.link.state.Load().place
	suspects, stranded := map[string]time.Time{}, map[string]Trouble{}
	for group := range dictstore.GroupsIn(view) {
		theirs := through.claims.Other(group)
		if declared, _ := view.Find(dictstore.PrefixOf(group).Store()); string(declared.Value) != place || theirs.IsServed(view, ownership.NoCopy) {
			continue
		}
		due, err := through.keeper.Due(through.role, DueQuery{Group: group, Until: timing.Now(), Limit: 1})
		if err != nil || len(due) == 0 {
			continue
		}
		since, wasSuspect := w.suspects[group]
		if !wasSuspect {
			suspects[group] = now
			continue
		}
		suspects[group], stranded[group] = since, Trouble{Key: due[0].Key, Since: since}
	}
	w.suspects = suspects
	w.watch.locked(func() { w.watch.stranded = stranded })
}

// addTroubles adds what the station knows of its store to the figures of its group, and of others.
func (st *station) addTroubles(of func(group string) *GroupStats) {
	g, w, now := of(st.group), &st.watch, time.Now()
	w.locked(func() {
		streak, isFailing := w.health.Failing(now)
		for u, h := range w.opens {
			if open, is := h.Failing(now); is && u.role.Err() == nil && (!isFailing || open.First.Before(streak.First)) {
				streak, isFailing = open, true
			}
		}
		if isFailing {
			g.StoreFailing = Trouble{Since: streak.First, Why: fmt.Sprintf("%.500v", streak.Why)}
		}
		g.LostWrites = w.loss
		for group, t := range w.stranded {
			of(group).Stranded = t
		}
	})
	units := st.allUnits()
	if len(units) > 0 && g.LostWrites.Since.IsZero() {
		g.LostWrites = recordedLoss(units[0].dict.View(), st.group, units[0].uptime.Start)
	}
	if len(units) > 0 && g.StoreFailing.Since.IsZero() {
		view := units[0].dict.View()
		w.locked(func() { g.StoreFailing = cmp.Or(w.split.trouble(view, st.group), stalledMove(view, st.group)) })
	}
}

// recordedLoss returns a loss that the dictionary shows. One whose time is not known counts from since.
func recordedLoss(view gdict.View, group string, since time.Time) Trouble {
	keys := dictstore.PrefixOf(group)
	if record, has := view.Find(keys.Lost()); has {
		when, why, _ := strings.Cut(string(record.Value), " ")
		if at, err := time.Parse(time.RFC3339, when); err == nil {
			since = at
		}
		return Trouble{Since: since, Why: why, Record: keys.Lost()}
	}
	declared, _ := view.Find(keys.Store())
	if len(declared.Value) > 0 && dictstore.HasAny(view, keys.State("")) && !readMove(view).Moves(group) {
		return Trouble{Since: since, Why: fmt.Sprintf("members without Config.Store have written the keys %s*, which its entities do not see", keys.State(""))}
	}
	return Trouble{}
}
