package model

import "strings"

// A Definition is a digest of how a unit's instances are run. Its first part covers what needs a restart to change. If they have a
// configuration, a dot and its digest follow. The empty Definition is unknown.
type Definition string

// Starts returns the part that needs a restart to change.
func (d Definition) Starts() string {
	starts, _, _ := strings.Cut(string(d), ".")
	return starts
}
