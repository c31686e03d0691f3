package spec

import (
	"fmt"
	"slices"
)

// Restart says after which end an active application is started again.
type Restart string

const (
	// Permanent applications are started again after any end.
	Permanent Restart = "permanent"
	// Transient applications are restarted after a crash, but not after they have finished.
	Transient Restart = "transient"
	// Temporary applications are never restarted.
	Temporary Restart = "temporary"
)

// OnFailure says what follows when an application has failed on a member, after its restarts.
type OnFailure string

const (
	// MoveUnit moves the application's unit to another member.
	MoveUnit OnFailure = "move"
	// StopMember makes the member hand over all units and exit.
	StopMember OnFailure = "stop_member"
)

// checkLife checks what concerns the beginning and the end of an application.
func (a Application) checkLife(field string) error {
	if !slices.Contains([]Restart{Permanent, Transient, Temporary}, a.Restart) {
		return &Error{Field: field + ".restart", Value: string(a.Restart), Problem: "none of permanent, transient and temporary"}
	}
	if a.OnFailure != MoveUnit && a.OnFailure != StopMember {
		return &Error{Field: field + ".on_failure", Value: string(a.OnFailure), Problem: "neither move nor stop_member"}
	}
	return a.checkStopFailure(field)
}

// phases checks the phases in which the applications of a group start together.
func (c *groupCheck) phases(g *Group) error {
	if err := g.checkOrdered(); err != nil {
		return err
	}
	for i, name := range g.Phases {
		field := fmt.Sprintf("phases[%d]", i)
		if err := checkName(field, name); err != nil {
			return err
		}
		if slices.Contains(g.Phases[:i], name) {
			return &Error{Field: field, Value: name, Problem: "stands here twice"}
		}
	}
	for _, app := range c.resolve(g.Run) {
		if len(g.Phases) > 0 && c.Applications[app].Guarded() {
			return &Error{Field: "phases", Problem: app + " is an OS process, which cannot be told of a phase: take one of the two out"}
		}
	}
	return nil
}
