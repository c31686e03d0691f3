package agent

import (
	"errors"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/lease"
	_ "github.com/gendac/gendac/bench/seeded"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

var (
	pair       = model.Unit{Group: "pair"}
	pairSwitch = model.Instance{Unit: pair, App: "switch"}
	pairMeter  = model.Instance{Unit: pair, App: "meter"}
)

// TestReportsBecomeTheLatest: however writes fail, whether the dictionary has them all the same or not, it ends up with what each
// instance said last; and there is never more than one under way.
func TestReportsBecomeTheLatest(t *testing.T) {
	s := specified(t, "- {name: pair, members: [a1, b1], pair: {active: [switch, meter]}}")
	self := model.Member{Name: "a1", Incarnation: 1}
	rapid.Check(t, func(t *rapid.T) {
		p := &writer{t: t, core: newAgent(self), dict: map[string]string{}, paused: map[string]bool{}}
		p.step(learned{s, []store.Order{{Order: &record.Order{Unit: pair, Epoch: 1, Active: &record.Activation{Member: self, Epoch: 1}}, Term: 1}}})
		latest := map[model.Instance]record.Report{}
		full := func(key string) error { return &gdict.LimitError{What: fullDictionary, Key: key} }
		t.Repeat(map[string]func(*rapid.T){
			"report": func(t *rapid.T) {
				r := record.Report{
					Instance: rapid.SampledFrom([]model.Instance{pairSwitch, pairMeter}).Draw(t, "instance"), Epoch: 1, Role: app.Active,
					Phase: rapid.SampledFrom([]record.Phase{record.Idle, record.Running, record.Failed}).Draw(t, "phase"),
				}
				latest[r.Instance] = r
				p.step(reported{report: r})
			},
			"done":       func(t *rapid.T) { p.finish(t, func(string) (bool, error) { return true, nil }) },
			"lost":       func(t *rapid.T) { p.finish(t, func(string) (bool, error) { return false, errors.New("lost") }) },
			"unanswered": func(t *rapid.T) { p.finish(t, func(string) (bool, error) { return true, errors.New("no answer") }) },
			"full": func(t *rapid.T) {
				p.finish(t, func(key string) (bool, error) {
					if rapid.Bool().Draw(t, "full") {
						return false, full(key)
					}
					return true, nil
				})
			},
			"pauseOver": func(t *rapid.T) { p.pauseOver(t) },
		})
		for p.pending != nil || len(p.paused) > 0 {
			if len(p.paused) > 0 {
				p.pauseOver(t)
			} else {
				p.finish(t, func(string) (bool, error) { return true, nil })
			}
		}
		for instance, r := range latest {
			r.Member, r.Start = self, "normal"
			if r.Phase == record.Failed {
				r.Definition = s.Units.All[0].Definition
			}
			record := store.ReportRecord(&r)
			if got := readable(store.Record{Key: record.Key, Value: p.dict[record.Key]}); got != readable(record) {
				t.Fatalf("%s: the dictionary has %q, the latest report is %v", instance, got, r)
			}
		}
	})
}

type writer struct {
	t       *rapid.T
	core    *agent
	dict    map[string]string
	pending []store.Record
	paused  map[string]bool // by key; empty: for all
}

func (p *writer) step(ev event) {
	var effects []effect
	p.core, effects = step(p.core, ev)
	for _, e := range effects {
		switch e := e.(type) {
		case write:
			if p.pending != nil || p.paused[""] {
				p.t.Fatalf("%v while %v is under way (paused: %v)", e, p.pending, p.paused)
			}
			p.pending = e.records
		case pauseFor:
			p.paused[e.key] = true
		}
	}
}

// finish ends the write under way: each record is in the dictionary or not, and has an error or not.
func (p *writer) finish(t *rapid.T, outcome func(key string) (bool, error)) {
	if p.pending == nil {
		t.Skip("nothing is being written")
	}
	outcomes := make([]store.Outcome, len(p.pending))
	for i, r := range p.pending {
		done, err := outcome(r.Key)
		if outcomes[i].Err = err; done {
			p.dict[r.Key] = r.Value
		}
	}
	p.pending = nil
	p.step(written{outcomes})
}

func (p *writer) pauseOver(t *rapid.T) {
	for key := range p.paused {
		delete(p.paused, key)
		p.step(pauseOver{key})
		return
	}
	t.Skip("nothing is paused")
}

// TestActivationsKeepTheTermTheyWereLearnedUnder: whatever orders come, an epoch is never told to be active under two
// lease terms, nor again once its controller is gone.
func TestActivationsKeepTheTermTheyWereLearnedUnder(t *testing.T) {
	s := specified(t, "- {name: pair, members: [a1, b1], pair: {active: [switch]}}")
	self, other := model.Member{Name: "a1", Incarnation: 1}, model.Member{Name: "b1", Incarnation: 1}
	rapid.Check(t, func(t *rapid.T) {
		core := newAgent(self)
		step(core, learned{specification: s})
		term, epoch := lease.Term(1), uint64(1)
		terms, spent := map[uint64]lease.Term{}, uint64(0)
		active := &record.Activation{Member: self, Epoch: 1}
		take := func(ev event) {
			_, effects := step(core, ev)
			for _, e := range effects {
				told, ok := e.(tell)
				if !ok || told.goal.Want != appctrl.Active {
					continue
				}
				g := told.goal
				if was, known := terms[g.Epoch]; known && was != g.Term {
					t.Fatalf("epoch %d under term %d and then under %d", g.Epoch, was, g.Term)
				}
				if terms[g.Epoch] = g.Term; g.Epoch <= spent {
					t.Fatalf("epoch %d is to be active again after its controller ended", g.Epoch)
				}
			}
			counted(t, core)
		}
		order := func() {
			o := record.Order{Unit: pair, Epoch: epoch, Active: active, Quiesce: active.Member == self && rapid.Bool().Draw(t, "quiesce")}
			take(learned{orders: []store.Order{{Order: &o, Term: term}}})
		}
		order()
		t.Repeat(map[string]func(*rapid.T){
			"repeat": func(*rapid.T) { order() },
			"lapse":  func(*rapid.T) { take(lapsed{term}); term++ },
			"activate": func(t *rapid.T) {
				epoch++
				active = &record.Activation{Member: rapid.SampledFrom([]model.Member{self, other}).Draw(t, "member"), Epoch: epoch}
				order()
			},
			"crash": func(t *rapid.T) {
				i := core.instance(pairSwitch)
				if !i.alive {
					t.Skip("it has no controller")
				}
				spent = max(spent, i.goal.Epoch)
				take(ended{instance: pairSwitch, err: fmt.Errorf("boom")})
			},
			"quiet": func(t *rapid.T) {
				if core.instance(pairSwitch).alive {
					take(reported{report: record.Report{Instance: pairSwitch, Phase: rapid.SampledFrom([]record.Phase{record.Idle, record.Running}).Draw(t, "phase")}})
				}
			},
		})
	})
}

// counted fails unless the counters say what a look at every instance says.
func counted(t *rapid.T, a *agent) {
	living, acting := 0, 0
	for _, i := range a.instances {
		if i.alive {
			living++
		}
		if i.alive && i.place.holds && !i.quiet {
			acting++
		}
	}
	if living != a.living || acting != a.acting {
		t.Fatalf("%d live and %d act; counted are %d and %d", living, acting, a.living, a.acting)
	}
}
