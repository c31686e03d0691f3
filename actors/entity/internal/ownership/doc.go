// Package ownership decides which unit of a group may have a key.
//
// An epoch fences a unit, and a change of copies takes a key from one unit to another. Claims close that gap.
//
// A unit stores the number of copies by which it picks its keys, before it starts any entity, and replaces that claim only when its
// entities of other keys have ended. It starts an entity only if no claim of another unit covers the key. Of two units that claim one key,
// the later one sees the claim of the earlier, because a member has applied the log up to its own writes. A claim counts for as long as
// the cluster lets its epoch act, so that of a member which is cut off ends as its unit does.
//
// An actor that is stuck in a callback would keep all keys of its unit waiting. So the unit abandons it, and stores a hold of that one key
// before it replaces its claim. A hold counts as a claim does.
package ownership
