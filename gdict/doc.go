// Package gdict is a replicated dictionary. Every member of a group holds all of it: writes go through the leader's log, and reads
// and watches are local.
//
// Get a [Dict] from Context.Dict in an application, or from Node.Dict or Node.OpenDict. Write with [Dict.Store] or [Dict.Txn], read
// with [Dict.Find] or [Dict.Read], and follow changes with [Dict.Watch].
//
//	Store, Erase, ...  -> group -> leader: admit -> log -> every member: apply --> state (an immutable tree)
//	   ^                                                      |                      |        |
//	   +------------------ reply of this member's own apply --+         View <-------+        +---> Watch
//
// A revision is the log index of an operation; it only rises. Every member applies the same operations in the same
// order, so at equal revisions all have equal dictionaries.
//
// A View is the dictionary at one revision, and every read is from one. Read returns a View that is as fresh as a Level
// says: Local, AtLeast, Bounded, Linearizable. A Watch can go on after a revision, also on another member. OwnedBy binds
// keys to a member or an actor. Package typed adds Go types for keys and values, and package backup keeps entries in a
// file.
//
// The dictionary of a thin member is the exception: it holds only the prefixes that it follows, and asks the leader for the rest.
//
// Promised: if a write returns nil, a majority has it and the caller's member has applied it, so a local read sees it. A
// write is done at most once, also if it is sent several times. If its error wraps genleader.ErrUncertain, it may have
// been done, and UncertainError.Retry finds out; after any other error of this package nothing was changed. A watch shows
// a snapshot and then every later state of its keys, without gap or repeat. If it is read too slowly, it skips states
// that later ones have replaced, and counts them; with EveryChange it ends instead. All members refuse the same malformed
// entries of the log.
//
// Not promised: a local read on another member may not see a write yet. Members of different versions may disagree about
// an operation that only the newer ones know: upgrade all members before you use it.
package gdict
