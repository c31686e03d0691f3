package agent

import (
	"maps"
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// inspected is what the preflights of a specification have found.
type inspected struct {
	of     *store.Specification
	unable map[string]string         // see record.Program
	advice map[string]model.Timeouts // likewise
}

func (inspected) event() {}

// takeFindings tells the cluster what this member cannot start, and goes on with the orders that have waited for an agent's advice.
func (a *agent) takeFindings(ev inspected) {
	if ev.of != a.spec {
		return
	}
	program := *a.program
	program.Unable, program.Advice = ev.unable, map[string]model.Timeouts{}
	maps.Copy(program.Advice, a.program.Advice) // an instance of an earlier specification may still run by it
	maps.Copy(program.Advice, ev.advice)
	a.news = a.news || !maps.Equal(program.Unable, a.program.Unable) || !maps.Equal(program.Advice, a.program.Advice)
	a.program, a.inspected = &program, ev.of
	waiting := slices.SortedFunc(maps.Keys(a.unadvised), model.Unit.Compare)
	a.unadvised = nil
	for _, unit := range waiting {
		if p := a.places[unit]; p != nil {
			a.obey(p.order)
		}
	}
}

// awaitsAdvice says whether an instance cannot get its controller yet, because the timeouts of an agent in its unit are not known.
func (a *agent) awaitsAdvice(i *instance) bool {
	p := i.place
	if !a.preflights || a.inspected == a.spec {
		return false
	}
	unknown := slices.ContainsFunc(p.unit.Run, func(name string) bool {
		_, known := a.program.Advice[p.defined[name].OCF]
		return p.defined[name].OCF != "" && !known
	})
	if unknown {
		if a.unadvised == nil {
			a.unadvised = map[model.Unit]bool{}
		}
		a.unadvised[p.unit.Name] = true
	}
	return unknown
}

// advised returns a definition with the timeouts that hold on this member.
func (a *agent) advised(definition spec.Application) spec.Application {
	if a.program == nil {
		return definition
	}
	return definition.ExpandedWith(a.program.Advice[definition.OCF])
}
