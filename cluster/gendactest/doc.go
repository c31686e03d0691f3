// Package gendactest runs a user's own specification and applications on a whole cluster in one Go test, while its members fail.
//
// Call [Run] in a test, with the specification and the registry that your program gives to node.Start. docs/testing.md has a whole test.
//
//	seed --> script: kill, pause, cut, slow disk, ...          Load, Writes: clients
//	            |                                                 |
//	         members: actor system, group, dictionary, leader, agent, applications --> judge, Invariant
//	            |                                                                        |
//	         network, disks, discovery                         something is wrong: shorter scripts, until none is left
//
// Every member runs the code of a real one, without sockets and the admin API. All live in one bubble of testing/synctest, so an
// hour of a cluster takes seconds.
//
// Run fails the test if two instances may act at once, if epochs do not rise, if something acts after its role has ended, if a write is lost
// that was acknowledged, if an application does not stop in time or leaves a goroutine behind, if an Invariant does not hold, or if the
// cluster does not come to its specified state after the last fault. With Operations, scripts also do what operators do, and the run fails
// for a needless stop or outage.
//
// A seed fixes the faults, their times and the latencies. What happens at one instant the Go scheduler orders, and hardly ever does that change
// what comes later: see TestASeedRepeatsItsRun.
//
// Not shown: what sockets, files and processes do, because they take real time; and wall clocks that differ.
package gendactest
