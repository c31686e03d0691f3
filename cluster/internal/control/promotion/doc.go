// Package promotion answers one question: is this copy's data fit to be active? Its functions take what the cluster has stored and what
// the probes have found, and return typed verdicts. They know nothing of leases, placement or time.
//
// Invariants:
//
//  1. Every activation of a service with data passes Judge, a restart in place too. Only an operator's force skips it.
//  2. Once an active has had data, a copy that is empty or of another database is never eligible. Nor is an empty copy
//     while another has data that may not be promoted.
//  3. Positions compare only within one history. A copy of a later history counts with the position at which it has left the earlier one.
//     Where either side names no history, positions compare as numbers.
//  4. A copy is eligible only if its member was activated last, has followed that activation, or is named by it as synchronous. So nothing
//     that an active may have written is overlooked because no probe has told of it yet.
//  5. After the loss of an asynchronous active, an eligible copy has the mark's position, which trails the active by at most max_lag.
//  6. After the loss of a synchronous active, an eligible copy is its own or a synchronous one, and has the position that both have confirmed.
//     Its own copy is not eligible while a synchronous one has more. A synchronous one that has restarted, and has not caught up since, is
//     eligible only if the active's own copy is known to have no more.
//  7. A mark never falls within an epoch. Across epochs it falls only to the position of the copy that is activated.
//  8. A standby follows, and so may be rewound or replaced, only if MayFollow allows it: not with another database, and not with writes that a
//     synchronous active had made and has lost.
//  9. While the record is missing or from a backup, a copy that names its data is eligible only when every candidate has told its history,
//     and none has a later or a diverging one, or more of the same.
//  10. A history that no activation has given up is not rewound: see KeepsHistory. The Holder is not eligible beside a follower with such a
//     history, which shows a record that was put back unnoticed.
//
// The planner calls Observe and Advance while an active runs or ends, Judge and Compare to choose the next, and Succeed when it activates
// that. Each member calls MayFollow and KeepsHistory for its standbys, and Continues for its active.
//
// The cluster learns positions from periodic reports. A copy that is replaced by one as new as the latest report cannot be told from the
// original by its position. Invariants 6 and 8 then keep the other copy.
package promotion
