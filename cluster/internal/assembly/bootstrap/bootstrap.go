// Package bootstrap decides when a process without state begins a cluster.
//
// Such a process cannot tell a first start from a cluster that it does not reach, and whatever it asks may have forgotten: its file may be
// old, and discovery may have been restored from a backup. So there is one rule. Before it founds, a process listens for as long as the
// members of an existing cluster need to show themselves, and every sign of one starts that time again.
//
// Invariants of a cluster without named members, which one process founds alone:
//
//  1. A process founds only if it has no state, and every process that it knows of has answered that it is in no cluster.
//  2. It also needs the claim of the arbiter, which is given once, or the word of the user. That word may be left over from the first start,
//     so it does not count against another's claim, or while an address of Join is silent.
//  3. The claim outlives the founder. So a process that reaches nobody waits, whether the others are cut off or dead.
//  4. A missing claim alone is no permission. Members repair the claim within RepairEvery, and their registrations as fast, so a process
//     claims only after it has listened to a working discovery. If it has ever seen a sign of a cluster, it listens again with the claim.
//  5. The last member of a cluster in memory releases the claim when it stops in order.
//  6. A process tells others of an operator's command before it asks them. So of two that get the command at once, at least one waits.
//
// A founder that dies before its first write gets the claim again when it restarts with its directory. If that is gone too, nobody can tell
// that it has acknowledged nothing, and an operator has to release the claim.
package bootstrap

import "time"

// RepairEvery is how often a cluster makes sure that the arbiter has a claim.
const RepairEvery = time.Second

// A Warrant is what entitles a process to found a cluster.
type Warrant uint8

// The warrants, from the strongest to the weakest.
const (
	Quorum   Warrant = iota // it is the first named member, and needs others that have no state either
	Alone                   // it is a named member that needs no other, or the user has told it to found
	Unproven                // discovery lists no cluster, and the arbiter has no claim
)

// Listen returns for how long a process listens before it founds. Members dial an address that they know four times a second. Those that
// discovery has lost need longer: they may have paused for 2 s after a failed request.
func Listen(w Warrant) time.Duration {
	return [...]time.Duration{Quorum: time.Second / 2, Alone: time.Second, Unproven: 4 * time.Second}[w]
}

// Facts are what a process without state has found in one round of questions.
type Facts struct {
	Now        time.Time
	Ineligible string // why a process of its type founds no cluster; empty if it may
	Bootstrap  bool   // the user has told it to found
	Arbiter    bool   // it has one
	Discovery  bool   // works
	Cluster    bool   // a member of a cluster has answered
	Refusal    string // the error of a connection that failed for a wrong secret or user
	Listed     string // a process that discovery lists and that has not answered
	Join       string // an address of Join that has not answered
	Rival      string // the address of another process that an operator has told to found
	Elder      string // the address of a process that has told this one to wait, which has ended the round early: see Precedence
}

// A Step is what a process does next.
type Step uint8

// The steps.
const (
	Wait  Step = iota
	Claim      // ask the arbiter, and pass its answer to Claimed
	Found
)

// A Verdict is a step, and why.
type Verdict struct {
	Step   Step
	Reason string // for operators; never compared. Empty: the answers of the others say it
}

// An Outcome is the answer of the arbiter.
type Outcome uint8

// The outcomes.
const (
	Won     Outcome = iota
	Refused         // another process has the claim
	Failed          // the arbiter has not said
)

// A Founder is what a process remembers between two rounds. The zero value is that of a process which has just started.
type Founder struct {
	quietSince time.Time // of the first round since the latest obstacle; zero: the latest round had one
	warned     bool      // there has been a sign of a cluster, and no claim was won since
	refusal    string    // of the arbiter, if that was its latest answer
}

// Judge takes the facts of a round.
func (f Founder) Judge(facts Facts) (Founder, Verdict) {
	if reason, blocked := obstacle(facts); blocked {
		return Founder{warned: f.warned || facts.Cluster, refusal: f.refusal}, Verdict{Wait, reason}
	}
	if f.quietSince.IsZero() {
		f.quietSince = facts.Now
	}
	listened := facts.Now.Sub(f.quietSince) >= Listen(Unproven)
	switch {
	case !facts.Arbiter:
		return f, Verdict{Found, founds}
	case facts.Bootstrap, listened:
		return f, Verdict{Step: Claim}
	case f.refusal != "":
		return f, Verdict{Wait, f.refusal}
	default:
		return f, Verdict{Wait, listens}
	}
}

const (
	founds  = "it founds the cluster"
	listens = "there may be no cluster yet: this process listens for members before it bootstraps one"
)

// Claimed takes the arbiter's answer to the step Claim. Reason is the text of its error.
func (f Founder) Claimed(facts Facts, outcome Outcome, reason string) (Founder, Verdict) {
	switch {
	case outcome == Refused:
		return Founder{quietSince: f.quietSince, warned: true, refusal: reason}, Verdict{Wait, reason}
	case outcome == Failed && !facts.Bootstrap: // with Bootstrap, the process may lack the right to claim
		return Founder{warned: f.warned, refusal: reason}, Verdict{Wait, reason}
	case f.warned && !facts.Bootstrap:
		return Founder{quietSince: facts.Now}, Verdict{Wait, listens}
	default:
		return f, Verdict{Found, founds}
	}
}

// obstacle says what forbids a bootstrap, however long the process listens.
func obstacle(f Facts) (reason string, blocked bool) {
	switch {
	case f.Cluster:
		return "", true
	case f.Refusal != "":
		return f.Refusal, true
	case f.Elder != "":
		return "there may be no cluster yet: the process at " + f.Elder + " listens for members before it bootstraps one", true
	case f.Listed != "":
		return "discovery lists " + f.Listed + ", which does not answer and may be in a cluster. " +
			"If its machine is gone for good, and its Consul agent too, run: consul force-leave NODE", true
	case f.Ineligible != "" && f.Join != "":
		return f.Join + " of --join does not answer; if there is no cluster yet, " + f.Ineligible, true
	case f.Ineligible != "":
		return "there is no cluster yet, and " + f.Ineligible, true
	case f.Bootstrap && f.Join != "":
		return "it bootstraps only when all addresses of --join answer that they are in no cluster, and " + f.Join + " does not answer", true
	case f.Bootstrap && f.Rival != "":
		return "\"gendac bootstrap\" is also running for " + f.Rival + ": run it for one process only", true
	case !f.Arbiter && !f.Bootstrap:
		return "no member of a cluster has answered. Only if there has never been one: run \"gendac bootstrap\" for one process, or use Consul", true
	case f.Arbiter && !f.Discovery:
		return "there may be no cluster yet, and discovery does not answer", true
	default:
		return "", false
	}
}
