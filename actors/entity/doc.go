// Package entity runs one actor for each key, on one member at a time, with its state. The copies of a group share the keys.
//
//	Call(key) --> unit of the key --> queue of the key --> actor --> store the state --> reply
//	   ^               |
//	   +--- not here --+  the unit is moving, or the key is
//
// App makes the application of such a group, and In returns the way to it from any member. An entity is started by its first message, and
// passivated when it is idle or its unit has too many. It gets one message at a time: the next waits until a call is answered and stored.
//
// Promised: a key has at most one actor whose role is active, also while the number of copies changes. What an entity keeps with Keep is in
// the dictionary before its reply is sent. Call is handled at most once. CallOnce changes the state once, however often it is repeated.
//
// Not promised: a cast that waits for its entity is lost with its unit. An entity that calls itself, also through others, waits until that
// call times out.
package entity
