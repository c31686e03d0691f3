package platform_test

import (
	"context"
	"flag"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genstatem"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/gendactest/internal/platform"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/program"
	"github.com/gendac/gendac/cluster/spec"
)

var clockSeeds = flag.Int("clock-seeds", 16, "how many seeds the tests with wrong clocks play")

const (
	remember    = 16 * time.Second
	period      = 4 * time.Second // of reminders
	farOff      = 100 * time.Hour // a first delay that no jump of a clock reaches
	accountKeys = 3
)

// An account notes what happens to it by time.Now, which is the judge's clock and no member's.
type account struct {
	Deposits        map[string]int
	Repeated, Chain time.Time // the latest message of Every, and of a chain of After
	IsEarly         bool
}

type (
	payment struct {
		entity.Returns[account]
		ID string // empty: it only reads
	}
	repetition struct{}
	delayed    struct{ NotBefore time.Time }
)

func accounts() *entity.Kind {
	delay := func(self *entity.Entity, d time.Duration) {
		self.Send(self.Address(), delayed{time.Now().Add(d)}, entity.After(d))
	}
	return entity.Of(group,
		entity.OnCall(func(self *entity.Entity, a *account, p payment) (account, error) {
			if p.ID == "" {
				return *a, nil
			}
			if a.Deposits == nil {
				a.Deposits = map[string]int{}
				self.Send(self.Address(), repetition{}, entity.Named("repeated"), entity.Every(period))
				self.Send(self.Address(), delayed{time.Now().Add(farOff)}, entity.Named("far"), entity.After(farOff), entity.Every(period))
				delay(self, period)
				delay(self, 10*time.Minute)
			}
			a.Deposits[p.ID]++
			return account{}, nil
		}),
		entity.OnMessage(func(_ *entity.Entity, a *account, _ repetition) error {
			a.Repeated = time.Now()
			return nil
		}),
		entity.OnMessage(func(self *entity.Entity, a *account, m delayed) error {
			a.Chain, a.IsEarly = time.Now(), a.IsEarly || time.Now().Before(m.NotBefore)
			delay(self, period)
			return nil
		}),
	)
}

// timers are state machines that go idle before their timeout, and note when that has come.
func timers(rang *atomic.Pointer[time.Time]) *entity.Kind {
	type machine = genstatem.Context[string, int]
	return entity.OfProps("timers", genstatem.Props(genstatem.Spec[string, int]{
		Init: func(m *machine) genstatem.Result[string] {
			if err := entity.From(m).Keep(&m.Data); err != nil {
				return m.Exit(err)
			}
			return m.Next("new")
		},
		Any: genstatem.State[string, int]{On: func(m *machine, e genstatem.Event) genstatem.Result[string] {
			if e.Kind == genstatem.StateTimeoutEvent {
				rang.Store(new(time.Now()))
				return m.Next("rung")
			}
			return m.Next("set", genstatem.StateTimeout(remember, 0), genstatem.Reply(e.From, e.Content))
		}},
	}), entity.Config{Idle: 2 * period})
}

// A wrongClock is how far the wall clock of a member is ahead of the others'. Without a name, all are ahead.
type wrongClock struct {
	member string
	by     time.Duration
}

// A bank is a cluster of entities whose wall clocks a test sets. The right clocks are days away from time.Now, so that code which reads
// time.Now for a date has a wrong clock on every member.
type bank struct {
	platform.Platform
	t     *testing.T
	dice  *rand.Rand
	names []string
	store entity.Store
	wrong atomic.Pointer[wrongClock]
	rang  atomic.Pointer[time.Time]
	asked []time.Time // when each deposit was first asked for
}

func playBanks(t *testing.T, scene func(*bank)) {
	for seed := range uint64(*clockSeeds) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			b := &bank{t: t, dice: rand.New(rand.NewPCG(seed, 0)), names: [][]string{servers, {servers[0], workers[0], workers[1]}}[seed%2]}
			if seed/2%2 == 1 {
				b.store = storetest.NewMemory()
			}
			right := []time.Duration{-72 * time.Hour, 72 * time.Hour}[seed/4%2]
			members := map[string]spec.Member{}
			for _, name := range b.names {
				members[name] = described(name, former)
			}
			b.setClock(b.anyMember())
			site := platform.Site{Spec: b.configure("").Spec.With(members), Program: b.configure, WallError: func(member string) time.Duration {
				if wrong := b.wrong.Load(); wrong.member == member || wrong.member == "" {
					return right + wrong.by
				}
				return right
			}}
			if *showLogs {
				site.Logs = t.Output()
			}
			platform.Play(t, site, func(p platform.Platform) {
				b.Platform = p
				scene(b)
			})
		})
	}
}

func (b *bank) configure(string) node.Config {
	kind := accounts()
	kind.Config.Remember, kind.Config.Store = remember, b.store
	cfg, err := program.Program{Cluster: "bank", Entities: []*entity.Kind{kind, timers(&b.rang)}, Edit: func(s *spec.Spec) {
		s.Timing = slowTiming
		s.Groups[0].Copies, s.Groups[1].Copies = len(b.names), 1
	}}.Config(context.Background())
	if err != nil {
		panic(err)
	}
	return cfg
}

func (b *bank) anyMember() string { return b.names[b.dice.IntN(len(b.names))] }

func (b *bank) anyProcess() platform.Process {
	running := b.Running()
	return running[b.dice.IntN(len(running))]
}

// setClock makes one clock wrong by minutes or hours, and corrects the one that was wrong before.
func (b *bank) setClock(member string) {
	unit := []time.Duration{time.Minute, time.Hour}[b.dice.IntN(2)]
	b.wrong.Store(&wrongClock{member, time.Duration(b.dice.IntN(41)-20) * unit})
}

// deposit makes a new deposit, and repeats the oldest one that has to be remembered.
func (b *bank) deposit() {
	const patience = 2 * time.Second
	b.asked = append(b.asked, time.Now())
	oldest := slices.IndexFunc(b.asked, func(at time.Time) bool { return time.Since(at) < remember-patience })
	for _, n := range []int{oldest, len(b.asked) - 1} {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		id := strconv.Itoa(n)
		_, _ = entity.AskOnce(ctx, entity.In(group, b.anyProcess().Active), strconv.Itoa(n%accountKeys), id, payment{ID: id}) // audit judges
		cancel()
	}
	time.Sleep(patience)
}

// audit returns the accounts, none of which may have a deposit twice.
func (b *bank) audit() (all []account) {
	for key := range accountKeys {
		a, err := entity.Ask(context.Background(), entity.In(group, b.anyProcess().Active), strconv.Itoa(key), payment{})
		if err != nil || len(a.Deposits) == 0 {
			b.t.Errorf("account %d: %+v, %v", key, a, err)
		}
		for id, times := range a.Deposits {
			if times > 1 {
				b.t.Errorf("deposit %s is booked %d times", id, times)
			}
		}
		all = append(all, a)
	}
	return all
}

func TestOneWrongClockHarmsNothing(t *testing.T) {
	long.Test(t)
	playBanks(t, func(b *bank) {
		ctx, began, asker := context.Background(), time.Now(), b.anyProcess()
		lock, err := asker.Control().Do(ctx, model.Wish{What: model.Lock, Until: asker.Clock().Now().Add(remember)})
		if err == nil {
			_, err = entity.Call[*wrapperspb.BoolValue](ctx, entity.In("timers", asker.Active), "egg", wrapperspb.Bool(true))
		}
		if err != nil {
			b.t.Error(err)
		}
		restartAt := accountKeys + b.dice.IntN(16)
		for step := range 12 {
			if b.dice.IntN(3) == 0 {
				b.setClock(b.anyMember())
			}
			if step < restartAt && time.Since(began) < remember && !stands(asker.Control(), lock) {
				b.t.Errorf("the lock has ended after %v", time.Since(began))
			}
			if name := b.wrong.Load().member; step == restartAt {
				b.Kill(name)
				time.Sleep(time.Second)
				b.Start(name, described(name, former), b.configure(name))
				time.Sleep(callTime)
			}
			b.deposit()
		}
		time.Sleep(period)
		for _, a := range b.audit() {
			if a.IsEarly || max(time.Since(a.Repeated), time.Since(a.Chain)) > period+time.Second {
				b.t.Errorf("at %v, a reminder has come early or has stopped: %+v", time.Now(), a)
			}
		}
		if rang := b.rang.Load(); rang == nil || rang.Sub(began) < remember {
			b.t.Errorf("a timeout of %v from %v has come at %v", remember, began, rang)
		}
		if stands(b.anyProcess().Control(), lock) {
			b.t.Error("the lock has not ended")
		}
	})
}

func TestARequestIDOutlastsJumpsOfAllClocks(t *testing.T) {
	long.Test(t)
	playBanks(t, func(b *bank) {
		for range 24 {
			if b.dice.IntN(3) == 0 {
				b.setClock("")
			}
			b.deposit()
		}
		b.audit()
	})
}

func TestAReminderComesBackAfterAllClocksWereAhead(t *testing.T) {
	long.Test(t)
	playBanks(t, func(b *bank) {
		b.deposit() // the other accounts send their reminders while the clocks are wrong
		b.wrong.Store(&wrongClock{by: time.Duration(2+b.dice.IntN(7)) * time.Minute})
		for range 2 * accountKeys {
			b.deposit()
		}
		b.wrong.Store(&wrongClock{})
		time.Sleep(30 * time.Second)
		for _, a := range b.audit() {
			if time.Since(a.Repeated) > period+time.Second {
				b.t.Errorf("at %v, a reminder has stopped: %+v", time.Now(), a)
			}
		}
	})
}

func TestTrialsAndApprovalsGoByTheClustersTime(t *testing.T) {
	long.Test(t)
	playBanks(t, func(b *bank) {
		name, approved := b.names[2], b.dice.IntN(2) == 0
		b.setClock(name)
		if err := b.anyProcess().Control().Approve(context.Background(), string(next), map[bool]time.Duration{true: time.Minute}[approved]); err != nil {
			b.t.Error(err)
		}
		b.Kill(name)
		time.Sleep(time.Second)
		b.Start(name, described(name, next), b.configure(name))
		for i, isProven := range []bool{approved, true} {
			time.Sleep(10*time.Second + time.Duration(i)*time.Minute)
			if err := b.Running()[2].Proven(); (err == nil) != isProven {
				b.t.Errorf("approved: %t, at look %d: %v", approved, i, err)
			}
		}
	})
}
