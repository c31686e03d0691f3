package leader

import (
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

// BenchmarkALostMember is what it costs the leader of 10,000 pairs that the active of a third of them is lost: from the look that
// sees it to the first write, and to the last. Storing takes no time here.
func BenchmarkALostMember(b *testing.B) {
	s := parseSpec(b, `
- {name: a, copies: 3333, members: [a1, b1, c1], pair: {active: [quick]}}
- {name: b, copies: 3334, members: [b1, c1, a1], pair: {active: [switch]}}
- {name: c, copies: 3333, members: [c1, a1, b1], pair: {active: [meter]}}
`)
	var first, all time.Duration
	for b.Loop() {
		b.StopTimer()
		w := newBench(newLeader(specified(b, s)))
		w.settle()
		w.view.Members = slices.Clone(w.view.Members)
		w.view.Members[0].State = genleader.Dead
		b.StartTimer()
		began := time.Now()
		w.look(nil)
		first += time.Since(began)
		w.finish()
		all += time.Since(began)
	}
	b.ReportMetric(float64(first.Microseconds())/1000/float64(b.N), "ms/first-write")
	b.ReportMetric(float64(all.Microseconds())/1000/float64(b.N), "ms/last-write")
}

// BenchmarkReport is what one report costs the leader of as many pairs while nothing else happens.
func BenchmarkReport(b *testing.B) {
	s := parseSpec(b, "- {name: a, copies: 10000, members: [a1, b1, c1], pair: {active: [quick]}}")
	w := newBench(newLeader(specified(b, s)))
	w.settle()
	r := record.Report{Member: model.Member{Name: "b1", Incarnation: 1}, Phase: record.Running, Role: app.Standby}
	r.Instance = model.Instance{Unit: s.Units().All[0].Name, App: "quick"}
	for i := 0; b.Loop(); i++ {
		said := r
		said.Err = time.Duration(i).String()
		w.changes.Reports = append(w.changes.Reports, &said)
		w.look(nil)
	}
}

// A bench is a leader whose members do at once what they are told.
type bench struct {
	core    *leader
	now     time.Time
	view    genleader.View
	rev     uint64
	changes store.Changes
}

func newBench(l *leader) *bench {
	w := &bench{core: l, now: time.Now(), view: genleader.View{Phase: genleader.Leading, Term: 1}}
	for _, name := range []string{"a1", "b1", "c1"} {
		w.view.Members = append(w.view.Members, genleader.MemberStatus{Member: genleader.Member{Name: name, Incarnation: 1}, State: genleader.Up})
	}
	return w
}

func (w *bench) look(what any) {
	ev := lookAt(w.now, w.view, w.changes)
	ev.what, w.changes = what, store.Changes{}
	step(w.core, ev)
}

// finish stores what is written until nothing is.
func (w *bench) finish() {
	for w.core.flying != nil {
		outcomes := make([]store.Outcome, len(w.core.flying.records))
		w.rev++
		for i := range outcomes {
			outcomes[i].Rev = w.rev
		}
		for _, c := range w.core.flying.changes {
			w.obey(&c.Order)
		}
		w.look(written{gen: w.core.flying.gen, outcomes: outcomes})
	}
}

func (w *bench) obey(o *record.Order) {
	say := func(member model.Member, role app.Role) {
		for _, name := range o.Active.Apps {
			r := record.Report{Member: member, Instance: model.Instance{Unit: o.Unit, App: name}, Phase: record.Running, Role: role, Epoch: o.Epoch}
			w.changes.Reports = append(w.changes.Reports, &r)
		}
	}
	if o.Active != nil {
		say(o.Active.Member, app.Active)
		for _, member := range o.Standby {
			say(member, app.Standby)
		}
	}
}

// settle lets all units start.
func (w *bench) settle() {
	for range 3 {
		w.look(nil)
		w.finish()
		w.now = w.now.Add(time.Minute)
	}
}
