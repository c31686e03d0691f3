package appctrl

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/bench/long"
	_ "github.com/gendac/gendac/bench/seeded"
)

// changes are the events of changes of the configuration, beside those of one epoch.
func changes(s state) []event {
	return append(oneEpoch(s),
		Configure{Config: map[app.Config]app.Config{"": "{}"}[s.Config]}, // another
		configured{Gen: s.Gen},
		configured{Gen: s.Gen, Err: "e"},
		configured{Gen: s.Gen, Restart: true},
		expired{Gen: s.Gen, What: configDeadline},
	)
}

// steps are the events of a start in phases, beside those of one epoch.
func steps(s state) []event {
	return append(oneEpoch(s),
		Proceed{Gen: s.Gen, Step: s.Step + 1},
		phased{Gen: s.Gen},
		phased{Gen: s.Gen, Err: "e"},
		expired{Gen: s.Gen, What: phaseDeadline},
	)
}

// ends are those of ends that are in order, beside all others.
func ends(s state) []event {
	return append(alphabet(s), broke{Gen: s.Gen, Reason: "e", Ended: true}, startFailed{Gen: s.Gen, Err: "e", Ended: true})
}

// retries are the events of failed stops, beside others.
func retries(others func(state) []event) func(state) []event {
	return func(s state) []event {
		return append(others(s), Release{Epoch: 2}, expired{Gen: s.Gen, What: retryDeadline})
	}
}

// services are the events of an application that demotes, follows and detaches, beside those of one epoch.
func services(s state) []event {
	return append(oneEpoch(s),
		started{Gen: s.Gen, Demotes: true},
		Follow{Active: app.Peer{Member: "a1", Epoch: 1}},
		followed{Gen: s.Gen},
		followed{Gen: s.Gen, Err: "e"},
		expired{Gen: s.Gen, What: followDeadline},
		Detach{},
	)
}

// deferrals are the events of an instance whose restarts are deferred, beside those of one epoch.
func deferrals(s state) []event {
	oneTerm := slices.DeleteFunc(oneEpoch(s), func(ev event) bool {
		g, is := ev.(Goal)
		return (is && g.Term > 1) || ev.String() == Lapsed{Term: 1}.String()
	})
	return append(oneTerm, DeferRestarts{Active: !s.Deferred.Active, Standby: !s.Deferred.Standby}, expired{Gen: s.Gen, What: configDeadline}, Configure{Config: "{}"})
}

func oneEpoch(s state) []event {
	return slices.DeleteFunc(alphabet(s), func(ev event) bool {
		g, is := ev.(Goal)
		return is && g.Epoch > 1
	})
}

// alphabet is every event that makes a difference to s, under small epochs and terms.
func alphabet(s state) []event {
	evs := []event{
		Lapsed{Term: 1},
		Shutdown{},
		started{Gen: s.Gen},
		startFailed{Gen: s.Gen, Err: "e"},
		stopped{Gen: s.Gen, Handover: []byte("h")},
		stopped{Gen: s.Gen, Err: "e"},
		broke{Gen: s.Gen, Reason: "e"},
		exited{Gen: s.Born, Reason: "e"},
		expired{Gen: s.Gen, What: startDeadline},
		expired{Gen: s.Gen, What: stopDeadline},
	}
	for epoch := uint64(1); epoch <= 2; epoch++ {
		for _, w := range []Want{Absent, Standby, Active, Quiesce} {
			for term := max(s.Goal.Term, 1); term <= 2; term++ { // a member's terms never decrease
				evs = append(evs, Goal{Want: w, Epoch: epoch, Term: term})
			}
		}
	}
	return evs
}

// shape tells states apart that may behave differently: errors and generations count only as far as they are compared.
type shape struct {
	phase, then                 Phase
	role, ran                   app.Role
	running                     bool
	want                        Want
	epoch, goal, acted, spent   uint64
	ranEpoch                    uint64
	goalTerm, lapsed, term      lease.Term
	down, ended, born, entered  bool
	cut, broken                 bool
	news, calling, done         bool
	step, gate                  int
	crashes, unstarted          int
	unstopped, demotes, follows bool
	deferred, crashed           bool
}

func shapeOf(s state) shape {
	news := s.Given != s.Config && (s.Phase == Starting || s.Phase == Running) // else it is found at the next start
	return shape{
		s.Phase, s.Then, s.Role, s.Ran.Role, s.Ran.Running, s.Goal.Want, s.Epoch, s.Goal.Epoch, s.Acted, s.Spent, s.Ran.Epoch,
		s.Goal.Term, s.Lapsed, s.Term, s.Down, s.Ended, s.Born != 0, s.Entered, s.Cut, s.Broken != "", news, s.Calling, s.Done, s.Step, s.Gate, len(s.Crashes), int(s.Unstarted), s.Unstopped != nil,
		s.Demotes, s.Following != nil, s.Deferred.Active, s.Crashed && s.Deferred.Active,
	}
}

// reachable explores every state and notes in found, by "phase event", the phases that may follow other than the same one. What a
// controller would tell of as undeclared, under any lease, is an error.
func reachable(t *testing.T, found map[string]map[string]bool, limits Limits, alphabet func(state) []event) {
	explore(t, found, limits, alphabet, false)
}

// explore is reachable. If isWriting is true, a write is in flight at each end of an active role, until the controller has waited for it.
func explore(t *testing.T, found map[string]map[string]bool, limits Limits, alphabet func(state) []event, isWriting bool) {
	seen := map[shape]bool{}
	limits.StartTimeout, limits.StopTimeout, limits.MaxRestarts, limits.Within = time.Second, time.Second, 1, time.Hour
	first := newState("i", &limits, "")
	todo := []state{first}
	seen[shapeOf(first)] = true
	for len(todo) > 0 {
		s := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		for _, ev := range alphabet(s) {
			for held := lease.Term(0); held <= 2; held++ {
				in := input{At: time.Unix(0, 0), Held: held, Event: ev}
				next, _ := step(s, in)
				if isWriting && endsActiveRole(s, next) && !endsWait(ev) {
					in.Writing = true
					if next, _ = step(s, in); endsActiveRole(s, next) || next.Unstopped == nil {
						t.Fatalf("%v ends the role during a write: %+v", ev, s)
					}
				}
				if next.Phase != s.Phase && (held == 0 || held >= s.Goal.Term) { // a member's terms never decrease
					if edge, lacks := undeclared(s, in, next); lacks {
						t.Fatalf("undeclared: %v: %+v, held %d", edge, s, held)
					}
				}
				if next.Phase != s.Phase && held >= max(s.Goal.Term, 1) && !changed(s, held) {
					from := s.Phase.String() + " " + strings.TrimPrefix(fmt.Sprintf("%T", ev), "appctrl.")
					if found[from] == nil {
						found[from] = map[string]bool{}
					}
					found[from][next.Phase.String()] = true
				}
				if k := shapeOf(next); !seen[k] {
					seen[k] = true
					todo = append(todo, next)
				}
			}
		}
	}
}

func endsWait(ev event) bool {
	timer, _ := ev.(expired)
	_, isRelease := ev.(Release)
	return isRelease || timer.What == retryDeadline
}

// changed says whether the lease moved under an active entry: that acts like Lapsed on any event, and the diagram says so
// once.
func changed(s state, held lease.Term) bool {
	return s.Role == app.Active && s.Phase == Running && (s.Term != held || s.Term <= s.Lapsed)
}

func TestTheDiagramIsWhatTheMachineDoes(t *testing.T) {
	long.Test(t)
	doc, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	var promised []string
	for line := range strings.Lines(string(doc)) {
		if fields := strings.Fields(strings.TrimPrefix(line, "//")); len(fields) > 3 && fields[2] == "->" && fields[0] != "goal:" {
			if slices.Contains(phases[:], fields[0]) {
				promised = append(promised, strings.Join(fields, " "))
			}
		}
	}
	var done []string
	found := map[string]map[string]bool{}
	reachable(t, found, Limits{}, alphabet)
	reachable(t, found, Limits{}, changes)
	reachable(t, found, Limits{}, services)
	reachable(t, found, Limits{}, deferrals)
	reachable(t, found, Limits{Phases: []string{"open"}}, steps)
	reachable(t, found, Limits{Restart: Transient}, ends)
	reachable(t, found, Limits{Restart: Temporary}, changes)
	reachable(t, found, Limits{RetryStop: true}, retries(oneEpoch))
	explore(t, found, Limits{}, retries(oneEpoch), true)
	reachable(t, found, Limits{RetryStop: true, Restart: Temporary}, retries(changes))
	for _, from := range slices.Sorted(maps.Keys(found)) {
		done = append(done, from+" -> "+strings.Join(slices.Sorted(maps.Keys(found[from])), " "))
	}
	slices.Sort(promised)
	if !slices.Equal(done, promised) {
		t.Errorf("the machine does\n%s\n\nthe package doc says\n%s", strings.Join(done, "\n"), strings.Join(promised, "\n"))
	}
}

// referee watches the effects of one run and knows what must never happen.
type referee struct {
	t       *rapid.T
	seen    uint64    // highest epoch of any goal
	acted   uint64    // epoch of the latest activation begun
	spent   uint64    // the same, once a report said that it is over
	inside  *app.Role // the role entered and not left
	calling bool      // a callback is under way
	telling bool      // so is ConfigChanged or Phase
	alive   bool      // a value exists
	told    told
}

func (r *referee) judge(fx []effect) {
	for _, f := range fx {
		switch f := f.(type) {
		case spawnInstance:
			r.must(!r.alive, "two values at once: %v", f)
			r.alive = true
		case enterRole:
			r.must(r.alive && !r.calling, "%v without a free value", f)
			r.must(r.inside == nil || *r.inside == app.Standby && f.Start.Role == app.Active, "%v without a leave", f)
			r.must(f.Start.Epoch >= r.seen, "%v after epoch %d was seen", f, r.seen)
			r.must(f.Start.Role == app.Standby || f.Start.Epoch > r.spent, "%v after epoch %d was reported as over", f, r.spent)
			r.inside, r.calling, r.telling = &f.Start.Role, true, false
			if f.Start.Role == app.Active {
				r.acted = f.Start.Epoch
			}
		case leaveRole:
			r.must(r.inside != nil && !r.calling, "%v of no role", f)
			r.inside, r.calling, r.telling = nil, true, false
		case reconfigure, enterPhase:
			r.must(r.inside != nil && !r.calling && !r.telling, "%v while something is under way", f)
			r.telling = true
		case killInstance:
			r.must(r.alive, "%v of no value", f)
			r.must(f.Abandon == r.calling || r.telling, "%v, callback under way: %v", f, r.calling)
			r.alive, r.inside, r.calling, r.telling = false, nil, false, false
		case tellReport:
			r.must(f.Report.told() != r.told, "%v twice", f)
			r.told = f.Report.told()
			if p := f.Report.Phase; p == Idle || p == Quiesced || p == Failed || p == Completed {
				r.must(r.inside == nil, "%v inside a role", f)
				r.spent = r.acted
			}
		case revoke, arm, disarm, endController:
		}
	}
}

func (r *referee) must(ok bool, format string, args ...any) {
	if !ok {
		r.t.Fatalf(format, args...)
	}
}

func TestAnyOrderOfEventsIsSafeAndConverges(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		s := newState("i", &Limits{
			MaxRestarts: 2, Within: time.Minute, Phases: []string{"warm", "open"}[:rapid.IntRange(0, 2).Draw(t, "phases")],
			Restart: rapid.SampledFrom([]Restart{Permanent, Transient, Temporary}).Draw(t, "restart"),
		}, "")
		r := &referee{t: t}
		at, held := time.Unix(0, 0), lease.Term(1)
		step := func(ev event) {
			// The outcome of a callback ends it, whether or not the core is still interested.
			switch ev := ev.(type) {
			case started:
				r.calling = r.calling && ev.Gen != s.Gen
			case startFailed, stopped:
				r.calling = false
			case configured, phased:
				r.telling = false
			case exited:
				r.calling = r.calling && ev.Gen != s.Born
			case Goal:
				r.seen = max(r.seen, ev.Epoch)
			}
			var fx []effect
			s, fx = step(s, input{At: at, Held: held, Event: ev})
			r.judge(fx)
		}
		for range rapid.IntRange(1, 60).Draw(t, "events") {
			at = at.Add(time.Duration(rapid.IntRange(0, 20).Draw(t, "s")) * time.Second)
			if rapid.IntRange(0, 9).Draw(t, "lease") == 0 {
				held++
			}
			ev := rapid.SampledFrom(possible(s, r.calling, held)).Draw(t, "event")
			step(ev)
		}
		for { // from here on every callback succeeds
			switch {
			case r.calling && s.Phase == Starting:
				step(started{Gen: s.Gen})
			case r.calling:
				step(stopped{Gen: s.Gen})
			case r.telling && s.Step < s.Gate:
				step(phased{Gen: s.Gen})
			case r.telling:
				step(configured{Gen: s.Gen})
			case s.Phase == Running && s.Step < len(s.Limits.Phases):
				step(Proceed{Gen: s.Gen, Step: s.Step + 1})
			default:
				if !met(s, held) {
					t.Fatalf("rests %v %v e%d err=%q, wants %v (spent e%d)", s.Phase, s.Role, s.Epoch, s.Err, s.Goal, s.Spent)
				}
				return
			}
		}
	})
}

// possible is what may happen next: any goal, and outcomes only of what is under way.
func possible(s state, calling bool, held lease.Term) []event {
	evs := []event{Lapsed{Term: held - 1}, broke{Gen: s.Gen, Reason: "b"}, expired{Gen: s.Gen - 1, What: startDeadline}, started{Gen: s.Gen - 1}}
	if s.Born != 0 {
		evs = append(evs, exited{Gen: s.Born, Reason: "x"})
	}
	if calling && s.Phase == Starting {
		evs = append(evs, started{Gen: s.Gen}, started{Gen: s.Gen}, startFailed{Gen: s.Gen, Err: "s"}, expired{Gen: s.Gen, What: startDeadline})
	} else if calling {
		evs = append(evs, stopped{Gen: s.Gen, Handover: []byte("h")}, stopped{Gen: s.Gen, Err: "s"}, expired{Gen: s.Gen, What: stopDeadline})
	}
	evs = append(evs, broke{Gen: s.Gen, Reason: "b", Ended: true}, Proceed{Gen: s.Gen, Step: s.Step + 1}, Proceed{Gen: s.Gen, Step: s.Step})
	if s.Calling && s.Step < s.Gate {
		evs = append(evs, phased{Gen: s.Gen}, phased{Gen: s.Gen, Err: "p"}, expired{Gen: s.Gen, What: phaseDeadline})
	} else if s.Calling {
		evs = append(evs, configured{Gen: s.Gen}, configured{Gen: s.Gen, Err: "c"}, configured{Gen: s.Gen, Restart: true}, expired{Gen: s.Gen, What: configDeadline})
	}
	for _, config := range []app.Config{"", "{}"} {
		evs = append(evs, Configure{Config: config})
	}
	for _, w := range []Want{Absent, Standby, Active, Quiesce} {
		for _, epoch := range []uint64{s.Goal.Epoch, s.Goal.Epoch + 1, max(s.Goal.Epoch, 1) - 1} {
			evs = append(evs, Goal{Want: w, Epoch: epoch, Term: held})
		}
	}
	return evs
}

// met says whether s rests where its goal wants it, or where it must because the goal's epoch is over.
func met(s state, held lease.Term) bool {
	switch s.Goal.Want {
	case Absent:
		return s.Phase == Idle || s.Phase == Completed
	case Standby:
		return s.Phase == Failed || s.Phase == Completed || s.Phase == Running && s.Role == app.Standby
	case Active:
		over := s.Goal.Epoch <= s.Spent || s.Term != held
		return s.Phase == Running && s.Role == app.Active && s.Epoch == s.Goal.Epoch || over && s.Phase != Starting
	default:
		return s.Phase == Quiesced || s.Phase == Idle || s.Phase == Failed || s.Phase == Completed
	}
}
