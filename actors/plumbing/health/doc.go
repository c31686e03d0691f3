// Package health is not for users: it finds instances that run and do not work.
//
//	Schedule (one for a member) -- every interval --> Watch (one for a role that was entered) -- too many failures --> Context.Fail
//	                                                    |
//	                                                    +-- App.Health, in a goroutine of its own
//	                                                    +-- does Receive still handle the message of the last check?
//
// A check fails if Health returns an error, panics, or has not returned when the next check is due, and if the instance has been
// in the same call of Receive since the last check. After Rules.Failures in a row the instance is declared broken, which is a
// crash to its controller. So a hang is found within Rules.Interval times Rules.Failures + 1.
//
// A standby that follows the active is asked with each check how far it is behind (app.Lagging).
//
// Failures do not count before the first check that succeeds, for as long as Rules.Grace.
//
// An instance without a check costs nothing. One with a check costs no goroutine and no timer of its own between two checks:
// one timer serves all, wakes at most 50 times a second, and the checks of many instances are spread evenly over the interval.
// A Health that hangs keeps one goroutine, is not called again meanwhile, and holds up no other check.
//
// If the whole member stands still, checks can be late though the instances are well. That restarts nobody who would have stayed
// active: a pause that outlasts a timeout of a lease or more ends the lease as well.
package health
