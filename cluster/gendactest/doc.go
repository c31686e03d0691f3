// Package gendactest tests your specification and applications on a simulated cluster whose members fail, inside one Go test.
//
// Call [RunProgram] with your program.Program, or [Run] if you have a specification of your own. [Writes] checks that no acknowledged
// write is lost, [Load] adds your own clients, and [Upgrade] rehearses a new release. See the example, and docs/applications/testing.md.
//
//	seed --> script: kill, pause, cut, slow disk, ...          Load, Writes: clients
//	            |                                                 |
//	         members: actor system, group, dictionary, leader, agent, applications --> judge, Invariant
//	            |                                                                        |
//	         network, disks, discovery                         something is wrong: shorter scripts, until none is left
//
// Every member runs the production code, without sockets and the admin API. All run in one bubble of testing/synctest, so an hour of
// cluster time takes seconds.
//
// Run fails the test if two instances can act at once, an epoch does not rise, something acts after its role has ended, an
// acknowledged write is lost, an application does not stop in time or leaks a goroutine, an Invariant fails, or the cluster does not
// recover after the last fault, or takes no write then.
// With [Operations], scripts include operator actions, and a needless stop or outage fails the test
// too.
//
// A seed fixes the faults, their times and the latencies. The Go scheduler orders simultaneous events, which rarely changes a run.
//
// Sockets, files, OS processes and differing wall clocks are not simulated.
package gendactest
