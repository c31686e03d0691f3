//go:build !race

package likeness

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/plumbing/hangs"
	"github.com/gendac/gendac/bench/long"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/program"
)

var (
	first    = flag.Uint64("first", 0, "the seed of the first program")
	programs = flag.Uint64("programs", 900, "how many programs are played")
	failures = flag.Int("failures", 1, "how many failures are shrunk and shown before the test ends")
	showLogs = flag.Bool("logs", false, "print the members' logs, and shrink nothing")
)

// perCluster is how many programs share one cluster, and its kills and cuts.
const perCluster = 100

func TestGeneratedProgramsBehaveAsOnBareProtoActor(t *testing.T) {
	long.Test(t)
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // Proto.Actor's router, scheduler and journal have data races
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	ends, left := map[difference]int{}, *failures
	for seed, end := *first, *first+*programs; seed < end; {
		var samples []sample
		for next := min(end, (seed/perCluster+1)*perCluster); seed < next; seed++ {
			samples = append(samples, draw(seed))
		}
		for _, try := range []trial{withoutFaults, withFaults} {
			for _, p := range try(t, samples) {
				ends[p.because]++
				if len(p.problems) == 0 {
					continue
				}
				t.Error(report(shrink(t, try, p)))
				if left--; left == 0 {
					return
				}
			}
		}
	}
	for _, d := range differences {
		if ends[d] == 0 {
			continue
		}
		t.Logf("%d of %d comparisons have ended early at: %s", ends[d], *programs, d)
	}
}

// A trial plays samples side by side, and judges them.
type trial func(*testing.T, []sample) []*play

func withoutFaults(t *testing.T, samples []sample) []*play {
	bare := playBare(t, samples)
	plays := playAsPairs(t, samples, nil)
	for i, p := range plays {
		p.judgeLikeness(bare[i])
		p.because = bare[i].because
	}
	return plays
}

func withFaults(t *testing.T, samples []sample) []*play {
	plays := playAsPairs(t, samples, rand.New(rand.NewPCG(samples[0].seed/perCluster, 2)))
	for _, p := range plays {
		p.because = scriptEnds
		for i := range p.problems {
			p.problems[i].rule += ", under faults"
		}
	}
	return plays
}

func shrink(t *testing.T, try trial, p *play) *play {
	rule := p.problems[0].rule
	breaksRule := func(p *play) bool {
		return slices.ContainsFunc(p.problems, func(found problem) bool { return found.rule == rule })
	}
	for smaller := p.smaller(); len(smaller) > 0 && !*showLogs; smaller = p.smaller() {
		plays := try(t, smaller)
		i := slices.IndexFunc(plays, breaksRule)
		if i < 0 {
			break
		}
		p = plays[i]
	}
	return p
}

func report(p *play) string {
	text := fmt.Sprintf("-first %d -programs 1, shrunk to:\n%v", p.seed, &p.sample)
	for _, found := range p.problems[:min(3, len(p.problems))] {
		text += found.rule + ": " + found.text + "\n"
	}
	return text
}

func sideBySide(plays []*play, do func(*play)) {
	var all sync.WaitGroup
	for _, p := range plays {
		all.Go(func() { do(p) })
	}
	all.Wait()
}

// greet opens the way of a router, whose first message takes time.
func greet(e entrance) {
	e.system.Root.Send(e.pid, note("hello"))
	time.Sleep(100 * time.Millisecond)
}

// windDown lets every handler and timeout end, as a bubble demands.
func windDown(plays []*play) {
	time.Sleep(3 * time.Minute)
	sideBySide(plays, (*play).cancelTimers)
}

func playBare(t *testing.T, samples []sample) (plays []*play) {
	synctest.Test(t, func(*testing.T) {
		system := newSystem()
		second := system.Root.Spawn(peerProps)
		for i, s := range samples {
			p := newPlay(s, i)
			p.isBare = true
			p.peerAt = func(*actor.ActorSystem) *actor.PID { return second }
			p.isDead = func(*actor.ActorSystem) bool { return false }
			plays = append(plays, p)
		}
		sideBySide(plays, func(p *play) {
			top := must(system.Root.SpawnNamed(p.props(0, system), p.name))
			system.Root.RequestFuture(top, &actor.Touch{}, time.Second) // see topStarts
			time.Sleep(time.Second)
			e := entrance{system: system, pid: p.pidOf(p.front, system)}
			greet(e)
			greet(e)
			p.runScript(func(step) entrance { return e })
		})
		windDown(plays)
	})
	return plays
}

// playAsPairs draws kills and cuts from faults. If that is nil, it also leaves out the scripts' switchovers.
func playAsPairs(t *testing.T, samples []sample, faults *rand.Rand) (plays []*play) {
	defer func() {
		if slices.ContainsFunc(plays, func(p *play) bool { return len(p.problems) > 0 }) {
			_ = recover() // a bubble panics if goroutines are left, and the problem says more
		}
	}()
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{}
		if faults != nil {
			c.latency = pick(faults, 100*time.Microsecond, time.Millisecond, 5*time.Millisecond)
		}
		plays = c.host(t, samples)
		var strikes sync.WaitGroup
		if faults != nil {
			strikes.Go(func() { c.strike(faults) })
		}
		sideBySide(plays, func(p *play) {
			door, _ := c.member("c").entrance(p.name).target.PID()
			from := map[bool]string{false: strings.TrimSuffix(door.GetAddress(), port), true: "c"}
			greet(c.member(from[false]).entrance(p.name))
			greet(c.member(from[true]).entrance(p.name))
			p.runScript(func(st step) entrance {
				if faults != nil && st.switchover != "" {
					go c.switchOver(strings.Replace(st.switchover, "own", p.name, 1))
					time.Sleep(st.at % (12 * c.latency)) // so that the message meets any phase of the move
				}
				return c.member(from[st.isFar]).entrance(p.name)
			})
		})
		strikes.Wait()
		time.Sleep(time.Millisecond)
		sideBySide(plays, func(p *play) {
			p.judgeService(c.member("c").entrance(p.name), func() bool { return c.hasAlarm(p.name) })
		})
		for _, name := range memberNames {
			c.kill(name)
		}
		windDown(plays)
		sideBySide(plays, (*play).judgeEffects)
		for system := range c.systems {
			sideBySide(plays, func(p *play) { p.judgeEnd(hangs.Trees(system)) })
		}
	})
	return plays
}

// host starts the cluster with one pair for each sample, and returns when all are active.
func (c *cluster) host(t *testing.T, samples []sample) (plays []*play) {
	groups := []program.Group{program.Pair("peer", peerProps)}
	for i, s := range samples {
		p := newPlay(s, i)
		p.peerAt = func(system *actor.ActorSystem) *actor.PID {
			h, _ := c.hostOf(system)
			return h.entrance("peer").pid
		}
		p.isDead = func(system *actor.ActorSystem) bool {
			_, isDead := c.hostOf(system)
			return isDead
		}
		plays, groups = append(plays, p), append(groups, program.Pair(p.name, p.props(0, nil)))
	}
	c.run(groups)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	must(0, c.member("c").core.Control().AwaitActive(ctx, model.Unit{}))
	for _, name := range memberNames {
		greet(c.member(name).entrance("peer"))
	}
	return plays
}

func (c *cluster) switchOver(group string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, _ = c.member("c").core.Control().Switchover(ctx, model.Unit{Group: group}) // it may be refused during a fault
}

// strike kills or cuts off one member while the scripts run, or none, and returns when that is over.
func (c *cluster) strike(r *rand.Rand) {
	time.Sleep(time.Duration(r.Int64N(int64(4 * time.Second))))
	victim, lasts := pick(r, "a", "a", "b", "c"), pick(r, 100*time.Millisecond, 2*time.Second, 12*time.Second)
	switch pick(r, "kill", "kill", "cut", "cut", "none") {
	case "kill":
		c.kill(victim)
		time.Sleep(lasts)
		c.start(victim)
	case "cut":
		c.setLinks(victim, false)
		time.Sleep(lasts)
		c.setLinks(victim, true)
	}
}

func TestTheVocabularyIsComplete(t *testing.T) {
	source := string(must(os.ReadFile("vocabulary_test.go"))) + string(must(os.ReadFile("actors_test.go")))
	isUsed := map[string]bool{}
	for method := range reflect.TypeFor[actor.Context]().Methods() {
		isUsed[method.Name] = strings.Contains(source, "c."+method.Name+"(")
	}
	props := (&actor.Props{}).Configure(actor.WithProducer(nil)) // as for a pool
	for _, o := range options {
		props.Configure(o(nil))
	}
	for field, value := range reflect.ValueOf(props).Elem().Fields() {
		isUsed[field.Name] = !value.IsZero()
	}
	for name, is := range isUsed {
		if is == (excluded[name] != "") {
			t.Errorf("%s must be either drawn or excluded with a reason", name)
		}
	}
}

func TestTheManualListsTheIntendedDifferences(t *testing.T) {
	_, section, _ := strings.Cut(string(must(os.ReadFile("../../../docs/reference/plain-actors.md"))), "## What differs for a plain actor")
	var listed []difference
	for _, row := range regexp.MustCompile(`(?m)^\| \*\*(.*?)\*\* \|`).FindAllStringSubmatch(section, -1) {
		listed = append(listed, difference(row[1]))
	}
	if !slices.Equal(listed, differences) {
		t.Errorf("the manual lists %q, and the generator excuses %q", listed, differences)
	}
}
