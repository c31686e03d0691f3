package roles

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/model"
)

type member struct {
	*Source
	states map[model.Unit]State
	looks  int
}

func newMember() *member {
	m := &member{states: map[model.Unit]State{}}
	m.Source = NewSource(
		func(u model.Unit) State { m.looks++; return m.states[u] },
		func() []model.Unit { return slices.Collect(maps.Keys(m.states)) })
	return m
}

func (m *member) set(group string, role app.Role, epoch uint64) {
	u := model.Unit{Group: group}
	m.states[u] = State{Unit: u, Held: true, Role: role, Epoch: epoch}
	m.Touch(u)
}

func expect(t *testing.T, w *Watch, want string) {
	t.Helper()
	if len(w.Changed()) == 0 {
		t.Fatalf("no signal, want %s", want)
	}
	<-w.Changed()
	if got := fmt.Sprint(w.Take()); got != want {
		t.Fatalf("got %s, want %s", got, want)
	}
}

func TestASlowReaderGetsTheLatestStateOfWhatChanged(t *testing.T) {
	m := newMember()
	m.set("b", app.Standby, 1)
	m.set("a", app.Active, 1)
	w := m.Watch()
	expect(t, w, "[a active, epoch 1 b standby, epoch 1]")
	m.looks = 0
	m.set("b", app.Active, 2)
	m.set("b", app.Active, 3)
	expect(t, w, "[b active, epoch 3]")
	if m.looks != 1 {
		t.Errorf("%d looks for the change of one unit", m.looks)
	}
	a := model.Unit{Group: "a"}
	m.states[a] = State{Unit: a}
	m.TouchAll()
	expect(t, w, "[a has no role here]")
	if got := fmt.Sprint(w.Held()); got != "[b active, epoch 3]" {
		t.Errorf("held: %s", got)
	}
}

func TestTheEndOfTheMemberEndsAllRolesAndWatches(t *testing.T) {
	m := newMember()
	m.set("a", app.Active, 1)
	w, closed := m.Watch(), m.Watch()
	expect(t, w, "[a active, epoch 1]")
	expect(t, closed, "[a active, epoch 1]")
	closed.Close()
	m.Close()
	expect(t, w, "[a has no role here]")
	late := m.Watch()
	expect(t, late, "[]")
	for _, w := range []*Watch{w, closed, late} {
		if _, open := <-w.Changed(); open {
			t.Error("a signal after the end")
		}
		w.Close()
	}
}

func TestAReaderThatWakesFirstSeesTheEndOfTheLease(t *testing.T) {
	m, term := newMember(), lease.Term(1)
	m.Term = func() lease.Term { return term }
	m.set("a", app.Active, 1)
	w := m.Watch()
	expect(t, w, "[a active, epoch 1]")
	term = 0
	clear(m.states)
	if got := w.Take(); len(got) != 1 || got[0].Held {
		t.Errorf("after the lease: %v", got)
	}
}
