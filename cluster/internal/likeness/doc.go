// Package likeness tests that a Proto.Actor program behaves in gendac as it does without. It has no code but its tests.
//
// A seed gives a small tree of actors and a script. That program is played three times, in virtual time: on bare Proto.Actor, as a pair,
// and as a pair under faults. The first two must look alike, and all must keep the promises about calls and journals.
//
//	go test ./cluster/internal/likeness -run Generated -timeout 0 -first 1000 -programs 20000
package likeness
