package model

import "time"

// Timeouts are what an OCF agent advertises for its actions. Zero is no advice.
type Timeouts struct {
	Start   time.Duration `json:"start,omitempty"`
	Stop    time.Duration `json:"stop,omitempty"`
	Monitor time.Duration `json:"monitor,omitempty"`
}

// Longest returns the longer of each timeout.
func (t Timeouts) Longest(other Timeouts) Timeouts {
	return Timeouts{max(t.Start, other.Start), max(t.Stop, other.Stop), max(t.Monitor, other.Monitor)}
}

// A Preflight is what a member has found out about an application without starting it.
type Preflight struct {
	Problem  string   `json:"problem,omitempty"` // why a start would fail; empty if nothing is known against it
	Timeouts Timeouts `json:"timeouts,omitzero"`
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
