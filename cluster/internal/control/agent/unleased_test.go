package agent

import (
	"context"
	"errors"
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/lease"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/gdict"
)

type willingWriter struct{}

func (willingWriter) Txn(context.Context, ...gdict.Clause) (gdict.TxnResult, error) {
	return gdict.TxnResult{Rev: 7}, nil
}

// writeOf returns the write by which an active of an application tells a report, behind that of a neighbour which has stopped.
func writeOf(t *testing.T, application string, r record.Report) write {
	t.Helper()
	s, err := spec.Parse([]byte("{cluster: c, members: {a1: {}}, applications: {db: " + application + ", web: {}}, groups: [{name: db, run: [web, db]}]}"))
	if err != nil {
		t.Fatal(err)
	}
	self, unit := model.Member{Name: "a1", Incarnation: 1}, model.Unit{Group: "db"}
	a := newAgent(self)
	order := &record.Order{Unit: unit, Epoch: 1, Active: &record.Activation{Member: self, Epoch: 1, Apps: []string{"web", "db"}}}
	step(a, learned{&store.Specification{Spec: s, Units: s.Units()}, []store.Order{{Order: order, Term: 1}}})
	a.outbox.busy = true // so that both reports wait for the next write
	step(a, reported{report: record.Report{Instance: model.Instance{Unit: unit, App: "web"}, Phase: record.Idle, Epoch: 1}})
	r.Instance, r.Epoch = model.Instance{Unit: unit, App: "db"}, 1
	step(a, reported{report: record.Report{Instance: r.Instance, Phase: record.Running, Role: app.Active, Epoch: 1}})
	step(a, reported{report: r})
	_, effects := step(a, written{make([]store.Outcome, len(a.outbox.sent))})
	for _, e := range effects {
		if w, is := e.(write); is && len(w.records) == 2 {
			return w
		}
	}
	t.Fatalf("no write of both reports: %v", effects)
	return write{}
}

func TestAMemberThatResumesDoesNotReplaceTheReportOfItsGuard(t *testing.T) {
	const service = "{command: [db], on_stop: [unmount]}"
	for name, c := range map[string]struct {
		application string
		report      record.Report
		waits       bool
	}{
		"it still runs":      {service, record.Report{Phase: record.Running, Role: app.Active}, true},
		"it is demoted":      {service, record.Report{Phase: record.Quiescing, Role: app.Active}, true},
		"it stops":           {service, record.Report{Phase: record.Stopping}, true},
		"its stop failed":    {service, record.Report{Phase: record.Stopping, Role: app.Active, StopFailed: true}, false},
		"it has stopped":     {service, record.Report{Phase: record.Quiesced, Role: app.Active}, false},
		"it stands by":       {service, record.Report{Phase: record.Running, Role: app.Standby}, false},
		"a kill would do it": {"{command: [db]}", record.Report{Phase: record.Stopping, Role: app.Active}, false},
	} {
		w := writeOf(t, c.application, c.report)
		for present := range lease.Term(3) { // no lease, that of the activation, and a later one
			got := w.store(t.Context(), willingWriter{}, func(term lease.Term) bool { return term != 0 && term == present })
			waits := errors.Is(got[1].Err, errTermOver)
			if got[0].Rev != 7 || waits != (c.waits && present != 1) || waits == (got[1].Rev == 7) {
				t.Errorf("%s, in term %d: %v", name, present, got)
			}
		}
	}
}
