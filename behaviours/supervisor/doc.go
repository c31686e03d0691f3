// Package supervisor is OTP's supervisor. It starts children in order, restarts those that end unexpectedly, and gives up
// if that happens too often. It stops its children in reverse order, one after another.
//
// List the children in a [Spec], and start it with [StartWait]. [Props] makes a supervisor the child of another.
//
//	                    all up                     too many restarts, a significant child ended, or told to stop
//	starting ----------------------> running ------------------------------------------> stopping ---> done
//	   `-- a child fails to start: stopping                                   last child first, each with a deadline
//
//	child:  waiting --> starting --> up --> (ended: waiting again, or gone)
//	           ^            `--------`----> stopping --> gone, or abandoned at the deadline
//	           `--- for a sibling's sake -------`
//
// The strategy says which siblings are restarted with a child: none (OneForOne), all (OneForAll), or those started after
// it (RestForOne). They are stopped in reverse order and started in order. SimpleOneForOne has any number of instances of
// one template, started at run time. Restarts are counted per supervisor, not per child. A child made with process.Props
// (a genserver, another supervisor) reports its start and the reason of its end. For a plain protoactor actor, the
// supervisor knows only panics; any other end is process.ErrUnknown, which is abnormal.
//
// Commands such as StartChild change the children at run time. Tree draws them, and Subscribe reports their starts and
// ends.
//
// As in OTP, a supervisor does one thing after another: commands, and the ends of children, that come while it starts,
// restarts or terminates children wait until that is over, in the order in which they came. Only a stop of the supervisor
// itself, and questions, do not wait. The children of a running OneForOne are independent: their restarts do not wait,
// and a command waits only for earlier commands and for its own child. The instances of a SimpleOneForOne wait for
// nothing. A panic counts as an end when it happens; the next incarnation starts when the one that panicked is gone.
//
// Promised: child n starts only when all before it have started; a child is spawned again only when the earlier
// incarnation is gone or abandoned; no more than MaxRestarts within Period; however the supervisor is told to stop
// (ctx.Stop, Poison, its own supervisor), children stop one after another, except that instances of a SimpleOneForOne
// stop all at once; and every wait has a deadline, unless it is set to Infinity.
//
// Not promised: Go cannot kill. If a child does not return from its callback, the supervisor abandons it at its deadline:
// monitors report that it ended with process.ErrKilled, and its registered names are free. The child may still run and
// keeps its PID; its successor gets another one. The supervisor can end without it. A persistent actor at or below an abandoned child
// panics at its next write, and its successor has the same journal. Once a SimpleOneForOne has had a persistent actor, its instances keep
// their PIDs in a restart, unless they were abandoned.
package supervisor
