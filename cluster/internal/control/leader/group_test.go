package leader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/cluster/internal/control/agent"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

// A cluster is members with an agent, a leader and a group in memory, in virtual time.
type cluster struct {
	t      *testing.T
	spec   *spec.Spec
	limits []gdict.Option

	mu      sync.Mutex
	members map[string]*testMember
	away    map[string]bool
	lines   []string
	active  map[held]*app.Context // the role that was entered last as active
	failing bool                  // Start fails
	leaves  int                   // how many bytes Stop adds to its handover
	stall   func(m *testMember)   // holds a leader up that has just read the group's view
}

// held is an instance at a member.
type held struct{ member, instance string }

type testMember struct {
	cluster       *cluster
	self          model.Member
	system        *actor.ActorSystem
	dict          *gdict.Dict
	group         *genleader.Group
	records       *store.Cache
	agent, leader atomic.Pointer[actor.PID]
	groupPID      *actor.PID
	ended         chan error
	here          agent.Here
}

// inCluster runs f on a cluster whose members have all been started, two seconds ago.
func inCluster(t *testing.T, groups string, f func(c *cluster), limits ...gdict.Option) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{
			t: t, spec: parseSpec(t, groups), members: map[string]*testMember{}, away: map[string]bool{}, active: map[held]*app.Context{}, limits: limits,
		}
		for i, name := range slices.Sorted(maps.Keys(c.spec.Members)) {
			c.start(name, uint64(i+1))
		}
		c.pass(2 * time.Second)
		f(c)
		for _, m := range c.members {
			m.stop()
		}
		time.Sleep(time.Minute) // writes that were under way have their deadlines
	})
}

func (c *cluster) pass(d time.Duration) {
	for range 100 {
		time.Sleep(d / 100)
		synctest.Wait()
		for instance, acting := range c.acting() {
			if len(acting) > 1 {
				c.t.Errorf("%v are active for %s at once", acting, instance)
			}
		}
	}
}

func (c *cluster) start(name string, incarnation uint64) {
	m := &testMember{
		cluster: c, self: model.Member{Name: name, Incarnation: incarnation}, system: actorstest.System(), dict: gdict.New(append(store.Room(1<<20), c.limits...)...), ended: make(chan error, 1),
	}
	self := genleader.Member{Name: name, Incarnation: incarnation}
	group, err := genleader.New(m.system, genleader.Config{
		Self: self, Candidates: slices.Sorted(maps.Keys(c.spec.Members)), Leases: true, Behaviour: m.dict.Behaviour(),
		Send: func(to string, frame []byte) error { c.deliver(self, to, frame); return nil },
		Event: func(event genleader.Event) {
			switch e := event.(type) {
			case genleader.ViewChanged:
				m.system.Root.Send(m.leader.Load(), Look{})
			case genleader.LeaseEnded:
				m.system.Root.Send(m.agent.Load(), agent.LeaseEnded{Term: e.Term})
			}
		},
	})
	if err != nil {
		c.t.Fatal(err)
	}
	m.group = group
	m.dict.Attach(group)
	logger := slog.New(slog.DiscardHandler)
	own, err := store.NewSpecification(c.spec)
	if err != nil {
		c.t.Fatal(err)
	}
	m.records = store.Open(m.dict, logger)
	m.system.Root.Spawn(agent.Config{
		Self: m.self, Dict: m.dict, Records: m.records, Lease: group.Lease(), Logger: logger,
		Apps:    app.Registry{"switch": func() app.App { return &testApp{member: m} }, "meter": func() app.App { return &testApp{member: m} }},
		Started: func(self *actor.PID) { m.agent.Store(self) }, Ended: func(reason error) { m.ended <- reason }, Here: &m.here,
	}.Props())
	m.system.Root.Spawn(Config{
		Own: own, Dict: m.dict, Records: m.records, View: m.view, Logger: logger,
		Started: func(self *actor.PID) { m.leader.Store(self) },
	}.Props())
	synctest.Wait()
	m.groupPID = m.system.Root.Spawn(group.Props())
	synctest.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, peer := range c.members {
		peer.group.LinkUp(self)
		group.LinkUp(peer.group.Member())
	}
	c.members[name] = m
}

// view is the group's, read by a leader that may be held up at once afterwards.
func (m *testMember) view() genleader.View {
	v := m.group.View()
	m.cluster.mu.Lock()
	stall := m.cluster.stall
	m.cluster.mu.Unlock()
	if stall != nil {
		stall(m)
	}
	return v
}

func (c *cluster) deliver(from genleader.Member, to string, frame []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if peer := c.members[to]; peer != nil && !c.away[to] && !c.away[from.Name] {
		peer.group.Deliver(from, frame)
	}
}

// cut makes a member silent and deaf until it is healed.
func (c *cluster) cut(name string, away bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.away[name] = away
}

func (m *testMember) stop() {
	for _, pid := range []*actor.PID{m.leader.Load(), m.agent.Load(), m.groupPID} {
		_ = m.system.Root.StopFuture(pid).Wait()
	}
	m.records.Close()
}

func (c *cluster) leader() *testMember {
	for _, m := range c.members {
		if !c.away[m.self.Name] && m.group.View().Phase == genleader.Leading {
			return m
		}
	}
	c.t.Fatal("nobody leads")
	return nil
}

// happened fails unless exactly these lines were written since it was asked last.
func (c *cluster) happened(want ...string) {
	c.t.Helper()
	synctest.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Equal(c.lines, want) {
		c.t.Errorf("happened:\n  %s\nwanted:\n  %s", strings.Join(c.lines, "\n  "), strings.Join(want, "\n  "))
	}
	c.lines = nil
}

// sameUnderAnotherName says whether two instances are the same application of a group that was renamed: no test has both groups.
func sameUnderAnotherName(a, b string) bool {
	renamed := []string{"pair/switch", "couple/switch"}
	return slices.Contains(renamed, a) && slices.Contains(renamed, b)
}

// testApp writes down what it is told.
type testApp struct {
	app.Defaults
	member *testMember
}

func (a *testApp) Start(ctx *app.Context, s app.Start) error {
	c := a.member.cluster
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failing {
		c.lines = append(c.lines, a.member.self.Name+" fails to start")
		return errors.New("no disk")
	}
	line := fmt.Sprintf("%s %v", a.member.self.Name, s)
	if s.Role == app.Active {
		for at := range c.active {
			if at.instance != ctx.Instance() && sameUnderAnotherName(at.instance, ctx.Instance()) && !c.away[at.member] {
				c.t.Errorf("%s starts at %s before %s has stopped at %s", ctx.Instance(), a.member.self.Name, at.instance, at.member)
			}
		}
		c.active[held{a.member.self.Name, ctx.Instance()}] = ctx
		line += fmt.Sprintf(" epoch %d", s.Epoch)
	}
	if len(s.Handover) > 0 {
		line += fmt.Sprintf(" with %s", s.Handover)
	}
	c.lines = append(c.lines, line)
	return nil
}

func (a *testApp) Stop(ctx *app.Context) ([]byte, error) {
	c := a.member.cluster
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lines = append(c.lines, fmt.Sprintf("%s stops as %v", a.member.self.Name, ctx.Role()))
	if ctx.Role() == app.Active {
		delete(c.active, held{a.member.self.Name, ctx.Instance()})
	}
	return append([]byte("what "+a.member.self.Name+" left"), make([]byte, c.leaves)...), nil
}

// ask has a wish carried out, through any member, and returns how it has ended.
func (m *testMember) ask(w model.Wish) model.Wish {
	ctx, cancel := context.WithTimeout(m.cluster.t.Context(), 10*time.Second)
	defer cancel()
	w, err := store.Ask(ctx, m.dict, w)
	if err != nil {
		m.cluster.t.Fatal(err)
	}
	for w.State == model.Open && ctx.Err() == nil {
		m.cluster.pass(10 * time.Millisecond)
		for _, now := range m.records.Wishes() {
			if now.ID == w.ID {
				w = now.Wish
			}
		}
	}
	return w
}

// switchover moves a unit to its standby.
func (m *testMember) switchover(unit string) {
	m.cluster.t.Helper()
	if w := m.ask(model.Wish{What: model.Move, Unit: scriptUnit(m.cluster.t, unit)}); w.State != model.Done {
		m.cluster.t.Fatalf("the switchover is %v: %s", w.State, w.Reason)
	}
}

// order and reports are what a member knows, the reports by instance and member.
func (m *testMember) order(unit string) record.Order {
	o, there := m.records.Order(scriptUnit(m.cluster.t, unit))
	if !there {
		return record.Order{}
	}
	return *o.Order
}

func (m *testMember) reports() []*record.Report {
	return slices.SortedFunc(slices.Values(m.records.View().Reports), func(a, b *record.Report) int {
		return cmp.Or(a.Instance.Compare(b.Instance), a.Member.Compare(b.Member))
	})
}

// TestAMemberRunsByTheSpecificationOfTheCluster: c1 is started again with another one, and comes to lead. What runs goes on, what only
// its own specification has is started nowhere, and c1 does what the cluster's wants of it.
func TestAMemberRunsByTheSpecificationOfTheCluster(t *testing.T) {
	inCluster(t, pairGroup, func(c *cluster) {
		c.happened("a1 normal epoch 1", "b1 normal")
		c.members["c1"].stop()
		delete(c.members, "c1")
		was := c.spec
		c.spec = parseSpec(t, "- {name: other, on: [c1], run: [meter]}")
		c.start("c1", 10)
		c.pass(10 * time.Second)
		if err := c.leader().group.TransferLeadership(c.t.Context(), "c1"); err != nil {
			t.Fatal(err)
		}
		c.pass(2 * time.Second)
		m := c.members["c1"]
		if o := m.order("pair"); o.Epoch != 1 || o.Active.Member.Name != "a1" || len(m.records.View().Orders) != 1 {
			t.Errorf("the orders are %v", m.records.View().Orders)
		}
		if s := m.records.Specification(); s.Number != 1 || s.Digest != was.Digest() {
			t.Errorf("c1 runs by %v, want version 1, %s", s.Version, was.Digest())
		}
		if r := m.records.View().Members[m.self]; r.Version != 1 || r.Digest != was.Digest() {
			t.Errorf("c1 says %+v", r)
		}
	})
}
