package planner

import (
	"slices"
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

func TestWhichHandoversCountAsDropped(t *testing.T) {
	holder, state := model.Member{Name: "a1"}, map[string][]byte{"till": {1}}
	given := &record.Activation{Member: holder, Epoch: 2, Apps: []string{"till"}, Handover: state}
	for name, c := range map[string]struct {
		report    record.Report
		next      *record.Activation
		isDropped bool
	}{
		"it has run":                 {report: record.Report{Epoch: 2, Phase: record.Running}},
		"it has not heard of it":     {report: record.Report{Epoch: 1, Phase: record.Running}, isDropped: true},
		"its start is tried again":   {report: record.Report{Epoch: 2, Phase: record.Starting, Err: "no"}, isDropped: true},
		"its start has failed":       {report: record.Report{Epoch: 2, Phase: record.Failed, HandoverUnused: true}, isDropped: true},
		"the next one gets it":       {record.Report{Epoch: 2, HandoverUnused: true}, &record.Activation{Epoch: 3, Apps: given.Apps, Handover: state}, false},
		"the application is renamed": {record.Report{Epoch: 2, Phase: record.Quiesced}, &record.Activation{Epoch: 3, Apps: []string{"shop"}, Handover: state}, true},
	} {
		c.report.Member, c.report.Instance.App = holder, "till"
		u := &unit{order: record.Order{Active: given}, reports: []record.Report{c.report}}
		if steps := droppedHandovers(u.stored(nil), c.next, nil); (len(steps) == 1) != c.isDropped {
			t.Errorf("%s: %v", name, steps)
		}
	}
}

func TestAMoveHearsOfTheLossOfARebalanceThatItHasWaitedFor(t *testing.T) {
	moved := &unit{order: record.Order{Active: &record.Activation{
		Member: model.Member{Name: "b1"}, From: "a1", Loss: record.HandoverLoss{Wish: 2, Why: "it hangs"},
	}}}
	for id, hasWaited := range map[uint64]bool{2: true, 3: false} {
		w := withLosses(model.Wish{ID: id, What: model.Move, Member: "b1"}, slices.Values([]*unit{moved}))
		if (w.Code == model.HandoverLost) != hasWaited {
			t.Errorf("wish %d: %+v", id, w)
		}
	}
}
