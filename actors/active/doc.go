// Package active reaches the active instance of an application by its name, on whatever member it is.
//
// Get a [Target] from Node.Active in package node, and pass it to [Call]. An actor gets the request as it was sent, and answers with
// ctx.Respond. An app.App gets it in its Receive, as a *process.Request. While the unit moves, the call waits.
//
// Requests and replies that cross members are protobuf messages, or Go types that the program has given to process.RegisterTypes. Any other
// value works only while the active instance is on the caller's member, which logs a warning at its first use.
//
//	Target --find--> PID of one activation --> door --> instance
//	  ^                                          |
//	  +---------- not handled: look again <------+ the role was left
//
// A door is the address of one activation: it has the epoch in its name, is open while the role is held, and refuses what comes later. So a
// message never reaches a former active that goes on, and a call that was refused can go to the next one.
//
// Promised: a call is handled at most once. If its error is not ErrUncertain, and not the application's own, nothing has handled it.
//
// Not promised: a message of Send arrives. Messages to two activations are not handled in the order in which they were sent.
package active
