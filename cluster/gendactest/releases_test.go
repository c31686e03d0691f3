package gendactest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genserver"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/gendactest/testdata/badmeters"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// The meters are the program whose releases are rolled out. A reading adds its Wh at once, and again by a reminder.
type (
	meter   struct{ Wh, Later int64 }
	reading struct {
		entity.Returns[[2]int64]
		Wh int64
	}
	laterReading struct{ Wh int64 }
)

var errImplausible = errors.New("implausible reading")

// meters returns the kind with a state that has a meter. Before runs first in each reading.
func meters[S any](y *yard, of func(*S) *meter, before func(*entity.Entity) error) *entity.Kind {
	k := entity.Of("meters", entity.OnCall(func(self *entity.Entity, s *S, r reading) ([2]int64, error) {
		if err := before(self); err != nil {
			return [2]int64{}, err
		}
		if r.Wh < 0 {
			return [2]int64{}, errImplausible
		}
		if r.Wh > 0 {
			of(s).Wh += r.Wh
			self.Send(self.Address(), laterReading{r.Wh}, entity.After(2*time.Second))
		}
		return [2]int64{of(s).Wh, of(s).Later}, nil
	}), entity.OnMessage(func(_ *entity.Entity, s *S, r laterReading) error {
		of(s).Later += r.Wh
		return nil
	}))
	k.Config.Store = y.store
	return k
}

func harmless(*entity.Entity) error { return nil }

func plainMeters(y *yard) *entity.Kind {
	return metersThat(func(*yard, *entity.Entity) error { return nil })(y)
}

func metersThat(before func(*yard, *entity.Entity) error) func(*yard) *entity.Kind {
	return func(y *yard) *entity.Kind {
		return meters(y, func(m *meter) *meter { return m }, func(self *entity.Entity) error { return before(y, self) })
	}
}

func metersIn(store func(*yard) entity.Store) func(*yard) *entity.Kind {
	return func(y *yard) *entity.Kind {
		k := plainMeters(y)
		k.Config.Store = store(y)
		return k
	}
}

func retypedMeters(y *yard) *entity.Kind {
	return meters(y, func(*struct{ Wh string }) *meter { return &meter{} }, harmless)
}

// A renamedSender keeps a meter, and sends reminders that the former release would read as zero.
type renamedSender struct{ keepingServer[meter] }

func (s *renamedSender) HandleCall(ctx *genserver.Context, _ genserver.From, req any) genserver.Return {
	r, _ := req.(reading)
	self := entity.From(ctx)
	s.state.Wh += r.Wh
	self.Send(self.Address(), badmeters.LaterReading{WattHours: r.Wh}, entity.After(2*time.Second))
	return genserver.Reply([2]int64{s.state.Wh, s.state.Later})
}

func (s *renamedSender) HandleCast(_ *genserver.Context, msg any) genserver.Return {
	s.state.Later += msg.(laterReading).Wh
	return genserver.NoReply()
}

func endProcess(y *yard, self *entity.Entity) error {
	y.member(self.Role().Member()).die(provenDead)
	return entity.ErrTryAgain
}

// A fullStore takes one write in ten.
type fullStore struct {
	entity.Store
	writes atomic.Int64
}

func (s *fullStore) Commit(ctx context.Context, o storage.Owner, c storage.Change) (uint64, error) {
	if s.writes.Add(1)%10 != 0 {
		return 0, errors.Join(entity.ErrUnavailable, errors.New("no space left"))
	}
	return s.Store.Commit(ctx, o, c)
}

type feed struct{ app.Defaults }

func (feed) Start(*app.Context, app.Start) error { return nil }

// A display fails with any colour but red and green.
type display struct{ app.Defaults }

func (display) Start(ctx *app.Context, _ app.Start) error {
	if text := ctx.Config().String(); !strings.Contains(text, `"red"`) && !strings.Contains(text, `"green"`) {
		return errors.New("no such colour")
	}
	return nil
}

type release struct {
	kind func(*yard) *entity.Kind // nil: the program lacks the meters
	edit []string                 // of the file: the old text and the new

	cause         string // a pattern for the alarm of a bad release
	needsRevision bool   // named members have no gate for it
	breaksCalls   bool   // it fails most calls if it is forced past the gates
	isQuiet       bool   // nobody calls
	hasOneUnit    bool   // a canary takes all meters, so no other revision shows whether the store works
	mostlyReads   bool   // about one call in 50 writes, so that failed writes raise no calls-failing
	startsPaused  bool   // its first process starts in the pause of a restore
	forgetsTypes  bool   // the dictionary has lost the record of the types, so only the store has it
	rejectsATenth bool
	refuses       string   // the app actor or leader behaviour that is called in place of the meters
	badKey        string   // its calls may fail
	keys          []string // the only ones that are called; nil: all
}

// These bad releases have seeds of their own in TestOperations, so that any 100 seeds play both.
const (
	rareWritesFail  = "rare writes fail"
	retypedInAPause = "a field is retyped in a pause"
)

var badReleases = map[string]release{
	"handlers panic": {kind: metersThat(func(*yard, *entity.Entity) error { panic("nil tariff") }), cause: "nil tariff", breaksCalls: true},
	"handlers hang": {
		kind: metersThat(func(*yard, *entity.Entity) error { time.Sleep(25 * time.Second); return errImplausible }), cause: "calls and messages have failed", breaksCalls: true,
	},
	"a dependency is mistyped": {kind: metersThat(func(*yard, *entity.Entity) error { return entity.ErrTryAgain }), cause: "try again", breaksCalls: true},
	"most writes fail":         {kind: metersIn(func(y *yard) entity.Store { return &fullStore{Store: y.store} }), cause: "no space left", breaksCalls: true},
	"the database refuses": {cause: "store-unopened: .*refused", breaksCalls: true, kind: metersIn(func(*yard) entity.Store {
		s := storetest.NewMemory()
		s.Refuse()
		return s
	})},
	"another database":             {kind: metersIn(func(*yard) entity.Store { return storetest.NewMemory() }), cause: "store-unopened: its data is in"},
	"the store is forgotten":       {kind: metersIn(func(*yard) entity.Store { return nil }), cause: "would use the dictionary"},
	rareWritesFail:                 {kind: unwritable.kind, cause: "(store-failing|trial-failed): .*permission denied", mostlyReads: true},
	retypedInAPause:                {kind: retypedMeters, cause: `type-changed: .*"state.Wh string"`, startsPaused: true},
	"a field is retyped":           {kind: retypedMeters, cause: `type-changed: .*"state.Wh string"`},
	"a forgotten field is retyped": {kind: retypedMeters, cause: `type-changed: .*"state.Wh string"`, forgetsTypes: true},
	"an actor sends a renamed field": {cause: `Accept: "laterReading.Wh dropped"`, breaksCalls: true, kind: func(y *yard) *entity.Kind {
		entity.Of("meters", entity.OnMessage(func(*entity.Entity, *meter, badmeters.LaterReading) error { return nil })) // registers the namesake
		return entity.OfProps("meters", genserver.Props(func() genserver.Server { return &renamedSender{} }), entity.Config{Store: y.store})
	}},
	"a type is renamed with its field": {cause: `Accept: "state gendactest.gauge.Wh dropped"`, breaksCalls: true, kind: func(y *yard) *entity.Kind {
		type gauge struct{ Energy, Later int64 }
		return serversOf[gauge](y)
	}},
	"a reminder's field is renamed": {cause: `type-changed: .*"laterReading.Wh dropped"`, breaksCalls: true, kind: func(y *yard) *entity.Kind {
		k := entity.Of("meters", entity.OnMessage(func(_ *entity.Entity, m *meter, r badmeters.LaterReading) error {
			m.Later += r.WattHours
			return nil
		}))
		k.Config.Store = y.store
		return k
	}},
	"a reply is retyped": {cause: `type-changed: .*"reading reply string"`, kind: func(y *yard) *entity.Kind {
		k := entity.Of("meters", entity.OnCall(func(*entity.Entity, *meter, badmeters.Reading) (string, error) { return "", nil }))
		k.Config.Store = y.store
		return k
	}},
	"handlers end the process": {kind: metersThat(endProcess), cause: "trial-failed: .*the process of .* was lost", needsRevision: true},
	"a kind is forgotten":      {cause: "trial-failed: .*lacks the application meters", needsRevision: true},
	"a command is mistyped":    {kind: plainMeters, edit: []string{"command: [feed]", "command: [fede]"}, cause: "trial-failed: .*feed", needsRevision: true},
	"a setting is mistyped":    {kind: plainMeters, edit: []string{"red", "rde"}, cause: "trial-failed: .*no such colour", needsRevision: true},
}

var goodReleases = map[string]release{
	"no traffic":           {kind: plainMeters, isQuiet: true},
	"a tenth is rejected":  {kind: plainMeters, rejectsATenth: true},
	"a setting is changed": {kind: plainMeters, edit: []string{"red", "green"}, needsRevision: true},
	"one bad key": {badKey: "bad", kind: metersThat(func(_ *yard, self *entity.Entity) error {
		if self.Key() == "bad" {
			panic("a damaged meter")
		}
		return nil
	})},
	"a field is added": {kind: func(y *yard) *entity.Kind {
		type located struct {
			meter
			Street string
		}
		return meters(y, func(s *located) *meter { return &s.meter }, harmless)
	}},
	"a migration": {needsRevision: true, kind: func(y *yard) *entity.Kind {
		type nested struct{ Meter meter }
		k := meters(y, func(s *nested) *meter { return &s.Meter }, harmless)
		k.Migrations = []entity.Migration{entity.Migrate(func(old *meter) (*nested, error) { return &nested{*old}, nil })}
		return k
	}},
}

func eachRollout(t *testing.T, releases map[string]release, play func(*testing.T, uint64, rolloutWay, release)) {
	for name, r := range releases {
		for _, way := range r.ways() {
			t.Run(name+"/"+string(way), func(t *testing.T) { play(t, 1, way, r) })
		}
	}
}

func (r release) ways() []rolloutWay {
	ways := []rolloutWay{byProbes, byRunbook}
	if !r.needsRevision {
		ways = append(ways, onNamed)
	}
	if r.breaksCalls {
		ways = append(ways, byForce)
	}
	return ways
}

func TestABadReleaseStallsAtItsFirstProcess(t *testing.T) {
	long.Test(t)
	eachRollout(t, badReleases, playBadRelease)
}

func TestAGoodReleaseRollsOut(t *testing.T) {
	long.Test(t)
	eachRollout(t, goodReleases, playGoodRelease)
}

// playReleases is the part of TestOperations that draws from both tables, and from the outages.
func playReleases(t *testing.T, seed uint64) {
	if name, isDrawn := map[uint64]string{14: "display", 64: refusingLeader.Name()}[seed%100]; isDrawn && cmp.Or(*onlySite, "meters") == "meters" {
		t.Run(name+" refuses its calls", func(t *testing.T) { playRefusals(t, seed, name) })
	}
	ownRelease, isReserved := map[uint64]string{24: rareWritesFail, 74: retypedInAPause}[seed%100]
	isDrawn := seed%10 == 9 || isReserved
	if *onlySite != "meters" && (*onlySite != "" || !isDrawn) {
		return
	}
	d, releases, play := chance(seed, 59), badReleases, playBadRelease
	if seed%40 == 39 {
		name := pick(&d, slices.Sorted(maps.Keys(outages)))
		t.Run(name, func(t *testing.T) { playOutage(t, seed, pick(&d, []rolloutWay{byRunbook, onNamed}), outages[name]) })
		return
	}
	if d.roll(3) == 0 && !isReserved {
		releases, play = goodReleases, playGoodRelease
	}
	name := cmp.Or(ownRelease, pick(&d, slices.Sorted(maps.Keys(releases))))
	way := pick(&d, releases[name].ways())
	t.Run(name+"/"+string(way), func(t *testing.T) { play(t, seed, way, releases[name]) })
}

var refusingLeader = genleader.Of("tariffs", func() genleader.Behaviour { return genleader.Stateless{} })

// playRefusals holds an app actor or a leader behaviour, which handles no call, to the rule on failing calls. A worker is lost meanwhile.
func playRefusals(t *testing.T, seed uint64, name string) {
	d := chance(seed, 70)
	inYard(t, seed, pick(&d, []rolloutWay{byRunbook, onNamed}), release{kind: plainMeters, isQuiet: true, refuses: name}, func(y *yard) {
		front, lostAt := y.member("front"), d.roll(20)
		display, _ := front.Active("display")
		for second := range 60 {
			var err error
			if name == refusingLeader.Name() {
				_, err = refusingLeader.Call(context.Background(), front.System(), nil)
			} else {
				_, err = active.Call[any](context.Background(), display, nil)
			}
			y.ended = append(y.ended, yardCall{name, y.now(), err})
			if second == lostAt {
				y.member(pick(&d, y.running(false))).die(provenDead)
			}
			y.pass(time.Second)
		}
		y.want(y.outages > 0, "the judge of outages has seen none")
	})
}

func playBadRelease(t *testing.T, seed uint64, way rolloutWay, bad release) {
	inYard(t, seed, way, bad, func(y *yard) {
		if way == byForce {
			y.force(true)
			y.pass(outageFor + 3*callTime)
			y.want(y.outages > 0, "the judge of outages has seen none")
			y.force(false)
			return
		}
		if bad.forgetsTypes {
			_, err := y.member("front").Dict().Erase(context.Background(), "entity/meters/types")
			y.want(err == nil, "the record stays: %v", err)
		}
		y.want(!y.rollOut(true) && len(y.running(true)) == 1, "%v run the release", y.running(true))
		y.wantAlarm(bad.cause)
		if bad.startsPaused {
			y.resume()
			y.pass(callTime)
			y.wantAlarm(bad.cause)
		}
		if way != onNamed && !y.judge.failed() {
			lost := y.running(false)[1:] // the last proven process has to get all their units
			for _, name := range lost {
				delete(y.workers, name)
				y.member(name).die(provenDead)
			}
			y.pass(2 * callTime)
			for _, name := range lost {
				y.startWorker(name, false)
			}
			y.pass(callTime)
			y.want(y.failedSince(y.now()-callTime) == 0, "the canary has not gone back")
		}
		y.want(y.rollOut(false), "the undo has stalled")
		y.want(len(y.failedUnits()) <= 1, "calls to %v have failed", y.failedUnits())
	})
}

func playGoodRelease(t *testing.T, seed uint64, way rolloutWay, good release) {
	inYard(t, seed, way, good, func(y *yard) {
		y.want(y.rollOut(true), "the rollout has stalled")
		y.want(len(y.failedUnits()) == 0, "calls to %v have failed", y.failedUnits())
		if good.edit != nil {
			y.finishFile(true)
		}
	})
}

func TestAnAppliedFileCanBeRolledBack(t *testing.T) {
	long.Test(t)
	for _, name := range []string{"a command is mistyped", "a setting is mistyped"} {
		r := badReleases[name]
		r.isQuiet = true
		inYard(t, 1, byProbes, r, func(y *yard) {
			y.force(true)
			y.finishFile(true)
			y.pass(callTime)
			y.want(y.rollOut(false), "%s: the undo has stalled", name)
			y.finishFile(false)
		})
	}
}

func TestAnAddedKindCanBeRolledBack(t *testing.T) {
	long.Test(t)
	added := release{kind: plainMeters, isQuiet: true, edit: []string{"applications: {", "applications: {added: {}, ", "groups:", "groups:\n  - {name: added, types: [worker], run: [added]}"}}
	inYard(t, 1, byProbes, added, func(y *yard) {
		y.next["added"] = plainMeters(y).App()
		y.want(y.rollOut(true), "the rollout has stalled")
		y.finishFile(true)
		y.pass(callTime)
		y.want(y.rollOut(false), "the undo has stalled")
		y.finishFile(false)
	})
}

func TestAnAddedGroupThatRunsCanBeRolledBack(t *testing.T) {
	long.Test(t)
	added := release{kind: plainMeters, isQuiet: true, edit: []string{"applications: {", "applications: {added: {}, ", "groups:", "groups:\n  - {name: added, types: [worker], run: [added]}"}}
	inYard(t, 1, byProbes, added, func(y *yard) {
		y.next["added"] = y.next["feed"]
		y.force(true)
		y.finishFile(true)
		y.pass(callTime)
		y.files[true] = y.files[false] // only the file goes back
		for _, name := range y.running(true) {
			y.stopMember(name)
			y.startWorker(name, true)
			y.pass(callTime)
		}
		y.finishFile(false)
	})
}

func TestAnIdleCanaryProvesNothing(t *testing.T) {
	long.Test(t)
	r := badReleases["handlers panic"]
	r.isQuiet = true
	inYard(t, 1, byProbes, r, func(y *yard) {
		for n := range yardKeys {
			key := fmt.Sprint("m", n)
			if in, _ := y.meters().Inspect(context.Background(), key); in.Unit == "meters/4" {
				y.keys = append(y.keys, key)
			}
		}
		y.loading.Store(true)
		y.calls.Go(y.keepCalling)
		y.want(len(y.keys) > 1 && !y.rollOut(true) && len(y.running(true)) == 1, "with calls to %v, %v run the release", y.keys, y.running(true))
		y.wantAlarm("trial-failed: .*nil tariff")
		y.want(y.failedSince(y.now()-callTime) == 0, "the canaries have not gone back")
		y.want(y.rollOut(false), "the undo has stalled")
	})
}

func TestALockedUnitIsNoCanary(t *testing.T) {
	long.Test(t)
	inYard(t, 1, byProbes, release{kind: plainMeters}, func(y *yard) {
		_, err := y.member("front").core.Control().Ask(context.Background(), model.Wish{What: model.Lock, Unit: model.Unit{Group: "meters", Copy: "1"}, By: "ann"})
		y.startWorker("w4", true)
		y.want(err == nil && y.await(time.Minute, func() bool { return y.isReady("w4") }), "the trial has stalled: %v", err)
	})
}

func TestOneMigratedKeyRaisesAnAlarmAfterARollback(t *testing.T) {
	long.Test(t)
	inYard(t, 1, byForce, release{kind: goodReleases["a migration"].kind, isQuiet: true}, func(y *yard) {
		y.force(true)
		_, err := entity.Ask(context.Background(), y.meters(), "early", reading{Wh: 1})
		y.want(err == nil, "a reading: %v", err)
		y.force(false)
		_, err = entity.Ask(context.Background(), y.meters(), "early", reading{})
		y.want(errors.Is(err, entity.ErrTooNew), "after the rollback: %v", err)
		y.pass(callTime)
		y.wantAlarm(`state-too-new: .*"early"`)
		y.force(true)
	})
}

func TestACanaryThatIsTakenAwayIsFetchedAgain(t *testing.T) {
	inYard(t, 1, byProbes, goodReleases["no traffic"], func(y *yard) {
		y.startWorker("w4", true)
		y.pass(callTime)
		y.moveCanary("w1")
		y.want(!y.await(30*time.Second, func() bool { return y.isReady("w4") }), "w4 is proven without a canary")
		y.want(y.await(2*time.Minute, func() bool { return y.isReady("w4") }), "the trial has stalled")
	})
}

func TestAProvenProcessGetsItsShare(t *testing.T) {
	inYard(t, 1, byProbes, goodReleases["no traffic"], func(y *yard) {
		y.startWorker("w4", false)
		y.pass(callTime)
		y.want(slices.ContainsFunc((&Cluster{run: y.run}).Instances(), func(i Instance) bool { return i.Member == "w4" && i.Active }), "w4 has no unit")
	})
}

func TestAnOrderlyStopOnTrialIsNoDeath(t *testing.T) {
	inYard(t, 1, byProbes, goodReleases["no traffic"], func(y *yard) {
		y.startWorker("w4", true)
		y.pass(callTime)
		m, dict := y.member("w4"), y.member("front").Dict()
		attempt := "gendac/trial/" + model.Member(m.core.Self()).String()
		y.want(dict.View().IsKey(attempt), "the trial is not recorded")
		m.leave()
		<-m.core.Done()
		y.want(!dict.View().IsKey(attempt), "the record has outlasted the process")
	})
}

func TestAnOutageOfTheStoreLeavesMembersReady(t *testing.T) {
	inYard(t, 1, byProbes, release{isQuiet: true}, func(y *yard) {
		y.store.Refuse()
		y.pass(callTime)
		y.want(y.isReady("w1"), "w1 has left its balancer")
		y.store.Heal()
	})
}

func TestARestoredClusterIsReadyWithoutItsStore(t *testing.T) {
	inYard(t, 1, byProbes, release{isQuiet: true}, func(y *yard) {
		_, err := y.member("front").core.Control().Ask(context.Background(), model.Wish{What: model.Pause, By: store.Restorer})
		y.store.Refuse()
		y.startWorker("w4", false)
		y.pass(callTime)
		y.want(err == nil && y.isReady("w4"), "w4 has asked the store: %v", err)
		y.store.Heal()
	})
}

func TestARestoredClusterComparesItsTypes(t *testing.T) {
	retyped := badReleases["a field is retyped"]
	retyped.isQuiet = true
	inYard(t, 1, byProbes, retyped, func(y *yard) {
		_, err := y.member("front").core.Control().Ask(context.Background(), model.Wish{What: model.Pause, By: store.Restorer})
		y.want(err == nil, "the pause: %v", err)
		y.startWorker("w4", true)
		y.pass(callTime)
		y.want(y.member("w4").core.Ready(context.Background()) != nil, "w4 is ready")
		y.wantAlarm(retyped.cause)
		y.stopMember("w4")
	})
}

func TestARequestEndsAtMostTwoProcesses(t *testing.T) {
	var ended atomic.Int32
	poisoned := metersThat(func(y *yard, self *entity.Entity) error {
		if self.Key() != "poison" {
			return nil
		}
		ended.Add(1)
		return endProcess(y, self)
	})
	inYard(t, 1, byForce, release{kind: poisoned, isQuiet: true}, func(y *yard) {
		y.force(true)
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		_, err := entity.AskOnce(ctx, y.meters(), "poison", "1", reading{})
		y.want(ended.Load() == 2 && errors.Is(err, active.ErrUncertain) && errors.Is(err, entity.ErrOutlived), "%v after %d processes", err, ended.Load())
	})
}

func TestSharedStateRaisesAnAlarmAndKeepsRunning(t *testing.T) {
	type shared struct {
		meter
		Current *int
		All     []*int
	}
	share := func(s *shared) *meter {
		s.Current = new(1)
		s.All = []*int{s.Current}
		return &s.meter
	}
	inYard(t, 1, byForce, release{kind: func(y *yard) *entity.Kind { return meters(y, share, harmless) }}, func(y *yard) {
		y.force(true)
		y.pass(callTime)
		y.wantAlarm(`state-drifts: .*state.All\[\] and state.Current`)
		y.want(y.failedSince(y.now()-callTime) == 0, "calls fail")
		y.force(false)
	})
}

func TestTheOlderMembersKeepTheMajorityInARollout(t *testing.T) {
	of := func(revision, zone string) spec.Member {
		return spec.Member{Type: "worker", Labels: map[string]string{revisionLabel: revision, zoneLabel: zone}}
	}
	s := parse(t, nameless).With(map[string]spec.Member{"old1": of("old", "a"), "old2": of("old", "a")})
	s.Electorate.MaxVoters = 5
	out := play(t, defaults([]Option{Within(2 * callTime), atRest(func(c *Cluster) error {
		r := c.run
		r.fleet["new1"], r.fleet["new2"], r.fleet["new3"] = of("new", "b"), of("new", "c"), of("new", "d")
		r.staff(r.spec)
		r.follow()
		r.begin("new1", r.spec)
		r.begin("new2", r.spec)
		r.begin("new3", r.spec)
		time.Sleep(4 * callTime)
		for _, name := range []string{"new1", "new2", "new3"} {
			if err := r.member(name).core.Ready(context.Background()); err != nil {
				return err
			}
			r.member(name).die(poweredOff)
		}
		time.Sleep(2 * callTime)
		if r.leader() == nil {
			return errors.New("the rollback has ended the cluster")
		}
		return nil
	})}), s, app.Registry{"till": services()["db"]}, script{seed: 1})
	if len(out.problems) > 0 {
		t.Error(out.problems)
	}
}
