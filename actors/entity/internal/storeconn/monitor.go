package storeconn

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/gdict"
)

// A Monitor looks after the store of one group on one member. No unit has that work for the others, so it goes on wherever the group runs.
type Monitor struct {
	group string
	conns func() []*Conn
	lanes chan struct{} // has a value for each request to an outside store that is under way for a durable message
	seen  findings

	strayRev  atomic.Uint64 // the revision after which the latest lookForStrayState has found some; zero if it has not
	watermark watermark
	types     typesCopy
	receivers sync.Map // the names of the groups that have been sent durable messages since the latest look
}

// NewMonitor returns the monitor of a group. Conns returns the connections of the group's present units on this member.
func NewMonitor(group string, conns func() []*Conn) *Monitor {
	return &Monitor{group: group, conns: conns, lanes: make(chan struct{}, deliveryLanes)}
}

// Connected returns the open connection of an active unit, or nil.
func (m *Monitor) Connected() (first *Conn) {
	for _, c := range m.conns() {
		isUsable := c.isOpen() && c.Role.Err() == nil
		if isUsable && (first == nil || c.Claims.Number() < first.Claims.Number()) {
			first = c
		}
	}
	return first
}

// connOf returns nil if the member has no such copy.
func (m *Monitor) connOf(number int) *Conn {
	for _, c := range m.conns() {
		if c.Claims.Number() == number {
			return c
		}
	}
	return nil
}

// ForgetWrites is called before other members may write some keys.
func (m *Monitor) ForgetWrites(leaves func(key string) bool) {
	m.seen.locked(func() { m.seen.ledger.Forget(leaves) })
}

// ForgetReply is called before the replies may leave the store.
func (m *Monitor) ForgetReply() {
	m.seen.locked(func() { m.seen.reply = rememberedAt{} })
}

// samplePage is among how many keys a unit looks for one of its own.
const samplePage = 256

// WatchSample has the monitor look after one record that a move has just brought, as after a write of its own. So it notices a restore of
// the store to a time before the move. The unit does not serve its keys yet, so the record cannot change meanwhile.
func (c *Conn) WatchSample(within time.Duration, isOthers func(key string) bool) {
	store, isBulk := c.Store.(storage.BulkStore)
	if !isBulk || !c.Movable || c.UsesDictionary() {
		return
	}
	ctx, cancel := context.WithTimeout(c.Role, within)
	defer cancel()
	keys, _ := store.Keys(ctx, storage.KeyQuery{Group: c.Owner.Group, Limit: samplePage}) // without a sample, the next write is looked after
	if keys = slices.DeleteFunc(keys, isOthers); len(keys) == 0 {
		return
	}
	if record, err := store.Load(ctx, storage.Address{Group: c.Owner.Group, Key: keys[0]}); err == nil {
		c.monitor.seen.locked(func() { c.monitor.seen.ledger.Found(Write{Key: keys[0], Version: record.Version}) })
	}
}

// A Report has the troubles of a group's store. Each is zero if there is no such trouble.
type Report struct {
	StoreFailing, LostWrites Trouble
	Stranded                 map[string]Trouble // the groups in the same store whose due messages nobody delivers
}

// Report returns what the monitor knows. IsMoving says whether the view has the group in a move, which leaves state in both places.
func (m *Monitor) Report(view gdict.View, isMoving bool) (report Report) {
	seen, now := &m.seen, time.Now()
	seen.locked(func() {
		streak, isFailing := seen.health.Failing(now)
		for c, h := range seen.opens {
			if open, is := h.Failing(now); is && c.Role.Err() == nil && (!isFailing || open.First.Before(streak.First)) {
				streak, isFailing = open, true
			}
		}
		if isFailing {
			report.StoreFailing = Trouble{Since: streak.First, Why: fmt.Sprintf("%.800v", streak.Why)}
		}
		report.LostWrites = seen.loss
		report.Stranded = maps.Clone(seen.stranded)
	})
	conns := m.conns()
	if len(conns) > 0 && report.LostWrites.Since.IsZero() {
		report.LostWrites = recordedLoss(view, m.group, conns[0].Clock.Start, !isMoving && m.hasStrayState(view, conns[0]))
	}
	if len(conns) > 0 && report.StoreFailing.Since.IsZero() {
		seen.locked(func() { report.StoreFailing = seen.split.trouble(view, m.group) })
	}
	return report
}

// hasStrayState reports whether the dictionary has state of a group that has declared a store. It must not wait, so a thin member goes by
// its latest look, unless a move has come in between.
func (m *Monitor) hasStrayState(view gdict.View, c *Conn) bool {
	declared, _ := view.Find(c.keys.Store())
	if len(declared.Value) == 0 {
		return false
	}
	if c.inside.IsRemote() {
		move, _ := view.Find(dictstore.MoveKey)
		return m.strayRev.Load() >= max(declared.Rev, move.Rev)
	}
	return len(slices.Collect(view.Scan(gdict.Range{Prefix: c.keys.State(""), Limit: 1}))) > 0
}

// lookForStrayState asks the leader on behalf of hasStrayState.
func (m *Monitor) lookForStrayState(c *Conn) {
	if c.UsesDictionary() || !c.inside.IsRemote() {
		return
	}
	rev := c.Dict.View().Rev()
	switch has, err := c.inside.HasAny(c.Role, c.keys.State("")); {
	case has:
		m.strayRev.Store(rev)
	case err == nil:
		m.strayRev.Store(0)
	}
}

// recordedLoss returns a loss that the dictionary shows. One whose time is not known counts from since.
func recordedLoss(view gdict.View, group string, since time.Time, hasStrayState bool) Trouble {
	keys := dictstore.PrefixOf(group)
	if record, has := view.Find(keys.Lost()); has {
		when, why, _ := strings.Cut(string(record.Value), " ")
		if at, err := time.Parse(time.RFC3339, when); err == nil {
			since = at
		}
		return Trouble{Since: since, Why: why, Record: keys.Lost()}
	}
	if hasStrayState {
		return Trouble{Since: since, Why: fmt.Sprintf("members without Config.Store have written the keys %s*, which its entities do not see", keys.State(""))}
	}
	return Trouble{}
}
