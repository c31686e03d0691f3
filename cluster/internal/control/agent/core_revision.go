package agent

import (
	"reflect"
	"slices"

	"github.com/gendac/gendac/cluster/spec"
)

// Proven tells the agent whether its process has shown that its release works: see model.Program.Unproven.
type Proven bool

func (Proven) event() {}

func (a *agent) takeProof(isProven Proven) {
	program := *a.program
	program.Unproven = !bool(isProven)
	a.news = a.news || (a.spec != nil && program.Unproven != a.program.Unproven)
	a.program = &program
}

// startsAs reports whether the controllers of a place can stay for the present definition of its unit. With Config.Revision, one definition
// may stand for different commands, as when an apply has overtaken the member's own file.
func (a *agent) startsAs(p *place, unit spec.Unit) bool {
	differs := func(name string) bool {
		was, is := p.defined[name], a.spec.Spec.Applications[name]
		was.Config, was.Failover, was.OnFailure = is.Config, is.Failover, is.OnFailure
		return !reflect.DeepEqual(was, is)
	}
	isAmended := a.hasRevision && unit.Services == nil && slices.ContainsFunc(unit.Run, differs)
	return unit.StartsAs(p.unit.Rules) && !isAmended
}
