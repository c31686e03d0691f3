// Package laststop decides what a member does when the guard of another member tells it of a stop.
//
// A member that is dead or paused cannot report that a stop has failed. Its guard tells any other member, which stores the report in its
// name. The leader then holds the unit as for every failed stop.
//
//  1. A member that lives and is in contact writes its own reports.
//  2. The guard retries a stop only until it is confirmed, and not while a later process of the member has the unit: the hook would end the
//     service of that process.
//  3. A stop that has succeeded only takes the failure back. Whether the member's other instances have ended is for the leader to judge.
//  4. A stop that a probe has not confirmed by the end of the lease counts as failed until it is confirmed. The release time of such a
//     service leaves time to store that.
//  5. While the member lives, its guard changes only the failures that it has reported itself.
package laststop

import (
	"cmp"
	"strings"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// Question is the kind of question by which a guard sends a Claim as JSON. The answer is an Answer.
const Question = "last-stop"

// A Claim is what a guard knows of the stop of an instance on its member.
type Claim struct {
	Incarnation uint64         `json:"incarnation"`
	Instance    model.Instance `json:"instance"`
	Epoch       uint64         `json:"epoch"`
	Failure     string         `json:"failure,omitempty"` // empty: the stop has succeeded
	MemberEnded bool           `json:"member_ended,omitempty"`
}

// An Answer says what the guard should do next.
type Answer string

// The answers.
const (
	Settled  Answer = "settled"   // nothing waits for the stop: forget it
	Retry    Answer = "retry"     // the failure is stored, and the stop should be tried again
	Wait     Answer = "wait"      // the failure is stored, and the hook must not run now
	AskAgain Answer = "ask-again" // nothing is stored, because the member can still speak for itself
)

// Facts are what the cluster knows of the claim's instance.
type Facts struct {
	Member    model.Member // the process whose guard makes the claim
	InContact bool         // the leader counts Member as up
	Holds     bool         // a failed stop of the application holds its unit
	Order     record.Order
	Report    record.Report // the stored one of Member; zero: none
}

// A Verdict is the answer to a claim, and the report that has to be stored before the answer is given.
type Verdict struct {
	Answer Answer
	Report *record.Report // nil: the stored one stays
}

// byGuard begins the error of a report that a guard has stored.
const byGuard = "guard: "

// Judge decides a claim.
func Judge(c Claim, f Facts) Verdict {
	report := f.Report
	confirmed := c.Epoch <= f.Order.Stopped[f.Member.Name].Epoch
	isGuards := report.StopFailed && strings.HasPrefix(report.Err, byGuard)
	mayWithdraw := isGuards || (report.StopFailed && c.MemberEnded)
	switch {
	case c.Failure == "" && mayWithdraw:
		report.StopFailed, report.Err = false, ""
		return Verdict{Answer: Settled, Report: &report}
	case c.Failure == "", confirmed, !f.Holds, f.Order.Epoch == 0:
		return Verdict{Answer: Settled}
	case isGuards && report.Err != byGuard+c.Failure:
		report.Err = byGuard + c.Failure
		return Verdict{Answer: next(f), Report: &report}
	case report.StopFailed:
		return Verdict{Answer: next(f)}
	case !c.MemberEnded && f.InContact:
		return Verdict{Answer: AskAgain}
	case !c.MemberEnded && report.Phase.Over() && report.Epoch >= c.Epoch: // the member's own retry has succeeded meanwhile
		return Verdict{Answer: Settled}
	}
	report.Member, report.Instance = f.Member, c.Instance
	report.Epoch = max(c.Epoch, report.Epoch)
	report.Phase, report.Role = record.Stopping, app.Active
	report.StopFailed, report.Err = true, byGuard+c.Failure
	return Verdict{Answer: next(f), Report: &report}
}

// next is the answer to a failure that is stored.
func next(f Facts) Answer {
	holder := cmp.Or(f.Order.Active, f.Order.Previous)
	if holder != nil && holder.Member.Name == f.Member.Name && holder.Member != f.Member {
		return Wait
	}
	return Retry
}
