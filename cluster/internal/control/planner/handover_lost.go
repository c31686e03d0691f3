package planner

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// handoverLoss returns what the move of an activation has lost, while these wishes are known. OS processes hand nothing over.
func handoverLoss(p progress, last *record.Activation, defined map[string]spec.Application, wishes []model.Wish) (loss record.HandoverLoss) {
	for _, name := range p.works(p.of.runOf(last)) {
		switch r, reported := p.of.report(last.Member, name, last.Epoch); {
		case defined[name].Guarded() || r.HandoverUnused:
		case !reported || !r.Phase.Over():
			loss.Why = last.Member.Name + " was lost before " + name + " had stopped"
		case r.Err != "" && (r.Phase != record.Quiesced || strings.Contains(r.Err, "handover")):
			loss.Why = record.OneLine(name + ": " + r.Err)
		}
	}
	for _, w := range wishes {
		if loss.Why != "" && w.State == model.Open {
			loss.Wish = max(loss.Wish, w.ID)
		}
	}
	if loss.Wish == 0 { // no command waits to be told
		return record.HandoverLoss{}
	}
	return loss
}

// droppedHandovers returns a step for each handover that is lost when next replaces the last activation of the stored order, or when
// the unit stops with what it has kept.
func droppedHandovers(stored progress, next *record.Activation, kept *record.Kept) (steps []model.Step) {
	last := stored.last()
	if last == nil || last == next {
		return nil
	}
	var passedOn map[string][]byte
	if next != nil {
		passedOn = next.Handover
	} else if kept != nil {
		passedOn = kept.Handover
	}
	drop := func(name string, state []byte, why string) {
		if len(state) > 0 {
			steps = append(steps, model.Step{Unit: stored.of.name, What: fmt.Sprintf("the handover of %s, %d bytes", name, len(state)), Why: why})
		}
	}
	for _, name := range stored.of.runOf(last) {
		r, answered := stored.of.report(last.Member, name, last.Epoch)
		isUnused := !answered || r.HandoverUnused || r.Phase == record.Starting
		switch {
		case len(passedOn[name]) == 0 && isUnused:
			drop(name, last.Handover[name], last.Member.Name+" was given it, and has not reported that it runs")
		case next != nil && next.Epoch > last.Epoch && !slices.Contains(stored.of.runOf(next), name):
			drop(name, passedOn[name], "the unit no longer has that application")
		}
	}
	return steps
}

// withLosses returns a wish that has just been done, with the handovers that its moves have lost. It stays done, because a drain has to hold.
func withLosses(w model.Wish, covered iter.Seq[*unit]) model.Wish {
	empties := w.What.Empties() || w.What == model.Bar
	if !empties && !w.What.Moves() && w.What != model.Rebalance && w.What != model.Halt {
		return w
	}
	var units []string
	var why string
	for u := range covered {
		if kept := u.order.Kept; kept != nil && kept.Loss.Wish >= w.ID && (w.What == model.Halt || (empties && u.order.Last == w.Member)) {
			units, why = append(units, u.name.String()), kept.Loss.Why
		}
		a := u.order.Active
		if a == nil || a.Loss.Wish < w.ID {
			continue
		}
		hasArrived := w.What == model.Move && a.Member.Name == w.Member // also by a move that was under way already
		if (empties && a.From == w.Member) || hasArrived || u.order.Wish == w.ID {
			units, why = append(units, u.name.String()), a.Loss.Why
		}
	}
	if len(units) > 0 {
		w.Code, w.Reason = model.HandoverLost, fmt.Sprintf("the handover of %s is lost: %s", listed(units), why)
	}
	return w
}
