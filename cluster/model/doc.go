// Package model has the types that the Go API and the admin API share. Build a [Unit] to name what you ask about, and a [Wish] for
// Control.Ask of package node. [Explanation], [Event] and [Alarm] come back in answers. The package decides nothing.
//
// The zero value of a state is the one that is not known.
package model
