package osproc

import (
	"fmt"

	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// cleanUp kills what the guard, which has ended, has left running. With undo it has the guard's cleanup done again. It returns what is left.
func (c *child) cleanUp(undo bool) error {
	defer c.slot.Release()
	err := c.slot.Sweep()
	if undo {
		c.outcome.Left = c.undo()
	}
	if err != nil {
		return fmt.Errorf("osproc: %s: %w", c.name, err)
	}
	return c.outcome.Left
}

// undo has another guard do what the first one had to do in the end.
func (c *child) undo() error {
	does := c.remains()
	does.Obeyed = c.outcome.Obeyed
	return c.cleanupBy(does).Run(procguard.VerbStop)
}
