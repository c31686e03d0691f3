// Package member finds the members of a cluster and their addresses. Its subpackages have the discoveries, or you can write your own.
//
// A [Discovery] is joined once per process. The resulting [Session] announces this member to the others, renews that
// announcement while the process lives, and delivers a [View] after each change.
//
//	Join ---> Session ---- Views() ----> {members, source}   the newest view, never a backlog
//	             |
//	             +-------- Leave() ----> the announcement is withdrawn, Views() is closed
//
// Three implementations stand behind it: member/static (a fixed list), member/memory (many members in one process, for
// tests) and member/consul (a Consul agent). All of them pass the suite in member/membertest.
//
// Promised: a view is complete (it replaces the one before), sorted by name, holds every name once and always holds this
// member itself; when the source cannot be reached, the view says so and keeps the last members.
//
// Not promised: a listed member may be dead, and an unlisted one alive. Discovery only finds addresses; it does not
// decide which member leads or acts.
package member
