// Package tree tracks and kills all descendants of a guard, including those that change their process group or session.
//
// While the guard lives it is their subreaper, so the kernel can say for certain whether any is left. For the case that the guard is killed, it
// records in a ledger how others can find them:
//
//   - by a cgroup v2 below the guard's own, if it may create one. An empty cgroup proves that they have ended.
//   - by a mark: a random soft RLIMIT_LOCKS. Linux does not enforce that limit, every user can read it, and it survives fork, exec, setuid and
//     a cleared environment. A process can reset it, so the mark finds processes but proves nothing.
package tree
