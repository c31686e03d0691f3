package gendactest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	openYard  = "member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true}}"
	namedYard = "members: {front: {}, w1: {type: worker}, w2: {type: worker}, w3: {type: worker}}"
	yardSite  = slowTiming + openYard + `
cluster: meters
applications: {meters: {}, display: {config: {colour: red}}, feed: {command: [feed]}}
groups:
  - {name: meters, types: [worker], copies: 4, run: [meters]}
  - {name: display, types: [worker], run: [display], standby: 1}
  - {name: feed, types: [worker], run: [feed]}
`
	revisionLabel = "gendac/revision"
	yardKeys      = 24
	outageFor     = 30 * time.Second // so long most calls may fail without an alarm
	alarmGap      = 10 * time.Second
)

// A rolloutWay is how the workers get another release.
type rolloutWay string

const (
	byProbes  rolloutWay = "probes"  // as a Deployment: a new process is proven before an old one stops
	byRunbook rolloutWay = "runbook" // ok-to-stop, a restart in place, and ready --proven
	onNamed   rolloutWay = "named"   // the same without revisions, so the operator moves a canary
	byForce   rolloutWay = "force"   // past all gates
)

// A yard is three workers, the platform that replaces them, and callers on the member "front". It takes the place of a run's driver.
type yard struct {
	*run
	release
	way     rolloutWay
	store   *yardStore
	files   map[bool]*spec.Spec // by whether it is the new release's
	workers map[string]bool     // whether each has the new release

	outages   int                      // looks at which an alarm was wanted
	silentFor map[string]time.Duration // for how long each member has lacked it

	mu    sync.Mutex
	ended []yardCall
}

// A yardStore is the database that all releases share.
type yardStore struct {
	*storetest.Memory
	isReadOnly atomic.Bool
}

func (s *yardStore) Commit(ctx context.Context, o storage.Owner, c storage.Change) (uint64, error) {
	if s.isReadOnly.Load() {
		return 0, errors.Join(entity.ErrUnavailable, errors.New("the database is read-only"))
	}
	return s.Memory.Commit(ctx, o, c)
}

type yardCall struct {
	key string
	at  time.Duration
	err error
}

func inYard(t *testing.T, seed uint64, way rolloutWay, r release, scene func(*yard)) {
	t.Helper()
	y := &yard{release: r, way: way, store: &yardStore{Memory: storetest.NewMemory()}, workers: map[string]bool{"w1": false, "w2": false, "w3": false}}
	site := yardSite
	if way == onNamed {
		site = strings.Replace(site, openYard, namedYard, 1)
	}
	if r.hasOneUnit {
		site = strings.Replace(site, "copies: 4", "copies: 1", 1)
	}
	first := parse(t, site).With(map[string]spec.Member{"front": {Type: "server"}, "w1": workerOf(false), "w2": workerOf(false), "w3": workerOf(false)})
	y.files = map[bool]*spec.Spec{false: simulated(first), true: simulated(first)}
	if r.edit != nil {
		y.files[true] = parse(t, strings.NewReplacer(r.edit...).Replace(site))
	}
	registry := func(kind func(*yard) *entity.Kind) app.Registry {
		apps := app.Registry{"display": func() app.App { return display{} }, "feed": func() app.App { return feed{} }}
		if kind != nil {
			apps["meters"] = kind(y).App()
		}
		return apps
	}
	c := defaults([]Option{Within(0), atRest(func(c *Cluster) error {
		y.run = c.run
		y.next = registry(r.kind)
		y.loading.Store(!r.isQuiet)
		y.calls.Go(y.keepCalling)
		d := chance(seed, 59, 1)
		y.pass(d.between(callTime, 2*callTime, time.Second))
		scene(y)
		y.audit()
		return nil
	})})
	c.applyFile = true
	if r.refuses == refusingLeader.Name() {
		Leaders(refusingLeader)(c)
	}
	if *showLogs && !*brief {
		c.logs = t.Output()
	}
	if out := play(t, c, first, registry(plainMeters), script{seed: seed}); len(out.problems) > 0 {
		t.Errorf("seed %d, after %v: %s", seed, out.problems[0].at, out.problems[0].text)
	}
}

func workerOf(isNew bool) spec.Member {
	return spec.Member{Type: "worker", Labels: map[string]string{revisionLabel: "v1" + given(isNew, ".1")}}
}

func (y *yard) want(holds bool, format string, args ...any) {
	if !holds {
		y.judge.find("release", "%s; the alarms: %q", fmt.Sprintf(format, args...), urgentAlarms(y.member("front")))
	}
}

func urgentAlarms(m *Member) []string {
	o, _ := m.core.Overview(admin.Selection{})
	return adminserver.Texts(slices.DeleteFunc(o.Alarms, func(a admin.Alarm) bool { return a.Severity == admin.Notice }))
}

func (y *yard) wantAlarm(pattern string) {
	for _, m := range (&Cluster{run: y.run}).Members() {
		y.want(slices.ContainsFunc(urgentAlarms(m), regexp.MustCompile(pattern).MatchString), "%s has no alarm %q", m.Name(), pattern)
	}
}

func (y *yard) meters() *entity.Group { return entity.In("meters", y.member("front").Active) }

func (y *yard) keepCalling() {
	for n := 0; y.loading.Load(); n++ {
		time.Sleep(200 * time.Millisecond)
		key, req := fmt.Sprint("m", n%yardKeys), reading{Wh: 1}
		if y.badKey != "" && n%5 < 3 {
			key = y.badKey
		}
		if y.keys != nil {
			key = y.keys[n%len(y.keys)]
		}
		if y.rejectsATenth && n%10 == 0 {
			req.Wh = -1
		}
		if y.mostlyReads {
			y.calls.Go(func() { y.read(key, 10) })
			if n%5 != 0 {
				continue
			}
		}
		y.calls.Go(func() {
			ctx, cancel := context.WithTimeout(context.Background(), 8*time.Second) // a failover takes less
			defer cancel()
			_, err := entity.AskOnce(ctx, y.meters(), key, fmt.Sprint(n), req)
			y.mu.Lock()
			defer y.mu.Unlock()
			if req.Wh > 0 {
				y.ended = append(y.ended, yardCall{key, y.now(), err})
			}
		})
	}
}

// read adds calls that need no commit. Only the outcomes of writes are judged.
func (y *yard) read(key string, times int) {
	for range times {
		_, _ = entity.Ask(context.Background(), y.meters(), key, reading{})
	}
}

// count returns how many of some calls have ended in each way.
func (y *yard) count(which func(yardCall) bool) (succeeded, failed int64) {
	y.mu.Lock()
	defer y.mu.Unlock()
	for _, c := range y.ended {
		switch {
		case !which(c):
		case c.err == nil:
			succeeded++
		default:
			failed++
		}
	}
	return succeeded, failed
}

func (y *yard) failedSince(at time.Duration) int64 {
	_, failed := y.count(func(c yardCall) bool { return c.at >= at })
	return failed
}

// failedUnits returns an error for each unit to which a call has failed.
func (y *yard) failedUnits() map[string]error {
	byKey, byUnit := map[string]error{}, map[string]error{}
	y.count(func(c yardCall) bool {
		if c.err != nil && c.key != y.badKey {
			byKey[c.key] = c.err
		}
		return false
	})
	for key, err := range byKey {
		in, _ := y.meters().Inspect(context.Background(), key)
		byUnit[in.Unit] = err
	}
	return byUnit
}

// judgeOutage is the rule: if most calls to a group fail for outageFor, an alarm stands on every member that has a leader. An alarm moves
// with its units, so it has to have stood at some look of the last alarmGap.
func (y *yard) judgeOutage() {
	for from := y.now() - outageFor + alarmGap; from < y.now(); from += callTime {
		if succeeded, failed := y.count(func(c yardCall) bool { return c.at >= from && c.at < from+callTime }); failed <= succeeded {
			y.silentFor = map[string]time.Duration{}
			return
		}
	}
	y.outages++
	for _, m := range (&Cluster{run: y.run}).Members() {
		y.silentFor[m.Name()] += time.Second
		if m.view().Leader.Name == "" || slices.ContainsFunc(urgentAlarms(m), func(text string) bool { return strings.HasPrefix(text, cmp.Or(y.refuses, "meters")) }) {
			y.silentFor[m.Name()] = 0
		}
		y.want(y.silentFor[m.Name()] < alarmGap, "most calls fail, and %s has no alarm", m.Name())
	}
}

// await restarts dead workers and judges outages each second, until a condition holds or the time is over.
func (y *yard) await(within time.Duration, holds func() bool) bool {
	for end := y.now() + within; !holds(); {
		if y.now() >= end || y.judge.failed() {
			return false
		}
		time.Sleep(time.Second)
		y.judgeOutage()
		for _, name := range slices.Sorted(maps.Keys(y.workers)) {
			if y.member(name).dead.Load() {
				y.startWorker(name, y.workers[name])
			}
		}
	}
	return true
}

func (y *yard) pass(d time.Duration) { y.await(d, func() bool { return false }) }

func (y *yard) running(isNew bool) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(y.workers)), func(name string) bool { return y.workers[name] != isNew })
}

func (y *yard) startWorker(name string, isNew bool) {
	if y.way != onNamed {
		y.fleet[name] = workerOf(isNew)
		y.staff(y.spec)
		y.follow()
	}
	y.workers[name], y.machines[name].upgraded = isNew, isNew
	y.begin(name, y.files[isNew])
}

func (y *yard) stopMember(name string) {
	delete(y.workers, name)
	y.member(name).leave()
	y.want(y.await(time.Minute, y.member(name).dead.Load), "%s does not stop", name)
}

func (y *yard) isReady(name string) bool {
	core := y.member(name).core
	return core.Ready(context.Background()) == nil && core.Proven() == nil
}

func (y *yard) mayStop(name string) bool {
	losses, err := y.member("front").core.Control().OkToStop(context.Background(), name)
	return err == nil && len(losses) == 0
}

// rollOut gives all workers a release, and returns false if a gate has stalled that.
func (y *yard) rollOut(isNew bool) bool {
	const patience = 80 * time.Second // longer than any trial
	for _, name := range y.running(!isNew) {
		next := name
		switch {
		case y.way == byProbes && len(y.workers) > 3: // the process at which the rollout has stalled
			y.stopMember(name)
			continue
		case y.way == byProbes:
			next += "x"
		case y.await(patience/4, func() bool { return y.mayStop(name) }):
			y.stopMember(name)
		default:
			return false
		}
		if isNew && y.startsPaused {
			y.pauseAsARestore()
		}
		y.startWorker(next, isNew)
		if !y.await(patience, func() bool { return y.isReady(next) }) {
			return false
		}
		if y.way == byProbes {
			y.stopMember(name)
		} else if y.way == onNamed {
			y.pass(callTime)
			y.moveCanary(name)
			y.pass(30 * time.Second)
		}
	}
	return true
}

func (y *yard) pauseAsARestore() {
	_, err := y.member("front").core.Control().Ask(context.Background(), model.Wish{What: model.Pause, By: store.Restorer})
	y.want(err == nil, "the pause: %v", err)
}

func (y *yard) resume() {
	err := y.member("front").core.Control().End(context.Background(), model.Wish{What: model.Pause})
	y.want(err == nil, "the end of the pause: %v", err)
}

func (y *yard) moveCanary(name string) { y.moveMeters(1, name) }

func (y *yard) moveMeters(number int, name string) {
	_, err := y.member("front").core.Control().Ask(context.Background(), model.Wish{What: model.Move, Unit: model.Unit{Group: "meters", Copy: fmt.Sprint(number)}, Member: name, By: "ann"})
	y.want(err == nil, "the canary: %v", err)
}

// force restarts all workers at once.
func (y *yard) force(isNew bool) {
	for _, name := range y.running(!isNew) {
		y.member(name).die(provenDead)
		y.workers[name] = isNew
	}
	y.pass(2 * callTime)
}

// finishFile restarts the server with a release's file, which is then applied.
func (y *yard) finishFile(isNew bool) {
	y.stopMember("front")
	y.begin("front", y.files[isNew])
	y.want(y.await(time.Minute, func() bool { return y.member("front").core.Specification().Digest == y.files[isNew].Digest() }), "the file is not applied")
	y.follow()
}

// audit wants all alarms to end, and finds each acknowledged reading and its reminder.
func (y *yard) audit() {
	y.loading.Store(false)
	y.calls.Wait()
	for n := range yardKeys {
		key := fmt.Sprint("m", n)
		var got [2]int64
		var err error
		isSettled := y.await(2*time.Minute, func() bool {
			got, err = entity.Ask(context.Background(), y.meters(), key, reading{})
			return err == nil && got[0] == got[1]
		})
		succeeded, failed := y.count(func(c yardCall) bool { return c.key == key })
		y.want(isSettled && got[0] >= succeeded && got[0] <= succeeded+failed, "%s has %v after %d readings and %d failures: %v", key, got, succeeded, failed, err)
	}
	// A forced release kills the workers, and crash-loop lasts for five minutes after the last kill.
	isLoop := func(text string) bool { return strings.HasPrefix(text, model.AlarmCrashLoop) }
	y.want(y.await(2*time.Minute, func() bool { return len(slices.DeleteFunc(urgentAlarms(y.member("front")), isLoop)) == 0 }), "an alarm stays")
	y.want(y.await(5*time.Minute, func() bool { return !slices.ContainsFunc(urgentAlarms(y.member("front")), isLoop) }), "the crash loop stays")
}
