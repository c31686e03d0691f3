// Package drain is not for users: it has the times for which a planned stop keeps the role, which a controller and a specification share.
package drain

import (
	"cmp"
	"time"
)

// The defaults of drain_timeout and call_grace.
const (
	DefaultTimeout   = 30 * time.Second
	DefaultCallGrace = 6 * time.Second
)

// Times replaces a zero by its default. The default timeout grows with a call grace that is longer.
func Times(timeout, callGrace time.Duration) (_, _ time.Duration) {
	callGrace = cmp.Or(callGrace, DefaultCallGrace)
	return cmp.Or(timeout, max(DefaultTimeout, callGrace)), callGrace
}
