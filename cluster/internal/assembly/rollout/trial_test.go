package rollout

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

func TestWhatARevisionHasToProve(t *testing.T) {
	now := time.Unix(1000, 0)
	calls := func(c Calls) map[string]Calls { return map[string]Calls{"till": c} }
	history := func(h History) map[string]History { return map[string]History{"till": h} }
	heard := func(ago time.Duration) map[string]History { return history(History{outageAt: now.Add(-ago)}) }
	had := func(c Calls) map[string]History { return history(History{}.after(now, c, peerSigns{})) }
	all := func(kind outcome.Kind) map[string]Calls {
		r := outcome.Report{Callers: outcome.Verdict{Code: outcome.Failing, Keys: 9}}
		r.Callers.Counts[kind] = 50
		return calls(Calls{}.With(r, now))
	}
	before := func(kind outcome.Kind) []outcome.Sign {
		counts := all(kind)["till"].Counts
		return []outcome.Sign{{Member: "old", Group: "till", Failing: counts, Crashes: counts[outcome.Crashed]}}
	}
	retried := history(History{Blame: Retried})
	onOld, onTwin, onBoth := []Complaint{{Member: "old", Group: "till"}}, []Complaint{{Member: "twin", Group: "till"}}, []Complaint{{Member: "old", Group: "till"}, {Member: "twin", Group: "till"}}
	unwritable := func(d time.Duration) map[string]Calls {
		return calls(Calls{Total: 100, Failed: 3, StoreWhy: "denied", StoreFailingFor: d})
	}
	failing, till := calls(Calls{Why: "panic", FailingFor: time.Minute}), map[string]bool{"till": true}
	for name, c := range map[string]struct {
		on, active, failed    string
		ranFor                time.Duration
		oldIsGone             bool
		oldHasNoLabel         bool
		facts                 Trial
		unproven, died, lacks bool // of the active, of the active, and of this program
		want                  string
	}{
		"the unit is on the old revision":   {on: "[worker]", active: "old", ranFor: time.Hour, want: "move"},
		"it has just started here":          {on: "[worker]", active: "self", ranFor: time.Second, want: "wait"},
		"it has run here":                   {on: "[worker]", active: "self", ranFor: time.Minute},
		"it has run on this revision":       {on: "[worker]", active: "twin", ranFor: time.Minute},
		"it has failed on this revision":    {on: "[worker]", active: "old", failed: "twin", want: "fail"},
		"it has failed on the old revision": {on: "[worker]", failed: "old"},
		"no other revision runs":            {on: "[worker]", failed: "self", oldIsGone: true},
		"this member may not run it":        {on: "[other]", active: "old"},
		"it would go back to a better tier": {on: "[other, worker]", active: "far"},

		"its process has died":              {active: "twin", ranFor: time.Minute, died: true, want: "wait"},
		"one death":                         {active: "old", facts: Trial{Deaths: 1}, want: "move"},
		"two deaths":                        {active: "old", facts: Trial{Deaths: 2}, want: "fail"},
		"few calls so far":                  {active: "self", ranFor: 5 * time.Second, facts: Trial{Calls: calls(Calls{Total: 9})}, want: "wait"},
		"many calls, for a short time":      {active: "self", ranFor: 5 * time.Second, facts: Trial{Calls: calls(Calls{Total: 100})}, want: "wait"},
		"an earlier process has failed":     {active: "old", failed: "former self", want: "move"},
		"no call has ended yet":             {active: "self", ranFor: quietFor, facts: Trial{Calls: calls(Calls{Waiting: 1})}, want: "wait"},
		"one crash":                         {active: "self", ranFor: quietFor, facts: Trial{Calls: calls(Calls{Total: 100, Crashes: 1})}, want: "wait"},
		"new crashes":                       {active: "self", ranFor: quietFor, facts: Trial{Calls: calls(Calls{Total: 100, Crashes: 3})}, want: "return"},
		"old crashes":                       {active: "self", ranFor: quietFor, facts: Trial{Calls: calls(Calls{Total: 100, Crashes: 3}), Signs: before(outcome.Crashed)}},
		"callers fare no worse":             {active: "self", ranFor: quietFor, facts: Trial{Calls: all(outcome.Retryable), Signs: before(outcome.Retryable), Failing: onOld}},
		"callers fare worse":                {active: "self", ranFor: time.Hour, facts: Trial{Calls: all(outcome.Broken), Signs: before(outcome.Retryable), Failing: onOld}, want: "wait"},
		"a store hides how they fare":       {active: "self", ranFor: time.Hour, facts: Trial{Calls: all(outcome.Broken), Signs: before(outcome.Broken), Failing: onOld, Histories: had(Calls{StoreWhy: "down"})}, want: "wait"},
		"the returned canary crashes too":   {active: "old", facts: Trial{Calls: calls(Calls{}), Histories: had(Calls{Crashes: 3}), Signs: before(outcome.Crashed)}, want: "move"},
		"a twin waits for a provider":       {active: "twin", ranFor: time.Hour, facts: Trial{Failing: []Complaint{{Member: "twin", Group: "till", Blameless: true}}}},
		"a twin has just got the unit":      {active: "twin", ranFor: 5 * time.Second, facts: Trial{Calls: calls(Calls{})}, want: "wait"},
		"many calls, and few fail":          {active: "self", ranFor: 5 * time.Second, facts: Trial{Calls: calls(Calls{Total: 100, Failed: 3})}, want: "wait"},
		"the store begins to fail":          {active: "self", ranFor: time.Hour, facts: Trial{Calls: unwritable(quietFor)}, want: "wait"},
		"the store fails":                   {active: "self", ranFor: time.Hour, facts: Trial{Calls: unwritable(doubtFor)}, want: "return"},
		"the store fails everywhere":        {active: "self", ranFor: time.Hour, facts: Trial{Calls: unwritable(doubtFor), Failing: onOld}, want: "wait"},
		"no traffic":                        {active: "self", ranFor: quietFor, facts: Trial{Calls: calls(Calls{})}},
		"the only call failed":              {active: "self", ranFor: quietFor, facts: Trial{Calls: calls(Calls{Total: 1, Failed: 1})}, want: "wait"},
		"one bad key":                       {active: "self", ranFor: doubtFor, facts: Trial{Calls: calls(Calls{Total: 90, Failed: 80})}},
		"calls fail":                        {active: "self", ranFor: time.Hour, facts: Trial{Calls: failing}, want: "return"},
		"calls begin to fail":               {active: "self", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{Why: "panic"})}, want: "wait"},
		"calls fail everywhere":             {active: "self", ranFor: time.Hour, facts: Trial{Calls: failing, Failing: []Complaint{{Member: "old", Group: "till"}}}, want: "wait"},
		"calls have just failed everywhere": {active: "self", ranFor: time.Hour, facts: Trial{Calls: failing, Histories: heard(30 * time.Second)}, want: "wait"},
		"an outage is long over":            {active: "self", ranFor: time.Hour, facts: Trial{Calls: failing, Histories: heard(doubtFor)}, want: "return"},
		"rare calls all fail":               {active: "self", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{Total: 2, Failed: 2, FailedKeys: 2})}, want: "wait"},
		"calls have failed":                 {active: "old", facts: Trial{Histories: history(History{Blame: Refuted})}, want: "fail"},
		"calls fail on a twin":              {active: "twin", ranFor: time.Hour, facts: Trial{Failing: []Complaint{{Member: "twin", Group: "till"}}}, want: "wait"},
		"a twin is on trial":                {active: "twin", ranFor: quietFor, unproven: true, facts: Trial{Calls: calls(Calls{})}, want: "wait"},
		"a twin has passed":                 {active: "twin", ranFor: quietFor, facts: Trial{Calls: calls(Calls{})}},
		"only the file is new":              {active: "twin", ranFor: time.Hour, facts: Trial{File: OwnFile{Digest: "new", IsPending: true}}, want: "move"},
		"a kind is forgotten":               {active: "old", lacks: true, facts: Trial{File: OwnFile{Lacks: till}}, want: "fail"},
		"a kind is rolled back":             {active: "old", lacks: true, facts: Trial{File: OwnFile{Lacks: till, IsFormer: true}}},
		"a hook is changed":                 {active: "old", facts: Trial{File: OwnFile{Untried: till}}, want: "move"},
		"a hook is rolled back":             {active: "old", facts: Trial{File: OwnFile{Untried: till, IsFormer: true}}},
		"a hook is repaired":                {active: "old", failed: "old", facts: Trial{File: OwnFile{Untried: till}}},

		"a move has stalled everywhere":    {active: "self", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{Total: 100, StoreWhy: "stalled"}), Failing: onOld}},
		"no write was tried lately":        {active: "self", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{Total: 100, StoreWhy: "denied"})}, want: "wait"},
		"a denial outlasts an outage":      {active: "self", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{Total: 100, StoreWhy: "denied"}), Histories: heard(time.Second)}, want: "wait"},
		"callers pause after panics":       {active: "self", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{}), Histories: had(Calls{Why: "panic"})}, want: "wait"},
		"callers pause after denials":      {active: "self", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{}), Histories: had(Calls{StoreWhy: "denied", Failed: 1})}, want: "wait"},
		"an outage had no callers":         {active: "self", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{}), Histories: had(Calls{StoreWhy: "down"})}},
		"a proven twin fails too":          {active: "self", ranFor: time.Hour, facts: Trial{Calls: failing, Failing: onTwin}, want: "wait"},
		"an unproven twin fails too":       {active: "self", ranFor: time.Hour, unproven: true, facts: Trial{Calls: failing, Failing: onTwin}, want: "return"},
		"only the old revision works":      {active: "old", facts: Trial{Calls: failing, Failing: onTwin}, want: "fail"},
		"a twin's trial is in an outage":   {active: "twin", ranFor: time.Hour, unproven: true, facts: Trial{Calls: calls(Calls{}), Failing: onBoth}, want: "wait"},
		"a proven twin is in an outage":    {active: "twin", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{}), Failing: onBoth}},
		"calls fail beside a proven twin":  {active: "twin", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{Why: "panic"})}, want: "wait"},
		"a returned canary still fails":    {active: "old", facts: Trial{Histories: history(History{Blame: Excused}), Failing: onOld}, want: "wait"},
		"a second trial begins":            {active: "old", facts: Trial{Histories: retried}, want: "move"},
		"a second trial has no traffic":    {active: "self", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{}), Histories: retried}, want: "wait"},
		"a second trial is young":          {active: "self", ranFor: quietFor, facts: Trial{Calls: calls(Calls{Total: 100}), Histories: retried}, want: "wait"},
		"a second trial has worked":        {active: "self", ranFor: doubtFor, facts: Trial{Calls: calls(Calls{Total: 1}), Histories: retried}},
		"no haven is left":                 {active: "self", oldIsGone: true, facts: Trial{Histories: history(History{Blame: Refuted})}},
		"no alarm can have arrived yet":    {active: "twin", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{}), Began: now}, want: "wait"},
		"no alarm is about its group":      {active: "twin", ranFor: time.Hour, facts: Trial{Began: now}},
		"no alarm, and so no start of one": {active: "self", ranFor: time.Hour, facts: Trial{Calls: calls(Calls{FailingFor: time.Hour, StoreFailingFor: time.Hour})}},
		"another group fails on a twin":    {active: "twin", ranFor: time.Hour, facts: Trial{Failing: []Complaint{{Member: "twin", Group: "cart"}}}},
		"a twin that failed is gone":       {active: "self", ranFor: time.Hour, died: true, facts: Trial{Failing: onTwin}},
		"a twin fails outside a rollout":   {active: "twin", ranFor: time.Hour, oldHasNoLabel: true, facts: Trial{Failing: onTwin}},
	} {
		file, err := spec.Parse([]byte("cluster: shop\nmember_types: {worker: {open: true}, other: {open: true}}\napplications: {till: {}}\n" +
			"groups: [{name: till, run: [till], on: " + cmp.Or(c.on, "[worker]") + "}]"))
		if err != nil {
			t.Fatal(err)
		}
		of := func(openType, revision string) spec.Member {
			return spec.Member{Type: openType, Labels: map[string]string{RevisionLabel: revision}}
		}
		old := of("worker", "a")
		if c.oldHasNoLabel {
			old.Labels = nil
		}
		s := file.With(map[string]spec.Member{"old": old, "far": of("other", "a"), "self": of("worker", "b"), "twin": of("worker", "b")})
		unit, active := s.Units().All[0].Name, model.Member{Name: c.active, Incarnation: 1}
		order := &record.Order{Unit: unit}
		records := store.View{Orders: map[model.Unit]store.Order{unit: {Order: order}}}
		records.Members = map[model.Member]store.MemberRecord{}
		for name, isUp := range map[string]bool{"old": !c.oldIsGone, "twin": !c.died, "self": true} {
			if m := (model.Member{Name: name, Incarnation: 1}); isUp {
				records.Membership.Members = append(records.Membership.Members, record.MemberStatus{Member: m, State: model.Up})
				records.Members[m] = store.MemberRecord{Member: m, File: "old", Program: &record.Program{More: !c.lacks, Unproven: c.unproven}}
			}
		}
		if c.active != "" {
			order.Active = &record.Activation{Member: active, Apps: []string{"till"}}
			records.Reports = []*record.Report{{Member: active, Instance: model.Instance{Unit: unit, App: "till"}, Role: app.Active, Phase: record.Running, Since: now.Add(-c.ranFor)}}
		}
		if c.failed != "" {
			order.Failures = []record.Failure{{Member: model.Member{Name: strings.TrimPrefix(c.failed, "former "), Incarnation: 1 - uint64(strings.Count(c.failed, "former"))}, Err: "exit status 1"}}
		}
		got := ""
		trial := c.facts
		trial.Self, trial.Now, trial.Spec, trial.Units, trial.Records = "self", now, s, s.Units(), records
		doubts, histories := trial.Doubts()
		if len(trial.Signs) == 0 && trial.Histories["till"].Blame != Unblamed && histories["till"].Blame == Unblamed { // only a sign can forgive
			t.Errorf("%s: the history is forgotten", name)
		}
		for _, d := range doubts {
			switch {
			case d.Move == unit:
				got = "move"
			case len(d.Havens) > 0:
				got = "return"
			case d.Failed:
				got = "fail"
			default:
				got = "wait"
			}
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
