// Package leader is not for users: it plans for the whole cluster, on the member that leads it.
//
//	group's view -------+
//	                    +--> planner.Planner --changes, the urgent ones first--> store.Write --> agents
//	store.Feed: orders, reports <-------------------------------------------------------------------+
//
// It runs on every member that is not thin, and tells its planner everything at all times. So a member that comes to lead has nothing to read.
// It plans, and writes, only while it leads:
//
//	aside <--the group's view--> leading
//
// Orders are written by compare-and-store against those that they were planned from, and only in the term in which they were
// planned: a leader that has been replaced cannot overwrite its successor's. One write is under way at a time. What comes to wait
// meanwhile goes by urgency, so that an outage never waits behind a mass start; and when a member comes, goes or falls silent,
// what waits is planned again. In a large cluster, a burst of orders slows down while its writes are delayed.
//
// It promises that an activation is ordered only after its predecessor's report of having stopped, or after the moment from which
// the predecessor can hold no lease (or, for units that fail over fast, after its process is known to be gone).
//
// It does not promise that orders are carried out in any given time. An event costs time in the units that it touches, and in the
// number of members.
package leader
