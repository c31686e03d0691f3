// Package turn decides the life of one key: which job its actor gets next, when a job is finished, and what is stored and acknowledged
// then. It is pure. Package entity gathers the facts and carries out the verdicts.
//
// Every way into an entity:
//
//	way in                  is finished when                           then, in one write        acknowledged after the write by
//	call by key             it is answered                             state, sends, the reply   the reply
//	call by PID             it is answered (Actor.OwesReplies)         state, sends              the reply
//	cast                    its callback returns                       state, sends              nothing: the queue has taken it
//	durable message         its callback and all its continuations     state, sends, and the     the erasure itself
//	                        have returned without a failure            erasure of the message
//	timeout of a genstatem  the actor has started, and has handled it  state, the next wake      the erasure of the wake
//	timer, other message    its callback returns (Actor.SawOther)      state, sends              nothing
//	continuation            with the call or message that has begun it
//
// Invariants:
//
//  1. Nothing is acknowledged before every change that the actor has made is stored.
//  2. A durable message is erased only in the write that has all of its changes. No other write has any of them.
//  3. A call that is told that it has changed nothing is in no write.
//  4. The first write with a change of a call that has an id also has its reply, or a marker that it has begun.
//  5. An actor whose changes are dropped, or that may go on with a job that was given up, gets no further job.
//  6. At most one job is in the actor's mailbox. The others wait in the queue, and so outlive the actor.
//
// The sequence: Next says Serve, and the shell posts a job. The actor handles it. Settle gives a Verdict. For Commit, the shell writes
// what Job.Entry says, calls Committed, and closes the jobs that are not Pending.
//
// With batches, the write of a Batchable turn is put off until Next says StoreBatch, the Load is full, or another kind of turn follows.
// Its job is acknowledged after that write.
//
// A crash before the write leaves nothing. A crash after it leaves the state, the replies and the durable messages, all or none.
package turn
