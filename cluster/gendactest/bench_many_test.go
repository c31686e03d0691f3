package gendactest

import (
	"flag"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/cluster/model"
)

var manyUnits = flag.Int("units", 1000, "the units of BenchmarkManyMembers")

// BenchmarkManyMembers starts whole members, lets them idle, and then has the leader killed and a tenth of the others cut off. Times in ms
// are virtual; ns/op is what all of it costs.
//
//	go test ./cluster/gendactest -run '^$' -bench 'ManyMembers/100$' -units 10000 -timeout 0
func BenchmarkManyMembers(b *testing.B) {
	for _, members := range []int{3, 10, 31, 100} {
		b.Run(fmt.Sprint(members), func(b *testing.B) {
			var names []string
			for i := range members {
				names = append(names, fmt.Sprintf("m%03d: {}", i))
			}
			s := parse(b, fmt.Sprintf("cluster: many\nmembers: {%s}\napplications: {idler: {}}\ngroups: [{name: units, copies: %d, run: [idler]}]\n",
				strings.Join(names, ", "), *manyUnits))
			many := testing.InternalTest{Name: b.Name(), F: func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					r := newRun(defaults([]Option{InMemory()}), simulated(s), app.Registry{"idler": func() app.App { return idler{} }}, script{seed: 1})
					defer r.judge.forget()
					defer r.end()
					playMany(t, b, r)
				})
			}}
			for b.Loop() {
				if !testing.RunTests(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{many}) { // synctest wants a test
					b.FailNow()
				}
			}
		})
	}
}

type idler struct{ app.Defaults }

func (idler) Start(*app.Context, app.Start) error { return nil }

func playMany(t *testing.T, b *testing.B, r *run) {
	report := func(n float64, unit string) {
		if b.ReportMetric(n, unit); testing.Verbose() { // a large run takes minutes
			fmt.Printf("%s: %.0f %s\n", b.Name(), n, unit)
		}
	}
	converge := func(what string, without []string) {
		began := r.now()
		for actorstest.Sleep(20 * time.Millisecond); actives(r, without) < *manyUnits; actorstest.Sleep(20 * time.Millisecond) {
			if r.judge.failed() || r.now()-began > time.Minute {
				t.Fatalf("%s: %d units are active: %v", what, actives(r, without), r.outcome().problems)
			}
		}
		report(float64((r.now() - began).Milliseconds()), what+"-ms")
	}
	r.supervise()
	converge("start", nil)
	actorstest.Sleep(4 * time.Second)
	frames := r.net.sent.Load()
	actorstest.Sleep(2 * time.Second)
	report(float64(r.net.sent.Load()-frames)/2/float64(len(r.members)-1), "idle-frames/s/follower")
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	report(float64(stats.HeapAlloc)/1e6/float64(len(r.members)), "MB/member")

	leader := r.leader()
	r.strike(fault{what: "kill", on: []string{leader.Name()}, last: time.Hour})
	converge("kill", nil)
	var lost []string
	for _, name := range slices.Backward(r.names) { // the voters are among the first
		if len(lost) < len(r.names)/10 && name != leader.Name() {
			lost = append(lost, name)
			r.strike(fault{what: "isolate", on: []string{name}, last: time.Hour})
		}
	}
	if len(lost) > 0 {
		converge("cut", lost)
	}
	if problems := r.outcome().problems; len(problems) > 0 {
		t.Fatal(problems)
	}
}

// actives counts the units that may act on other members than some.
func actives(r *run, without []string) int {
	r.judge.mu.Lock()
	defer r.judge.mu.Unlock()
	units := map[model.Unit]bool{}
	for _, s := range r.judge.stays {
		if s.runs && s.acts() && !slices.Contains(without, s.member.Name()) {
			units[s.name.Unit] = true
		}
	}
	return len(units)
}
