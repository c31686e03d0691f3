package agent

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

var scriptStart = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// TestScripts plays testdata/agent/*.txt on member a1/1. Their commands:
//
//	spec       the groups in YAML; members a1, b1, c1 and applications switch, meter and quick are there. It is version 1, its digest
//	           is 5ca1ab1e, and the member has said so
//	version    the next version of it, with its groups
//	order      UNIT epoch=N term=N active=a1/1@3 apps=switch standby=b1/1 previous=b1/1 kind=takeover from=b1 handover=x quiesce
//	           completed=(switch) renews=b1/1, by the latest definition
//	report     "pair/switch running active 1": what an instance's controller says, one a line; "refuses" after it: it has to start again
//	           for its configuration. Else it runs by that
//	ended      INSTANCE crashed: its controller is gone
//	lapsed     TERM: the lease term is over
//	written    the write under way is done; or failed=ERROR; or, for value=INSTANCE and dictionary=INSTANCE, all but that record,
//	           which is too large for itself or for the dictionary
//	undeclared INSTANCE EVENT: its controller went from running to idle on that event, which it should not
//	renumbered a1/2: who this member is from now on
//	pauseOver [KEY], stop, give-up (leaving, stopping or telling) [lingers]
//
// What is shown on the member itself is left out: it is what is written next.
func TestScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/agent", func(t *testing.T, path string) {
		w := &world{}
		datadriven.RunTest(t, path, w.command)
	})
}

type world struct {
	core    *agent
	rev     uint64
	pending []store.Record
	told    map[model.Instance]app.Config // that each instance was told last,
	has     map[model.Instance]app.Config // and by which it runs
}

// answer completes what an instance says with the configuration by which it runs: the latest, unless it refuses that.
func (w *world) answer(ev reported) reported {
	if i := ev.report.Instance; ev.refuses {
		ev.config = w.has[i]
	} else {
		ev.config = w.told[i]
		w.has[i] = ev.config
	}
	return ev
}

func (w *world) command(t *testing.T, d *datadriven.TestData) string {
	switch d.Cmd {
	case "spec":
		w.core = newAgent(model.Member{Name: "a1", Incarnation: 1})
		w.specify(t, d.Input, 1)
		w.pending, w.told, w.has = nil, map[model.Instance]app.Config{}, map[model.Instance]app.Config{}
		w.step(t, written{make([]store.Outcome, 1)})
		return "ok\n"
	case "version":
		return w.specify(t, d.Input, w.core.spec.Number+1)
	case "order":
		o := scriptOrder(t, d)
		if o.Renewal.Member.Name != "" {
			unit, _ := w.core.spec.Units.Find(o.Unit)
			o.Renewal.Definition = unit.Definition
		}
		w.rev++
		o.Rev = w.rev
		return w.step(t, learned{orders: []store.Order{o}})
	case "report":
		text := ""
		for line := range strings.Lines(d.Input) {
			text += w.step(t, w.answer(scriptReported(t, strings.Fields(line))))
		}
		return text
	case "ended":
		ev := ended{instance: scriptInstance(t, d.CmdArgs[0].Key)}
		if len(d.CmdArgs) > 1 {
			ev.err = errors.New(d.CmdArgs[1].Key)
		}
		return w.step(t, ev)
	case "lapsed":
		return w.step(t, lapsed{lease.Term(scriptNumber(t, d.CmdArgs[0].Key))})
	case "written":
		return w.written(t, d)
	case "pauseOver":
		ev := pauseOver{}
		if len(d.CmdArgs) > 0 {
			ev.key = d.CmdArgs[0].Key
		}
		return w.step(t, ev)
	case "renumbered":
		return w.step(t, renumbered{self: scriptMember(t, d.CmdArgs[0].Key)})
	case "undeclared":
		return w.step(t, undeclared{scriptInstance(t, d.CmdArgs[0].Key), appctrl.Edge{From: appctrl.Running, Event: d.CmdArgs[1].Key, To: appctrl.Idle}})
	case "stop":
		return w.step(t, stop{patience: 6 * time.Second})
	case "give-up":
		during := map[string]phase{"leaving": leaving, "stopping": stopping, "telling": telling}[d.CmdArgs[0].Key]
		return w.step(t, giveUp{during: during, lingers: d.HasArg("lingers")})
	default:
		d.Fatalf(t, "no command %q", d.Cmd)
		return ""
	}
}

func (w *world) specify(t *testing.T, groups string, version uint64) string {
	t.Helper()
	s := specified(t, groups)
	s.Number, s.Digest = version, "5ca1ab1e"
	return w.step(t, learned{specification: s})
}

func (w *world) written(t *testing.T, d *datadriven.TestData) string {
	if w.pending == nil {
		d.Fatalf(t, "nothing is being written")
	}
	outcomes := make([]store.Outcome, len(w.pending))
	for _, arg := range d.CmdArgs {
		for i, r := range w.pending {
			switch {
			case arg.Key == "failed":
				outcomes[i].Err = errors.New(arg.Vals[0])
			case strings.HasSuffix(r.Key, arg.Vals[0]):
				outcomes[i].Err = fmt.Errorf("storing %s: %w", r.Key, &gdict.LimitError{What: arg.Key, Key: r.Key, Size: 12, Limit: 10})
			}
		}
	}
	w.pending = nil
	return w.step(t, written{outcomes})
}

func (w *world) step(t *testing.T, ev event) string {
	var effects []effect
	w.core, effects = step(w.core, ev)
	var b strings.Builder
	for _, e := range effects {
		switch e := e.(type) {
		case show:
			continue
		case spawn:
			w.told[e.instance] = e.config
		case configure:
			w.told[e.instance] = e.config
		case write:
			if w.pending != nil {
				t.Error("two writes at once")
			}
			w.pending = e.records
			for _, r := range e.records {
				fmt.Fprintln(&b, "write", readable(r))
			}
			continue
		}
		fmt.Fprintln(&b, e)
	}
	if b.Len() == 0 {
		return "nothing\n"
	}
	return b.String()
}

// readable shows a report as people read it, and any other record as it is.
func readable(r store.Record) string {
	var report record.Report
	key, of := strings.CutPrefix(r.Key, "gendac/report/")
	if !of || r.Value == "" || json.Unmarshal([]byte(r.Value), &report) != nil {
		return r.String()
	}
	text := key + " = " + report.String()
	if report.Definition != "" {
		text += " by " + string(report.Definition)
	}
	return text
}

func parseSpec(t testing.TB, groups string) *spec.Spec {
	t.Helper()
	s, err := spec.Parse([]byte("cluster: test\nmembers: {a1: {}, b1: {}, c1: {}}\n" +
		"applications: {switch: {}, meter: {}, quick: {failover: fast}, engine: {on_failure: stop_member}}\ngroups:\n" + groups))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// specified is version 1 of a specification.
func specified(t testing.TB, groups string) *store.Specification {
	t.Helper()
	s, err := store.NewSpecification(parseSpec(t, groups))
	if err != nil {
		t.Fatal(err)
	}
	s.Number = 1
	return s
}

// started is an agent that has such a specification.
func started(t testing.TB, groups string) *agent {
	t.Helper()
	a := newAgent(model.Member{Name: "a1", Incarnation: 1})
	step(a, learned{specification: specified(t, groups)})
	return a
}

func scriptOrder(t *testing.T, d *datadriven.TestData) store.Order {
	t.Helper()
	o := store.Order{Order: &record.Order{}}
	if err := o.Unit.UnmarshalText([]byte(d.CmdArgs[0].Key)); err != nil {
		d.Fatalf(t, "%v", err)
	}
	var apps []string
	for _, arg := range d.CmdArgs[1:] {
		value := ""
		if len(arg.Vals) > 0 {
			value = arg.Vals[0]
		}
		switch arg.Key {
		case "apps":
			apps = arg.Vals
		case "epoch":
			o.Epoch = scriptNumber(t, value)
		case "term":
			o.Term = lease.Term(scriptNumber(t, value))
		case "active":
			o.Active = scriptActivation(t, value)
		case "previous":
			o.Previous = scriptActivation(t, value)
		case "standby":
			o.Standby = []model.Member{scriptMember(t, value)}
		case "renews":
			o.Renewal.Member = scriptMember(t, value)
		case "erased":
			o.Erased = true
		case "previousapps":
			o.Previous.Apps = arg.Vals
		case "quiesce":
			o.Quiesce = true
		case "completed":
			o.Completed = arg.Vals
		case "from":
			o.Active.Kind, o.Active.From = app.Takeover, value
		case "handover":
			o.Active.Handover = map[string][]byte{"switch": []byte(value)}
		default:
			d.Fatalf(t, "order: %q", arg.Key)
		}
	}
	if o.Active != nil {
		o.Active.Apps = apps
	}
	return o
}

// scriptActivation reads "a1/1@3": the member and the epoch.
func scriptActivation(t *testing.T, text string) *record.Activation {
	t.Helper()
	member, epoch, _ := strings.Cut(text, "@")
	return &record.Activation{Member: scriptMember(t, member), Epoch: scriptNumber(t, epoch)}
}

func scriptNumber(t *testing.T, text string) uint64 {
	t.Helper()
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func scriptMember(t *testing.T, text string) (m model.Member) {
	t.Helper()
	if err := m.UnmarshalText([]byte(text)); err != nil {
		t.Fatal(err)
	}
	return m
}

func scriptInstance(t *testing.T, text string) (i model.Instance) {
	t.Helper()
	if err := i.UnmarshalText([]byte(text)); err != nil {
		t.Fatal(err)
	}
	return i
}

// scriptReported reads a report, and after it "try=3 steps=1" of one that waits for others, and "refuses" of one that has to start again
// for its configuration.
func scriptReported(t *testing.T, words []string) reported {
	ev := reported{at: scriptStart}
	for len(words) > 0 {
		key, value, _ := strings.Cut(words[len(words)-1], "=")
		switch key {
		case "steps":
			ev.steps = int(scriptNumber(t, value))
		case "refuses":
			ev.refuses = true
		case "try":
			ev.attempt = scriptNumber(t, value)
		default:
			ev.report = scriptReport(t, words)
			return ev
		}
		words = words[:len(words)-1]
	}
	return ev
}

// scriptReport reads "pair/switch running active 1 err=no-disk handover=x".
func scriptReport(t *testing.T, words []string) record.Report {
	t.Helper()
	r := record.Report{Instance: scriptInstance(t, words[0])}
	for _, word := range words[1:] {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "active":
			r.Role = app.Active
		case "standby":
			r.Role = app.Standby
		case "err":
			r.Err = value
		case "handover":
			r.Handover = []byte(value)
		default:
			if epoch, err := strconv.ParseUint(key, 10, 64); err == nil {
				r.Epoch = epoch
			} else if err := r.Phase.UnmarshalText([]byte(key)); err != nil {
				t.Fatal(err)
			}
		}
	}
	return r
}
