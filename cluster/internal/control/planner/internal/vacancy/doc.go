// Package vacancy answers one question of the planner: is the former holder of a unit known to be gone? Its functions take values and
// return verdicts. They keep no time and write no order.
//
// Invariants:
//
//  1. A holder is gone only on evidence: its own report, its goodbye, a proof of its death, its fence, or the end of its lease.
//     Silence is no evidence, and an unknown lease never ends. For what outlives a kill, the lease counts only with the time
//     that its release may take.
//  2. A failed stop outweighs all of that evidence but the goodbye, until a fence, a guard or an operator confirms the stop.
//  3. In a group that requires its fence, the end of the lease is no evidence.
//  4. A fence is never requested while a later process of the member is in contact, because the fence would hit that process.
//  5. An operator's confirmation counts once, and only for activations up to the doubted epoch.
//  6. A service left in maintenance has no lease. Its unit belongs to that member until the service is guarded again or has stopped.
//  7. An application or address that a unit holds by an earlier specification is claimed: no other unit gains it meanwhile.
package vacancy
