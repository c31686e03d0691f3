package planner_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/long"
	_ "github.com/gendac/gendac/bench/seeded"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// atMostOneActive is the first promise, seen from the members: of no group can two members act at this instant. A paused
// process counts as able to act, for it may wake within this very instant.
func (m *cluster) atMostOneActive() error {
	for _, u := range m.units() {
		if m.misjudged && u.Fast {
			continue
		}
		acting := map[model.Member]bool{}
		for _, p := range m.processes {
			for _, name := range u.Run {
				i := p.instances[model.Instance{Unit: u.Name, App: name}]
				if !p.alive || i == nil || i.Role != app.Active || !p.holds(m.clock, i.term) {
					continue
				}
				if i.Phase == record.Starting || i.Phase == record.Running || i.Phase == record.Quiescing || i.Phase == record.Stopping {
					acting[p.member] = true
				}
			}
		}
		if len(acting) > 1 {
			return fmt.Errorf("%s: %v may all act at %v under %+v", u.Name, slices.Collect(maps.Keys(acting)), m.clock, m.orders[u.Name])
		}
	}
	return nil
}

func (m *cluster) candidate(t *rapid.T) string {
	return rapid.SampledFrom([]string{"a1", "b1", "c1"}).Draw(t, "member")
}

func (m *cluster) process(t *rapid.T) *process {
	if len(m.processes) == 0 {
		t.Skip("nobody has booted")
	}
	back := rapid.IntRange(0, min(4, len(m.processes)-1)).Draw(t, "back")
	return m.processes[len(m.processes)-1-back]
}

func (m *cluster) actions() map[string]func(*rapid.T) {
	few := func(t *rapid.T) int { return rapid.IntRange(1, 6).Draw(t, "few") }
	everyone := func(t *rapid.T) {
		rare := func() bool { return rapid.IntRange(0, 40).Draw(t, "fails") == 40 }
		for _, p := range m.processes {
			m.notice(p)
			m.receive(p, 100)
			m.progress(p, rare)
			m.hear(p, 100)
		}
	}
	return map[string]func(*rapid.T){
		"boot":      func(t *rapid.T) { m.boot(m.candidate(t)) },
		"bootall":   func(*rapid.T) { m.boot("a1"); m.boot("b1"); m.boot("c1") },
		"kill":      func(t *rapid.T) { m.process(t).alive = false },
		"pause":     func(t *rapid.T) { m.process(t).paused = true },
		"resume":    func(t *rapid.T) { m.process(t).paused = false },
		"cut":       func(t *rapid.T) { m.process(t).cut = true },
		"heal":      func(t *rapid.T) { m.process(t).cut = false },
		"deaf":      func(t *rapid.T) { m.process(t).deaf = true },
		"minutes":   func(t *rapid.T) { m.pass(time.Duration(rapid.IntRange(10, 90).Draw(t, "s")) * time.Second) },
		"notice":    func(t *rapid.T) { m.notice(m.process(t)) },
		"receive":   func(t *rapid.T) { m.receive(m.process(t), few(t)) },
		"hear":      func(t *rapid.T) { m.hear(m.process(t), few(t)) },
		"heartbeat": func(*rapid.T) { m.heartbeat() },
		"everyone":  everyone,
		"everyone2": func(t *rapid.T) {
			m.heartbeat()
			everyone(t)
			m.planNow(t)
		},
		"progress": func(t *rapid.T) {
			m.progress(m.process(t), func() bool { return rapid.IntRange(0, 9).Draw(t, "fails") == 9 })
		},
		"leave": func(t *rapid.T) {
			if p := m.process(t); p.alive && !p.cut && !p.paused && rapid.IntRange(0, 3).Draw(t, "really") == 0 {
				p.alive, p.state = false, model.Left
			}
		},
		"misjudge": func(t *rapid.T) {
			if p := m.process(t); p.state != model.Left && rapid.IntRange(0, 3).Draw(t, "really") == 0 {
				m.misjudged = m.misjudged || p.alive
				p.state = model.Dead
			}
		},
		"newleader": func(*rapid.T) { m.newLeader() },
		"version":   func(t *rapid.T) { m.change(rapid.SampledFrom([]string{"", "", "f1", "s1", "s4"}).Draw(t, "broken")) },
		"pass":      func(t *rapid.T) { m.pass(time.Duration(rapid.IntRange(1, 900).Draw(t, "ms")) * time.Millisecond) },
		"plan":      func(t *rapid.T) { m.planNow(t) },
		"wake": func(t *rapid.T) {
			if p := m.planNow(t); !p.Wake.IsZero() && p.Wake.Sub(m.now) < 10*time.Second {
				m.pass(p.Wake.Sub(m.now))
				m.planNow(t)
			}
		},
		"wish": func(t *rapid.T) {
			kind := rapid.SampledFrom([]model.Asked{model.Block, model.Bar, model.Pause, model.Halt, model.Move, model.Restart, model.Clear, model.Drain, model.Lock, model.Mode, model.Rebalance}).Draw(t, "what")
			wish := model.Wish{ID: m.nextWish(), What: kind, At: m.now}
			if kind == model.Mode {
				wish.Mode = rapid.SampledFrom([]string{"night", "none", "day"}).Draw(t, "mode")
			} else if !kind.Empties() {
				if i := rapid.IntRange(-1, len(m.spec.Groups)-1).Draw(t, "group"); i >= 0 {
					wish.Unit.Group = m.spec.Groups[i].Name
				}
			}
			if kind.Empties() || kind == model.Bar || rapid.Bool().Draw(t, "named") {
				wish.Member = m.candidate(t)
			}
			if rapid.Bool().Draw(t, "ends") {
				wish.Until = m.now.Add(time.Duration(rapid.IntRange(1, 60).Draw(t, "s")) * time.Second)
			}
			m.wishes = append(m.wishes, wish)
		},
		"withdraw": func(t *rapid.T) {
			if len(m.wishes) > 0 {
				withdraw(&m.wishes[rapid.IntRange(0, len(m.wishes)-1).Draw(t, "id")])
			}
		},
		"": func(t *rapid.T) {
			if err := m.atMostOneActive(); err != nil {
				t.Fatal(err)
			}
		},
	}
}

// TestAtMostOneActiveWhateverHappens checks the promises against a small world of members that die, pause, are cut off,
// return as new incarnations and hear and report late: at most one active at any instant, epochs that only rise, plans that
// do not depend on the order of their input and that change nothing when made again. When all has healed, every group runs.
func TestAtMostOneActiveWhateverHappens(t *testing.T) {
	long.Test(t)
	rapid.Check(t, func(t *rapid.T) {
		m := newCluster(rapid.SampledFrom([]*spec.Spec{modelSpec, coupledSpec, gatedSpec}).Draw(t, "spec"))
		t.Repeat(m.actions())
		m.recover(t)
	})
}

// TestServicesKeepTheirDataWhateverHappens is the same for services, whose directories may also be emptied or restored.
func TestServicesKeepTheirDataWhateverHappens(t *testing.T) {
	long.Test(t)
	rapid.Check(t, func(t *rapid.T) {
		m := newCluster(statefulSpec)
		actions := m.actions()
		maps.Copy(actions, m.serviceActions())
		actions["bootall"](t)
		for range 3 {
			actions["settle"](t)
		}
		t.Repeat(actions)
		if rapid.IntRange(0, 3).Draw(t, "recovers") == 3 { // most of the time goes into that
			m.recover(t)
		}
	})
}

// recover ends all trouble and gives the groups the time they may need: the longest back-off and more. What was asked for and has
// an end comes to it by itself.
func (m *cluster) recover(t *rapid.T) {
	m.failing = false
	for i, w := range m.wishes {
		if w.What.Stands() {
			m.wishes[i].State = model.Withdrawn
		}
	}
	for _, p := range m.processes {
		p.paused, p.cut, p.program = false, false, nil // whoever has not said what it has counts as able
		if p.deaf {
			p.deaf = false
			for _, order := range slices.SortedFunc(maps.Keys(m.orders), model.Unit.Compare) {
				p.inbox = append(p.inbox, m.orders[order])
			}
		}
		if p.unlisted || p.state == model.Dead { // a process that was given up is not let in again: it ends itself
			p.alive = false
		}
	}
	for _, name := range []string{"a1", "b1", "c1"} {
		m.boot(name)
	}
	quiet := 0
	for range 3000 {
		m.heartbeat()
		for _, p := range m.processes {
			m.notice(p)
			m.receive(p, 1000)
			m.progress(p, nil)
			m.hear(p, 1000)
		}
		if err := m.atMostOneActive(); err != nil {
			t.Fatal(err)
		}
		plan := m.planNow(t)
		m.rescue(plan.Alarms)
		m.freeReserves()
		m.pass(200 * time.Millisecond)
		if quiet++; len(plan.Steps) > 0 {
			quiet = 0
		}
		alarms := slices.DeleteFunc(slices.Clone(plan.Alarms), func(a model.Alarm) bool { return a.Name == planner.Misplaced })
		if quiet > 5 && len(alarms) == 0 && plan.Wake.IsZero() {
			m.allRun(t)
			return
		}
		if quiet > 50 && plan.Wake.After(m.now) { // a back-off, which can be long
			m.skip(plan.Wake.Sub(m.now))
		}
	}
	t.Fatalf("no rest after ten minutes without trouble: %+v\n%+v\nwishes: %+v\nplan: %+v", m.orders, m.reports, m.wishes, m.planNow(t))
}

// freeReserves undoes a move to a reserve. The planner never overrules that command, and the group lacks standbys while it holds.
func (m *cluster) freeReserves() {
	if slices.ContainsFunc(m.wishes, func(w model.Wish) bool { return w.State == model.Open }) {
		return
	}
	for _, u := range m.spec.Units().All {
		chosen := m.orders[u.Name].Chosen
		if slices.Contains(slices.Concat(u.StandbyOn...), chosen) && m.movedTo(u.Name, chosen) {
			m.wishes = append(m.wishes, model.Wish{ID: m.nextWish(), What: model.Move, Unit: u.Name, Member: u.Tiers[0][0], At: m.now})
		}
	}
}

func (m *cluster) allRun(t *rapid.T) {
	for _, w := range m.wishes {
		if w.State == model.Open {
			t.Fatalf("wish %d never ends: %+v", w.ID, w)
		}
	}
	for _, u := range m.spec.Units().All {
		o := m.orders[u.Name]
		if u.AtSpares != "" && !m.spare(u) {
			if o.Active != nil && m.latest(o.Active.Member.Name).member == o.Active.Member { // a process that is gone may stand there
				t.Fatalf("%s is active on a member that is no spare: %+v", u.Name, o)
			}
			continue
		}
		if len(o.Completed) == len(u.Run) {
			continue
		}
		if o.Active == nil || m.latest(o.Active.Member.Name).member != o.Active.Member {
			t.Fatalf("%s has no active: %+v", u.Name, o)
		}
		for _, want := range obedient(u, o, o.Active.Member, nil) {
			if slices.Contains(o.Completed, want.Instance.App) {
				continue
			}
			if i := m.latest(o.Active.Member.Name).instances[want.Instance]; i.runs != u.Definition {
				t.Fatalf("%s runs by a former definition, %s instead of %s", want.Instance, i.runs, u.Definition)
			}
			if r, _ := m.last(o.Active.Member, want.Instance); r.Phase != record.Running || r.Role != app.Active || r.Epoch != o.Epoch {
				t.Fatalf("%s is %+v under %+v", want.Instance, r, o)
			}
		}
		if u.AtStandby != "" {
			if lead := m.orders[model.Unit{Group: u.AtStandby, Copy: u.Name.Copy}]; o.Active.Member != lead.Standby[0] {
				t.Fatalf("%s runs at %v, and the standby is at %v", u.Name, o.Active.Member, lead.Standby[0])
			}
		} else if u.Returns && !m.movedTo(u.Name, o.Active.Member.Name) && !slices.Contains(u.Tiers[0], o.Active.Member.Name) {
			t.Fatalf("%s does not run where it should: %+v", u.Name, o.Active)
		}
	}
}

// movedTo says whether somebody has moved a unit to a member.
func (m *cluster) movedTo(unit model.Unit, member string) bool {
	return slices.ContainsFunc(m.wishes, func(w model.Wish) bool { return w.What == model.Move && w.Member == member && w.Covers(unit) })
}

// spare says whether the member of a unit that is for spares has no place of the other group.
func (m *cluster) spare(u spec.Unit) bool {
	for _, o := range m.orders {
		holds := func(member model.Member) bool { return member.Name == u.Name.Copy }
		if o.Unit.Group == u.AtSpares && (o.Active != nil && holds(o.Active.Member) || slices.ContainsFunc(o.Standby, holds)) {
			return false
		}
	}
	return true
}
