package record

import "github.com/gendac/gendac/cluster/model"

// A Preflight is what a member has found out about an application without starting it.
type Preflight struct {
	Problem  string         `json:"problem,omitempty"` // why a start would fail; empty if nothing is known against it
	Timeouts model.Timeouts `json:"timeouts,omitzero"`
}

// CannotStart says why an application of a group would not start on the member; empty if nothing is known against it.
func (p *Program) CannotStart(group, application string) string {
	if p == nil || len(p.Unable) == 0 {
		return ""
	}
	if why := p.Unable[application]; why != "" {
		return why
	}
	return p.Unable[group+"/"+application]
}
