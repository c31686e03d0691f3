// Package gendac has no code: it says which package to use for each task. gendac runs Go code on a cluster, with one active at a time
// and with failover, as OTP does for its distributed applications.
//
// # Start here
//
// Declare what the cluster runs in one program.Program, and call its Main. Start that binary three times, and you have a cluster.
//
//	var (
//		accounts = entity.Of("accounts", entity.OnCall(deposit))      // an actor with stored state for each key
//		billing  = program.Pair("billing", actor.PropsFromFunc(bill)) // an actor that is active on one member
//		locks    = replicated.Of("locks", lock)                       // one state, replicated on the servers
//	)
//
//	func main() {
//		program.Program{
//			Cluster:  "bank",
//			Entities: []*entity.Kind{accounts},
//			Groups:   []program.Group{billing},
//			Leaders:  program.Leaders{locks},
//		}.Main()
//	}
//
// cluster/program/example_test.go has all three in full. The manual begins at docs/README.md.
//
// Each of the three processes is a member, and a server: it votes, and keeps the cluster's state on its disk. Further members can be
// workers, which are thin: they hold no replica of that state. A unit is what fails over as a whole, such as the pair "billing".
// docs/reference/glossary.md explains the other terms.
//
// # The packages that you need
//
// To run and test a cluster:
//
//   - [github.com/gendac/gendac/cluster/program] is your main function, and declares pairs, pools and singletons.
//   - [github.com/gendac/gendac/cluster/node] has the running member, which Program.Run gets.
//   - [github.com/gendac/gendac/cluster/gendactest] tests a Program under simulated faults.
//
// For code that fails over:
//
//   - [github.com/gendac/gendac/actors/app] tells an actor its role, its epoch, and why it has started.
//   - [github.com/gendac/gendac/actors/active] calls the active of a pair or pool from any member.
//
// For state:
//
//   - [github.com/gendac/gendac/actors/entity] keeps a state for each key, such as an account.
//   - [github.com/gendac/gendac/behaviours/genleader/replicated] keeps one state that a function changes, such as a lock server's.
//   - [github.com/gendac/gendac/gdict] is a replicated dictionary of keys and values.
//
// OTP's behaviours, which also work without a cluster:
//
//   - [github.com/gendac/gendac/behaviours/genserver] is a server with calls and casts.
//   - [github.com/gendac/gendac/behaviours/genstatem] is a state machine.
//   - [github.com/gendac/gendac/behaviours/supervisor] restarts actors.
//   - [github.com/gendac/gendac/behaviours/process] has calls, monitors, links and timers.
//
// The manual names further packages where a task needs them. Packages below internal and plumbing are not for users.
package gendac
