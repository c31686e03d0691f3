package record

import (
	"maps"
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
)

// A Program is what the process of a member can run. Only Unable, Advice and Unproven change while the process runs.
type Program struct {
	Version  string   `json:"version,omitempty"`  // as its build has it, for people
	Apps     []string `json:"apps,omitempty"`     // the names under which applications are registered, sorted
	More     bool     `json:"more,omitempty"`     // there are others that Apps has no room for
	Commands bool     `json:"commands,omitempty"` // it runs every application that has a command
	Features []string `json:"features,omitempty"` // what it knows beyond release 0969cec, such as fields of the specification

	Unable map[string]string         `json:"unable,omitempty"` // why a start would fail, by application or group/application; see CannotStart
	Advice map[string]model.Timeouts `json:"advice,omitempty"` // by provider:agent

	GuardDir GuardDir `json:"guard_dir,omitzero"` // zero if the program starts commands in a way of its own

	// Unguarded is true if the process has no guard, so that its death costs the lease. Release 0.8 does not say so.
	Unguarded bool `json:"unguarded,omitempty"`

	// Unproven is true until the process has shown that its release works. Meanwhile other members are chosen first.
	Unproven bool `json:"unproven,omitempty"`
}

// maxApps is how many applications a Program names: every leader keeps it for every member.
const maxApps = 500

// NewProgram describes this process.
func NewProgram(apps app.Registry, commands bool) *Program {
	p := &Program{Apps: slices.Sorted(maps.Keys(apps)), Commands: commands}
	if p.More = len(p.Apps) > maxApps; p.More {
		p.Apps = p.Apps[:maxApps]
	}
	p.Version, _ = model.Build()
	return p
}

// Runs says whether the program can run an application, which has a command or is code. A nil Program, of a member that has not
// said anything yet, counts as able.
func (p *Program) Runs(application string, command bool) bool {
	if p == nil || p.More || command && p.Commands {
		return true
	}
	_, registered := slices.BinarySearch(p.Apps, application)
	return registered
}
