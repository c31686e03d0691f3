package app

import (
	"context"
	"time"
)

// Checked is an App with a health check. The check runs periodically in either role.
type Checked interface {
	App
	// Health returns nil if the instance works, and otherwise the problem. It runs concurrently with the other callbacks, so that it can
	// detect a hung one, but never twice at once. Ctx ends at the check's timeout, or when the role is left. The configured number of
	// failures in a row counts as a crash.
	Health(ctx context.Context) error
}

// Lagging is an App whose standby follows the active, and knows how far it is behind.
type Lagging interface {
	App
	// Lag returns the standby's replication lag; zero means that it has everything. It is called on a standby after Start, and then with
	// each check, concurrently with the other callbacks. It must not block.
	Lag() time.Duration
}

// Behind reports how far a standby is behind. Package health calls it with what Lag returns.
func (c *Context) Behind(lag time.Duration) {
	if c.entry.Behind != nil && c.entry.Role == Standby && !c.left.Load() {
		c.entry.Behind(max(lag, 0))
	}
}
