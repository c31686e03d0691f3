// Package leaderbench is not for users: it lets bench/cmd/cluster measure the planner and the leader, which are internal.
package leaderbench

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/cluster/internal/control/leader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// A Herd is a cluster of which only the leader is real: its planner, its store and its dictionary. The members are a table. They
// do at once what they are told, and each says so in writes of its own. So this machine does not bound their number.
type Herd struct {
	units   *spec.Units
	system  *actor.ActorSystem
	group   *genleader.Group // of one
	dict    *gdict.Dict
	records *store.Cache
	feed    *store.Feed
	rings   chan struct{} // the feed has something; closed in the end
	leader  *actor.PID
	over    sync.WaitGroup

	mu       sync.Mutex
	members  []genleader.MemberStatus
	acting   map[model.Unit]model.Member
	homeless int       // units without an active on a member that is there
	whole    time.Time // when the last of them had one again
	total    Traffic
}

// Traffic is what was written, by the leader and by the members.
type Traffic struct{ Orders, Records, Bytes int }

// NewHerd starts the leader's dictionary, and lets it lead.
func NewHerd(ctx context.Context, s *spec.Spec) (*Herd, error) {
	h := &Herd{
		units: s.Units(), system: actorstest.System(), dict: gdict.New(store.Room(1 << 20)...), rings: make(chan struct{}, 1),
		acting: map[model.Unit]model.Member{},
	}
	h.homeless = len(h.units.All)
	for _, name := range s.Candidates() {
		h.members = append(h.members, genleader.MemberStatus{Member: genleader.Member{Name: name, Incarnation: 1}, State: genleader.Up})
	}
	self := h.members[0].Member
	own, err := store.NewSpecification(s)
	if err != nil {
		return nil, err
	}
	h.group, err = genleader.New(h.system, genleader.Config{
		Self: self, Candidates: []string{self.Name}, Behaviour: h.dict.Behaviour(),
		Send: func(string, []byte) error { return errors.New("there is nobody else") },
	})
	if err != nil {
		return nil, err
	}
	h.dict.Attach(h.group)
	h.system.Root.Spawn(h.group.Props())
	for h.group.View().Phase != genleader.Leading {
		if err := wait(ctx, time.Millisecond); err != nil {
			return nil, err
		}
	}
	log, started := slog.New(slog.DiscardHandler), make(chan *actor.PID, 1)
	h.records = store.Open(h.dict, log)
	h.feed = h.records.Feed(store.OnlyOrders, func() { h.rings <- struct{}{} }) // it rings once for all that waits
	h.over.Go(h.obey)
	h.system.Root.Spawn(leader.Config{
		Own: own, Dict: h.dict, Records: h.records, View: h.view, Logger: log,
		Started: func(self *actor.PID) { started <- self },
	}.Props())
	h.leader = <-started
	return h, nil
}

// view is the group's, with the members of the table.
func (h *Herd) view() genleader.View {
	v := h.group.View()
	h.mu.Lock()
	defer h.mu.Unlock()
	v.Members = slices.Clone(h.members)
	return v
}

// obey is all members: each runs what it is told to, and says so.
func (h *Herd) obey() {
	for range h.rings {
		said := map[model.Member][]store.Record{}
		for _, o := range h.feed.Take().Orders {
			say := func(member model.Member, role app.Role) {
				instance := model.Instance{Unit: o.Unit, App: o.Unit.Group} // the application is named as its group
				said[member] = append(said[member], store.ReportRecord(&record.Report{
					Member: member, Instance: instance, Phase: record.Running, Role: role, Epoch: o.Epoch,
				}))
			}
			if o.Active != nil {
				say(o.Active.Member, app.Active)
			}
			for _, member := range o.Standby {
				say(member, app.Standby)
			}
			h.note(o)
		}
		var all sync.WaitGroup
		for _, records := range said {
			all.Go(func() { h.write(records) })
		}
		all.Wait()
	}
}

// write stores what one member says, as much at once as an agent does.
func (h *Herd) write(records []store.Record) {
	for some := range slices.Chunk(records, store.MaxRecords) {
		store.Write(context.Background(), h.dict, some) // nothing else writes these keys
		h.mu.Lock()
		for _, r := range some {
			h.total.Records++
			h.total.Bytes += r.Size()
		}
		h.mu.Unlock()
	}
}

// note keeps who is active by the latest orders.
func (h *Herd) note(o store.Order) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.total.Orders++
	h.total.Records++
	h.total.Bytes += store.OrderRecord(o.Order, o).Size()
	if o.Active == nil {
		return
	}
	before, was := h.acting[o.Unit]
	h.acting[o.Unit] = o.Active.Member
	if (!was || !h.isThere(before)) && h.isThere(o.Active.Member) {
		if h.homeless--; h.homeless == 0 {
			h.whole = time.Now()
		}
	}
}

func (h *Herd) isThere(member model.Member) bool {
	return slices.Contains(h.members, genleader.MemberStatus{Member: genleader.Member(member), State: genleader.Up})
}

// Settle returns when every unit is active and no order has come for a while.
func (h *Herd) Settle(ctx context.Context, patience time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	const quiet = 500 * time.Millisecond
	for before := -1; ; {
		h.mu.Lock()
		orders, homeless := h.total.Orders, h.homeless
		h.mu.Unlock()
		if homeless == 0 && orders == before {
			return nil
		}
		before = orders
		if err := wait(ctx, quiet); err != nil {
			return fmt.Errorf("%d units are not active: %w", homeless, err)
		}
	}
}

// Busiest returns the member that is active for most units, of those that do not lead.
func (h *Herd) Busiest() (at int, member genleader.Member) {
	h.mu.Lock()
	defer h.mu.Unlock()
	held := map[model.Member]int{}
	for _, member := range h.acting {
		held[member]++
	}
	at = 1 // the first one leads
	for i := range h.members {
		if i > 0 && held[model.Member(h.members[i].Member)] > held[model.Member(h.members[at].Member)] {
			at = i
		}
	}
	return at, h.members[at].Member
}

// Change gives a member another state, and returns how many units it was active for.
func (h *Herd) Change(at int, to genleader.MemberStatus) int {
	h.mu.Lock()
	was := model.Member(h.members[at].Member)
	h.members[at] = to
	hit := 0
	if to.State != genleader.Up {
		for _, member := range h.acting {
			if member == was {
				hit++
			}
		}
	}
	if h.homeless += hit; hit == 0 {
		h.whole = time.Now()
	}
	h.mu.Unlock()
	h.system.Root.Send(h.leader, leader.Look{})
	return hit
}

// Sum returns what has been written so far, and when the last unit was given to a member.
func (h *Herd) Sum() (Traffic, time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.total, h.whole
}

// Close stops the leader and its dictionary.
func (h *Herd) Close() {
	_ = h.system.Root.StopFuture(h.leader).Wait() // it writes no more
	h.records.Close()
	close(h.rings)
	h.over.Wait()
	h.system.Shutdown()
}

func wait(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
