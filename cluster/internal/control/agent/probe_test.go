package agent

import (
	"errors"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A probing is an agent on a1 with one running instance that has a probe.
type probing struct {
	agent *agent
	watch *watch
	order record.Order
}

func newProbing(t *testing.T, role app.Role) *probing {
	t.Helper()
	s, err := spec.Parse([]byte("cluster: c\nmembers: {a1: {}, b1: {}}\napplications: {db: {probe: {}}}\ngroups: [{name: db, run: [db], standby: 1}]"))
	if err != nil {
		t.Fatal(err)
	}
	self, other := model.Member{Name: "a1", Incarnation: 1}, model.Member{Name: "b1", Incarnation: 1}
	active, standby := self, other
	if role == app.Standby {
		active, standby = other, self
	}
	name := model.Instance{Unit: model.Unit{Group: "db"}, App: "db"}
	p := &probing{agent: newAgent(self)}
	p.order = record.Order{Unit: name.Unit, Epoch: 1, Active: &record.Activation{Member: active, Epoch: 1, Apps: []string{"db"}}, Standby: []model.Member{standby}}
	step(p.agent, learned{specification: &store.Specification{Spec: s, Units: s.Units()}})
	p.tell(record.Service{})
	step(p.agent, reported{report: record.Report{Instance: name, Phase: record.Running, Role: role, Epoch: 1}})
	p.watch = p.agent.instance(name).watch
	p.answer(probed{}) // the call that began before the instance ran
	return p
}

func (p *probing) tell(s record.Service) {
	o := p.order
	o.Service = &s
	step(p.agent, learned{orders: []store.Order{{Order: &o, Term: 1}}})
}

// answer ends the call under way, begins the next, and says whether the instance is to crash.
func (p *probing) answer(ev probed) (crashes bool) {
	ev.watch = p.watch
	_, effects := step(p.agent, ev)
	for _, e := range effects {
		if _, is := e.(crash); is {
			crashes = true
		}
	}
	step(p.agent, probeDue{p.watch, p.watch.timer})
	return crashes
}

func finds(role app.Found) probed { return probed{result: app.Probe{Role: role}} }

func TestOnlyAProbeThatBeginsAfterASurveyAnswersIt(t *testing.T) {
	p := newProbing(t, app.Standby)
	p.tell(record.Service{Survey: record.Survey{Number: 1, For: record.AfterEnd}})
	for want := range uint64(2) {
		p.answer(finds(app.FoundStandby))
		if got := p.watch.told.Survey; got != want {
			t.Errorf("answers survey %d, want %d", got, want)
		}
	}
	p.tell(record.Service{Survey: record.Survey{Number: 2, For: record.AfterEnd}})
	p.answer(probed{pending: true, err: errors.New("too slow")})
	if got := p.watch.told; got.Survey != 2 || got.Role != "" {
		t.Errorf("a call that hangs holds the survey up: %+v", got)
	}
}

func TestAnActiveCrashesWhenItHasLeftItsRoleOrLostItsData(t *testing.T) {
	active, standby, unknown := finds(app.FoundActive), finds(app.FoundStandby), probed{err: errors.New("no answer")}
	at := func(database string, position uint64) probed {
		return probed{result: app.Probe{Role: app.FoundActive, Database: database, History: "h1", Position: position, HasPosition: true}}
	}
	for name, c := range map[string]struct {
		answers []probed
		crashes bool // at the last answer, and at no other
	}{
		"another role twice":    {[]probed{active, standby, standby}, true},
		"not twice in a row":    {[]probed{active, standby, active, standby}, false},
		"it was never active":   {[]probed{standby, standby, standby}, false},
		"its role is not known": {[]probed{active, unknown, unknown, unknown}, false},
		"another database":      {[]probed{at("x", 9), at("y", 9)}, true},
		"a lower position":      {[]probed{at("x", 9), at("x", 9), at("x", 8)}, true},
	} {
		p := newProbing(t, app.Active)
		p.tell(record.Service{Marks: map[string]record.Mark{"db": {Database: "x"}}})
		for i, answer := range c.answers {
			if crashes := p.answer(answer); crashes != (c.crashes && i == len(c.answers)-1) {
				t.Errorf("%s: crashes at answer %d: %v", name, i, crashes)
			}
		}
	}
}

func TestAStandbyThatWasFoundActiveIsDeposedAndStartsAgain(t *testing.T) {
	p := newProbing(t, app.Standby)
	p.answer(finds(app.FoundActive))
	if !p.watch.call.deposes {
		t.Fatal("it is not deposed")
	}
	if !p.answer(probed{}) {
		t.Error("it goes on as a standby of a history that it has left")
	}
}

func TestAStrayThatCannotBeDemotedStaysOneUntilAProbeAnswers(t *testing.T) {
	p, failure := newProbing(t, app.Standby), probed{err: errors.New("too many clients")}
	p.answer(finds(app.FoundActive))
	p.answer(failure) // the demote
	p.answer(failure) // the next probe
	if got := p.watch.found.Role; got != app.FoundActive {
		t.Fatalf("after a failed probe its role is %q", got)
	}
	p.answer(failure)
	p.answer(finds(app.FoundStopped))
	if got := p.watch.found.Role; got != app.FoundStopped {
		t.Errorf("after an answer its role is %q", got)
	}
}
