// Package fitness judges a member: whether it is ready, what would be lost if it stopped, and which alarms arise on it.
//
// Each rule takes facts and returns a verdict. None reads a clock, waits or asks another member: package assembly gathers the facts.
package fitness
