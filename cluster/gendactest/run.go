package gendactest

import (
	"fmt"
	"log/slog"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	lookEvery = time.Second     // at the invariants
	callTime  = 5 * time.Second // that a call of a Load or of a Write may take
)

// A run is one script played to one cluster.
type run struct {
	*settings
	seed   uint64
	script script
	first  *spec.Spec
	apps   app.Registry
	began  time.Time
	opened time.Duration // when the cluster was well for the first time
	ends   time.Duration // when nobody looked any more
	over   chan struct{} // closed then
	bubble string        // as it is called in stacks

	site
	progress
	net         *network
	judge       *judge
	causes      causes
	electorates electorates
	founded     time.Time                    // when the cluster was
	downSince   map[model.Unit]time.Duration // of the units that could run and do not
	mayBePaused bool                         // by max_lost
	kept        account
	beforeCuts  []acknowledged // the writes that power cuts have made
}

// A site is the machines of a run, and the latest version of their specification. It belongs to the driver.
type site struct {
	version uint64
	spec    *spec.Spec
	units   *spec.Units

	fleet       map[string]spec.Member // see fleet.go
	arbiter     arbiter
	forgotten   int      // by how many faults discovery shows each process only itself
	names       []string // of all members that the run may have
	machines    map[string]*machine
	drives      map[string]*drive
	disks       diskSpeed
	lastDrive   uint64             // the id of the newest drive
	clocks      map[string]float64 // by how many percent the clock of a name is fast
	packedFiles map[*spec.Spec]*store.Specification
	membersMu   sync.Mutex         // held by the driver while it changes them, and by others while they read
	members     map[string]*Member // the latest process of each name
	everybody   []*Member
}

// progress is how far a script has come.
type progress struct {
	agenda       []task
	lasting      int           // faults that have not ended
	calmUntil    time.Duration // no fault begins before
	mutated      atomic.Bool   // the script has applied a version, and the first is not restored yet
	calls        sync.WaitGroup
	loading      atomic.Bool
	operating    atomic.Int32 // operations under way
	applying     atomic.Int32 // those of them that store a version
	brokenFences atomic.Int32 // by how many faults
}

// A task is what the driver does at a moment.
type task struct {
	at time.Duration
	do func()
}

// An outcome is what one run has shown.
type outcome struct {
	problems []problem
	events   []event // in order
	tally    tally
	writes   int // how many the load has tried
}

// play runs a script in a bubble of its own.
func play(t *testing.T, c *settings, s *spec.Spec, apps app.Registry, script script) (out outcome) {
	t.Helper()
	var r *run
	defer func() {
		if r != nil {
			r.judge.forget()
		}
		v := recover() // synctest panics if something has not ended
		if v == nil {
			return
		}
		if r == nil || !strings.Contains(fmt.Sprint(v), "deadlock") {
			panic(v)
		}
		if len(out.problems) == 0 {
			out.problems = []problem{{"left", r.ends, "all members have ended, and this has not: " + leftovers(r.bubble)}}
		}
	}()
	simulate(t, func(*testing.T) {
		r = newRun(c, simulated(s), apps, script)
		r.drive()
		out = r.outcome()
		r.end()
	})
	return out
}

// simulate runs a scene in virtual time, on one processor. With several, a seed is less repeatable and takes longer. The race detector can then
// also crash, because all timers of a bubble share one of its contexts (go.dev/issue/78156).
func simulate(t *testing.T, scene func(*testing.T)) {
	t.Helper()
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	synctest.Test(t, scene)
}

func newRun(c *settings, s *spec.Spec, apps app.Registry, script script) *run {
	r := &run{
		settings: c, seed: script.seed, script: script, first: s, apps: apps, began: time.Now(), bubble: bubble(), over: make(chan struct{}),
		site: site{
			spec: s, units: s.Units(), fleet: fleetOf(s), names: script.vocabulary(s)[aMember], machines: map[string]*machine{}, drives: map[string]*drive{},
			clocks: map[string]float64{}, packedFiles: map[*spec.Spec]*store.Specification{}, members: map[string]*Member{},
		},
	}
	r.net, r.judge, r.causes.now = newNetwork(r.seed, c.links), newJudge(r), r.now
	r.disks.seed = r.seed
	r.judge.admit(s)
	r.judge.beginEra()
	go r.net.carry(r.over)
	return r
}

func (r *run) now() time.Duration { return time.Since(r.began) }

func (r *run) isOver() bool {
	select {
	case <-r.over:
		return true
	default:
		return false
	}
}

func (r *run) outcome() outcome {
	r.judge.mu.Lock()
	defer r.judge.mu.Unlock()
	return outcome{slices.Concat(r.judge.problems, r.judge.misses), inOrder(r.judge.events), r.judge.tally, r.kept.byLoad}
}

func (r *run) log(name string) *slog.Logger {
	if r.logs == nil {
		return slog.New(slog.DiscardHandler)
	}
	h := slog.NewTextHandler(r.logs, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			a.Value = slog.DurationValue(r.now().Round(time.Microsecond))
		}
		return a
	}})
	return slog.New(h).With(slog.String("node", name))
}

// drive starts the members, plays the script, and judges what is left when all faults are over.
func (r *run) drive() {
	if r.before != nil {
		r.before()
	}
	if r.setUp != nil {
		if err := r.setUp(r); err != nil {
			r.judge.find("setup", "%v", err)
			return
		}
	}
	for _, f := range r.script.faults {
		if f.isPreset() {
			r.strike(f)
		}
	}
	r.supervise()
	if !r.settle("after the start") {
		return
	}
	r.opened = r.now()
	for _, f := range r.script.faults {
		if !f.isPreset() && f.what != loseMinority {
			r.plan(r.opened+f.at, func() { r.strike(f) })
		}
	}
	r.plan(r.opened+r.within, func() {})
	r.load()
	r.work()
	settled := r.settle("after the last fault") && r.restore() && r.finishRollout()
	wellSince := r.now() - (calmLooks-1)*missEvery
	r.loading.Store(false)
	r.calls.Wait()
	if settled {
		r.judgeCuts()
		demandWrites(r, wellSince)
		r.judgeWrites()
		r.look(true)
		r.endWithLoss()
	}
	if r.operations {
		r.judge.judgeStops()
	}
}

// work does the tasks of the agenda, each at its time.
func (r *run) work() {
	for next := r.now() + lookEvery; len(r.agenda) > 0 && !r.judge.failed(); {
		if r.agenda[0].at > next {
			actorstest.Sleep(next - r.now())
			next += lookEvery
			r.look(false)
			r.supervise()
			r.patrol()
			continue
		}
		do := r.agenda[0].do
		actorstest.Sleep(r.agenda[0].at - r.now())
		r.agenda = r.agenda[1:]
		do()
	}
}

// patrol looks for what no start or stop of an application shows.
func (r *run) patrol() {
	if r.operations {
		r.oneCluster()
		r.countVoters()
		r.judgeOutages()
	}
}

// plan puts a task into the agenda, behind those of the same moment.
func (r *run) plan(at time.Duration, do func()) {
	i := slices.IndexFunc(r.agenda, func(t task) bool { return t.at > at })
	if i < 0 {
		i = len(r.agenda)
	}
	r.agenda = slices.Insert(r.agenda, i, task{at, do})
}

// leader is the member that leads, as the members themselves see it; nil if none does.
func (r *run) leader() *Member {
	r.membersMu.Lock()
	defer r.membersMu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(r.members)) {
		if m := r.members[name]; m.well() && m.view().Phase == genleader.Leading {
			return m
		}
	}
	return nil
}

// end stops every process, and waits until nothing runs any more. What an application has left running is found by synctest.
func (r *run) end() {
	r.ends = r.now()
	close(r.over)
	for _, m := range r.everybody {
		m.die(killed)
	}
	for _, m := range r.everybody {
		select {
		case <-m.core.Done():
		case <-time.After(time.Minute):
		}
	}
	time.Sleep(time.Minute + longestTurnWait(r.spec, r.units)) // this sleep lets the timers of ended members fire
}

// longestTurnWait is how long an application of an ordered unit may wait for its turn to stop, after its member has ended.
func longestTurnWait(s *spec.Spec, units *spec.Units) (longest time.Duration) {
	for _, u := range units.All {
		if u.Ordered && len(u.Run) > 1 {
			longest = max(longest, u.OrderOf(0, func(name string) spec.Application { return s.Applications[name] }).Later)
		}
	}
	return longest
}
