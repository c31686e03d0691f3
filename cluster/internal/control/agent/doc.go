// Package agent is not for users: it carries out on one member what the leader orders, and says what has become of it.
//
//	orders from store.Feed --> agent --goals--> appctrl, one for each instance
//	                            |  ^                |
//	 reports to store.Write <---+  +--- reports ----+
//
// An agent begins as serving. A Stop ends it in order:
//
//	serving --Stop--> leaving --all that is active here was handed over--> stopping --all have stopped--> telling --> stopped
//
// It promises that an instance is active only under an order that names this very process as the active, and under the lease
// term that the member held when it learned of that order; that what it has to say is written until it is written or out of
// date; and that one record which the dictionary refuses holds up no other.
//
// An event costs time in the instances that it concerns, however many others there are. The end of a lease concerns all.
package agent
