package platform_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/persistence" //nolint:depguard // package persistence is used only to guard the journals of users' actors
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/behaviours/supervisor"
	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/cluster/spec"
)

var journalSeeds = flag.Uint64("journal-seeds", 2, "how many seeds TestStoredEqualsAcknowledged plays")

// hangPoints are where a persistent actor can hang.
var hangPoints = []string{"Started", "replay", "before the write", "in the write", "after the store", "after the write", "Stopping", "Stopped"}

// A diary is the provider of one persistent actor on all members. As a table does, it lets a late write replace the event of its index.
type diary struct {
	persistence.ProviderState // for the snapshots, of which there are none

	mu           sync.Mutex
	journals     map[string][]int64
	acknowledged []int64
	hangsAt      string
	hangsFor     time.Duration
	serial       atomic.Int64
}

func newDiary() *diary {
	return &diary{ProviderState: persistence.NewInMemoryProvider(1000), journals: map[string][]int64{}}
}

// hangOnce makes the next actor hang that comes to a point.
func (d *diary) hangOnce(point string, lasts time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.hangsAt, d.hangsFor = point, lasts
}

func (d *diary) pass(point string) {
	var lasts time.Duration
	d.mu.Lock()
	if d.hangsAt == point {
		d.hangsAt, lasts = "", d.hangsFor
	}
	d.mu.Unlock()
	time.Sleep(lasts)
}

func (d *diary) GetState() persistence.ProviderState { return d }

func (d *diary) GetSnapshot(string) (any, int, bool) { return nil, 0, false }

func (d *diary) GetEvents(name string, _, _ int, replay func(any)) {
	d.mu.Lock()
	events := slices.Clone(d.journals[name])
	d.mu.Unlock()
	d.pass("replay")
	for _, event := range events {
		replay(event)
	}
}

func (d *diary) PersistEvent(name string, index int, event proto.Message) {
	d.pass("in the write")
	d.mu.Lock()
	if index == len(d.journals[name]) {
		d.journals[name] = append(d.journals[name], 0)
	}
	d.journals[name][index] = event.(*wrapperspb.Int64Value).GetValue()
	d.mu.Unlock()
	d.pass("after the store")
}

// problem is empty if there is one journal, and it has exactly the events that were acknowledged.
func (d *diary) problem() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, stored := range d.journals {
		if len(d.journals) == 1 && slices.Equal(slices.Sorted(slices.Values(stored)), slices.Sorted(slices.Values(d.acknowledged))) {
			return ""
		}
	}
	return fmt.Sprintf("acknowledged %v\nstored %v", d.acknowledged, d.journals)
}

// A diarist writes an event at each request, and two in its stop.
type diarist struct {
	persistence.Mixin
	diary *diary
}

func (d *diary) props() *actor.Props {
	return actor.PropsFromProducer(func() actor.Actor { return &diarist{diary: d} }, actor.WithReceiverMiddleware(persistence.Using(d)))
}

func (a *diarist) Receive(c actor.Context) {
	switch msg := c.Message().(type) {
	case *actor.Started:
		a.diary.pass("Started")
	case *actor.Stopping:
		a.write("Stopping")
	case *actor.Stopped:
		a.write("Stopped")
	case *wrapperspb.BoolValue:
		a.write("before the write")
		a.diary.pass("after the write")
		c.Respond(msg)
	}
}

func (a *diarist) write(point string) {
	if a.Recovering() { // its start has failed
		return
	}
	d := a.diary
	d.pass(point)
	event := d.serial.Add(1)
	a.PersistReceive(wrapperspb.Int64(event))
	d.mu.Lock()
	defer d.mu.Unlock()
	d.acknowledged = append(d.acknowledged, event)
}

// forwarding passes requests on to its child. It stops at one that is true, and so has a supervisor restart it.
func forwarding(child *actor.Props) *actor.Props {
	return actor.PropsFromFunc(func(c actor.Context) {
		switch msg := c.Message().(type) {
		case *actor.Started:
			_, _ = c.SpawnNamed(child, "book")
		case *wrapperspb.BoolValue:
			if c.Forward(c.Children()[0]); msg.GetValue() {
				c.Stop(c.Self())
			}
		}
	})
}

// supervising restarts its book after each request that is true.
func supervising(book *actor.Props) *actor.Props {
	var latest sync.Map // the PID of the book, by that of its supervisor
	front := actor.PropsFromFunc(func(c actor.Context) {
		if msg, is := c.Message().(*wrapperspb.BoolValue); is {
			pid, _ := latest.Load(c.Parent())
			if c.Forward(pid.(*actor.PID)); msg.GetValue() {
				c.Stop(c.Self())
			}
		}
	})
	return supervisor.Props(supervisor.Spec{Strategy: supervisor.OneForAll, MaxRestarts: 100, Children: []supervisor.Child{
		{ID: "book", Props: book.Clone(actor.WithOnInit(func(c actor.Context) { latest.Store(c.Parent(), c.Self()) }))},
		{ID: "front", Props: app.TakesCalls(front)},
	}})
}

// A shelf is a cluster of three servers with one group for each diary.
type shelf struct{ platform.Platform }

func playShelf(t *testing.T, groups []program.Group, kinds []*entity.Kind, scene func(shelf)) {
	configure := func(string) node.Config {
		cfg, err := program.Program{Cluster: "shelf", Groups: groups, Entities: kinds, Edit: func(s *spec.Spec) { s.Timing = spec.LenientTiming() }}.Config(context.Background())
		if err != nil {
			panic(err)
		}
		for i, g := range cfg.Spec.Groups {
			if strings.HasPrefix(g.Name, "entity") {
				cfg.Spec.Groups[i].Copies = 2
			}
		}
		return cfg
	}
	members := map[string]spec.Member{}
	for _, name := range servers {
		members[name] = described(name, former)
	}
	site := platform.Site{Spec: configure("").Spec.With(members), Program: configure}
	if *showLogs {
		site.Logs = t.Output()
	}
	platform.Play(t, site, func(p platform.Platform) { scene(shelf{p}) })
}

func (s shelf) write(group string, restarts bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	from := s.Running()[0]
	if strings.HasPrefix(group, "entity") {
		_, err := entity.Call[any](ctx, entity.In(group, from.Active), "key", wrapperspb.Bool(restarts))
		return err
	}
	target, err := from.Active(group)
	if err == nil {
		_, err = active.Call[any](ctx, target, wrapperspb.Bool(restarts))
	}
	return err
}

func unitOf(group string) model.Unit {
	unit := model.Unit{Group: group}
	if strings.HasPrefix(group, "entity") {
		_ = unit.UnmarshalText([]byte(entity.Unit(group, "key", 2)))
	}
	return unit
}

func (s shelf) move(group string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = s.Running()[0].Switchover(ctx, unitOf(group).String())
}

// disturb lets an actor hang three times, and restarts or moves it meanwhile.
func (s shelf) disturb(group string, d *diary, r *rand.Rand) (script []string) {
	for range 3 {
		point, lasts := hangPoints[r.IntN(len(hangPoints))], []time.Duration{8 * time.Second, 40 * time.Second, 100 * time.Second}[r.IntN(3)]
		d.hangOnce(point, lasts)
		_ = s.write(group, false)
		moves := r.IntN(2) == 0
		if script = append(script, fmt.Sprint(point, " for ", lasts, ", moves: ", moves)); moves {
			s.move(group)
		} else {
			_ = s.write(group, true)
		}
		for end := time.Now().Add(lasts + 10*time.Second); time.Now().Before(end); time.Sleep(2 * time.Second) {
			_ = s.write(group, false)
		}
	}
	d.hangOnce("", 0)
	return script
}

func TestStoredEqualsAcknowledged(t *testing.T) {
	places := map[string]func(*actor.Props) *actor.Props{
		"top":              func(book *actor.Props) *actor.Props { return book },
		"child":            forwarding,
		"supervised":       supervising,
		"supervised-child": func(book *actor.Props) *actor.Props { return supervising(forwarding(book)) },
		"entity":           func(book *actor.Props) *actor.Props { return book },
		"entity-child":     forwarding,
	}
	for seed := range *journalSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			var groups []program.Group
			var kinds []*entity.Kind
			diaries := map[string]*diary{}
			for group, above := range places {
				diaries[group] = newDiary()
				if props := above(diaries[group].props()); strings.HasPrefix(group, "entity") {
					kinds = append(kinds, entity.OfProps(group, props, entity.Config{Timeout: 5 * time.Second}))
				} else {
					groups = append(groups, program.Pair(group, props))
				}
			}
			playShelf(t, groups, kinds, func(s shelf) {
				var scripts sync.WaitGroup
				for group, d := range diaries {
					scripts.Go(func() {
						script := s.disturb(group, d, rand.New(rand.NewPCG(seed, uint64(len(group)))))
						time.Sleep(2 * time.Minute)
						if err := s.write(group, false); err != nil {
							t.Errorf("%s, after %q: %v", group, script, err)
						}
						if problem := d.problem(); problem != "" {
							t.Errorf("%s, after %q:\n%s", group, script, problem)
						}
					})
				}
				scripts.Wait()
			})
		})
	}
}

func TestAWriteInFlightHoldsBackASuccessorOnAnotherMember(t *testing.T) {
	for _, group := range []string{"till", "entity"} {
		for _, end := range []string{"the write returns", "the process dies"} {
			t.Run(group+", "+end, func(t *testing.T) {
				d := newDiary()
				kinds := []*entity.Kind{entity.OfProps("entity", d.props(), entity.Config{Timeout: 5 * time.Second})}
				playShelf(t, []program.Group{program.Pair("till", d.props())}, kinds, func(s shelf) { holdsBack(t, s, group, d, end == "the process dies") })
			})
		}
	}
}

func holdsBack(t *testing.T, s shelf, group string, d *diary, dies bool) {
	const lasts = 150 * time.Second
	_ = s.write(group, false) // the first write asks for a snapshot, at which Proto.Actor forgets the sender
	holder, began := activeOf(s, unitOf(group)), time.Now()
	d.hangOnce("in the write", lasts)
	_ = s.write(group, false)
	s.move(group)
	look := func(at time.Duration, alarms, isAlive bool) {
		t.Helper()
		time.Sleep(time.Until(began.Add(at)))
		for _, p := range s.Running() {
			if all := fmt.Sprint(p.Status().Alarms); strings.Contains(all, group+": actor-down: actor ") != alarms {
				t.Errorf("after %v, %s has the alarms %s", at, p.Name, all)
			}
			if err := p.Alive(context.Background()); (err == nil) != (isAlive || p.Name != holder) {
				t.Errorf("after %v, the liveness of %s: %v", at, p.Name, err)
			}
		}
		if err := s.write(group, false); (err != nil) != alarms {
			t.Errorf("after %v, a write returns %v", at, err)
		}
	}
	look(100*time.Second, true, true)
	look(130*time.Second, true, false)
	if dies {
		s.Kill(holder)
		look(lasts-5*time.Second, false, true)
		return
	}
	look(lasts+5*time.Second, false, true)
	if problem := d.problem(); problem != "" {
		t.Error(problem)
	}
}
