// Package moving moves groups of entities between the dictionary and a store of their own, and purges removed groups. The rules of a
// move are in the files core_*.go, which are pure.
//
// One record in the dictionary describes the move, and each change of it is conditional. A mover copies in passes while the groups work
// on. For the last pass, all units that use the source give up their keys. One transaction then names the target in the records of the
// groups, and the source is erased.
//
// Invariants:
//
//  1. Until that transaction, the source alone counts. After it, the target alone does.
//  2. A pass makes the target equal to one moment of the source, whatever an earlier pass has left. So any mover can go on after a crash.
//  3. Each step has a higher epoch, which fences the late writes of earlier steps.
//  4. Any member ends a pause that has lasted for MaxPause. The pass of that pause does not count.
//  5. Nothing is erased in a target that was not found empty, unless the operator has asked for that.
//  6. Both sides record the move. A side that is restored to a time before it is neither served nor moved: see storeconn.Mark.
package moving
