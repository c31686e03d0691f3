package main

const (
	simulatorFlags = "-brief -seeds 1 -first SEED -site "
	propertyFlags  = "-rapid.nofailfile -rapid.shrinktime 1ms -rapid.seed SEED"
)

// An overlay recompiles all that lies between the bug and its test, so most bugs have a finder near them.
var (
	defaultSite   = finder{dir: simulator, test: "TestOperations", flags: simulatorFlags + "defaults", seeds: 28, stride: 7}
	powerCuts     = finder{dir: simulator, test: "TestOperations", flags: simulatorFlags + "defaults", seeds: 140, stride: 7} // enough for a steady share
	secondLoss    = finder{dir: simulator, test: "TestOnlyAnUnreportedStartForfeitsTheDelay", seeds: 1}
	storeRules    = finder{dir: "actors/entity/internal/dictstore", test: "TestTheDictionaryIsAStore", seeds: 1}
	randomSplits  = finder{dir: "behaviours/genleader", test: "TestRandomSplits", flags: "-seed SEED", seeds: 20}
	randomCrashes = finder{dir: "behaviours/genleader", test: "TestRandomCrashes", flags: "-seed SEED", seeds: 20}
	lostAnswers   = finder{dir: "behaviours/genleader/replicated", test: "TestAnAnswerThatIsLostOnItsWayIsTakenBack", seeds: 1}
	callOrder     = finder{dir: "behaviours/genleader/internal/requests", test: "TestCallsAreRepeatedInOrderOnlyAfterTheNextOpening", seeds: 1}
	diskModel     = finder{dir: "cluster/internal/storage/disk", test: "TestStoreAgainstModel", flags: propertyFlags + " -rapid.checks 10", seeds: 10}
	turnModel     = finder{dir: "actors/entity/internal/turn", test: "TestTheInvariantsHoldForAnyActor", seeds: 1} // it draws its own cases
)

var plantedBugs = []plantedBug{
	{
		name: "leases: a successor starts 500 ms early", by: defaultSite,
		file:  "cluster/internal/control/leader/core_events.go",
		right: "SafeAt: s.SafeAt,",
		wrong: "SafeAt: s.SafeAt.Add(-500 * time.Millisecond),",
	},
	{
		name: "leases: a failover that waits for a lease is 7 s late", by: defaultSite, percent: 50,
		file:  "cluster/internal/control/leader/core_events.go",
		right: "SafeAt: s.SafeAt,",
		wrong: "SafeAt: s.SafeAt.Add(7 * time.Second),",
	},
	{
		name: "leases: no failover until the member returns", by: defaultSite, percent: 50,
		file:  "cluster/internal/control/planner/internal/vacancy/holder.go",
		right: "case h.leaseOver(now):",
		wrong: "case h.leaseOver(now) && h.Latest != (model.Member{}):",
	},
	{
		name: "leases: a restart proves that the former process has ended", by: defaultSite,
		file:  "cluster/internal/assembly/formers.go",
		right: "return !hasEnded[incarnation] })",
		wrong: "return false })",
	},
	{
		name: "leases: a grant needs no majority", by: randomSplits,
		file:  "behaviours/genleader/internal/leases/core_grantor.go",
		right: "return s.round < confirmed ||",
		wrong: "return s.round <= max(confirmed, g.round) ||",
	},
	{
		name: "leases: a new leader ignores those of the former", by: randomSplits,
		file:  "behaviours/genleader/internal/leases/core_safe.go",
		right: "return g.fence.Add(g.timing.wait)",
		wrong: "return g.fence",
	},
	{
		name: "leases: a lease counts from the arrival of its grant", by: randomSplits,
		file:  "behaviours/genleader/internal/leases/core_holder.go",
		right: "stamp: h.began.Add(time.Duration(b.GetStamp())),",
		wrong: "stamp: now,",
	},
	{
		name: "storage: a write is acknowledged before it is on the disk", by: powerCuts, percent: 25,
		file:  "behaviours/genleader/writer.go",
		right: "w.report(saved{seq: batch[len(batch)-1].seq, err: w.store(writes)})",
		wrong: "w.report(saved{seq: batch[len(batch)-1].seq}); _ = w.store(writes)",
	},
	{
		name: "storage: one finished write counts for the later ones", by: randomCrashes,
		file:  "behaviours/genleader/core_storage.go",
		right: " && c.store.saving[done].seq <= ev.seq",
		wrong: "",
	},
	{
		name: "storage: a start forgets the latest vote", by: diskModel,
		file:  "cluster/internal/storage/disk/open.go",
		right: "r.stored.State = rec.state",
		wrong: "r.stored.State = cmp.Or(r.stored.State, rec.state)",
	},
	{
		name: "planner: a successor does not wait for the stop", by: defaultSite,
		file:  "cluster/internal/control/planner/internal/vacancy/holder.go",
		right: "return Verdict{Code: Stopping}",
		wrong: "return Verdict{Code: Stopped}",
	},
	{
		name: "planner: a safe unit fails over like a fast one", by: defaultSite,
		file:  "cluster/internal/control/planner/internal/vacancy/holder.go",
		right: "h.State == model.Dead && h.Fast",
		wrong: "h.State == model.Dead",
	},
	{
		name: "planner: an epoch is used again", by: defaultSite,
		file:  "cluster/internal/control/planner/epochs.go",
		right: "return floor + 1",
		wrong: "return max(floor, t.epochsAbove+1)",
	},
	{
		name: "planner: failover_delay holds for the first loss only", by: secondLoss,
		file:  "cluster/internal/control/planner/succeed.go",
		right: "failure.Count > 1 && unstarted",
		wrong: "failure.Count > 1",
	},
	{
		name: "calls: one that was sent fails as not done", by: randomSplits,
		file:  "behaviours/genleader/internal/requests/core_calls.go",
		right: "Uncertain: call.sentTerm != 0,",
		wrong: "Uncertain: false,",
	},
	{
		name: "calls: one overtakes those of the former term", by: callOrder,
		file:  "behaviours/genleader/internal/requests/core_calls.go",
		right: " || c.awaitsOpening(m.Term)",
		wrong: "",
	},
	{
		name: "calls: a read does not wait for its index", by: randomSplits,
		file:  "behaviours/genleader/internal/requests/core_reads.go",
		right: "return each.index <= applied",
		wrong: "return true",
	},
	{
		name: "waiters: an answer that is lost counts as delivered", by: lostAnswers,
		file:  "behaviours/genleader/replicated/waiting.go",
		right: "id = undeliveredCall",
		wrong: "id = confirmingCall",
	},
	{
		name: "waiters: an uncertain collection counts as none", by: lostAnswers,
		file:  "behaviours/genleader/replicated/waiting.go",
		right: "w.mayHaveCollected || errors.Is(err, genleader.ErrUncertain)",
		wrong: "false",
	},
	{
		name: "waiters: an unconfirmed answer is swept away", by: lostAnswers,
		file:  "behaviours/genleader/replicated/attendance.go",
		right: " && !one.isKept",
		wrong: "",
	},
	{
		name: "entities: the changes of a failed call are stored", by: turnModel,
		file:  "actors/entity/internal/turn/core_settle.go",
		right: "case calls.taintedVoid:",
		wrong: "case false:",
	},
	{
		name: "entities: half of a durable message's changes are stored", by: turnModel,
		file:  "actors/entity/internal/turn/core_settle.go",
		right: "case messages.taintedPending:",
		wrong: "case false:",
	},
	{
		name: "entities: a request id is forgotten", by: storeRules,
		file:  "actors/entity/internal/dictstore/store.go",
		right: "return reply.Value, err",
		wrong: "return nil, err",
	},
}
