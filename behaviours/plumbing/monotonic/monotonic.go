// Package monotonic is not for users: it has the clock that is read for each message. A reading costs half of time.Now, and is a plain number.
package monotonic

import "time"

var processStart = time.Now()

// Now returns the time since the start of the process.
func Now() time.Duration { return time.Since(processStart) }
