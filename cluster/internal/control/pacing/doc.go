// Package pacing answers one question of the planner: may a unit move, start or stop now? Its functions take values and return verdicts.
// They write no order. Wishes and Ties are indexes of stored records, so a new leader finds the same.
//
// Invariants:
//
//  1. One table says what holds up a move of a running unit, for every reason to move. See Judge.
//  2. A failover waits for no budget, lock or floor: only for what the unit needs, and for failover_delay.
//  3. A member that shuts down waits for no budget, claim or floor.
//  4. Losing a dependency stops nothing that runs.
//  5. Every delay has an end, except failover_delay: never. A stored time in the future is of a clock that was set back, and is not
//     waited for.
//  6. Of several wishes of one kind about a unit, the latest counts.
//  7. A rollout goes on in a group only while the new definition has not failed there.
package pacing
