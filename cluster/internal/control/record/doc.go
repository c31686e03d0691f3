// Package record has what the leader and the members tell each other through the dictionary: an [Order] for each unit, a [Report] on each
// instance, and what a member's [Program] can run. Package store has their keys and their codec. The package decides nothing.
//
// The zero value of a phase is the one that is not known.
package record
