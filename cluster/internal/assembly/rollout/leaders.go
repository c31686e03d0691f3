package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
)

// A leader behaviour has no unit to move. Its canary is the lead: the first voter of a revision takes it, and answers for what the callers
// on all members get meanwhile. Every process also answers for its own calls, unless those of others fail too.

// leadFor is how long a revision has to lead. Callers notice a missing reply only at their deadline, and their signs have to arrive.
const leadFor = quietFor + 2*hearWithin

// A Leader is what a process on trial sees of a leader behaviour.
type Leader struct {
	Group  string
	Calls  Calls    // this process's own
	Leads  string   // the member that leads; empty: none is known
	Voters []string // empty on a thin member
}

// LeaderSign returns what other members are told about a process's calls to a leader behaviour, unless all is well.
func (c Calls) LeaderSign(group string) (s outcome.Sign, has bool) {
	s = c.Sign(group, History{})
	s.IsLeader = true
	s.Onset = c.Onset.Revisions
	if c.Counts[outcome.Unanswered] > 0 {
		s.Late = c.Counts
	}
	return s, c.Why != "" || c.Crashes > 0 || s.Late.Total() > 0
}

// judgeLeader returns a doubt without a Reason if the revision has passed.
func (t Trial) judgeLeader(l Leader, h History) (Doubt, History) {
	d, leads := Doubt{Group: l.Group}, l.Leads == t.Self
	havens := slices.DeleteFunc(slices.Clone(l.Voters), func(name string) bool {
		_, isUp := t.up[name]
		return !isUp || t.shares(name)
	})
	elsewhere, formerFails := t.callsElsewhere(l.Group)
	formerLeads := l.Leads != "" && !t.shares(l.Leads)
	ownRevisionLeads := l.Leads != "" && !formerLeads
	if ownRevisionLeads && !leads {
		h.servedSince = time.Time{} // a twin has taken the canary over
	}
	h = h.afterLead(t.Now, leads, elsewhere)
	hasCanary := !h.servedSince.IsZero()
	calls, ranFor, needs := l.Calls, t.Now.Sub(t.Began), quietFor
	if hasCanary {
		calls.Total += elsewhere.Total
		calls.Failed += elsewhere.Failed
		calls.FailedKeys += elsewhere.Failed
		calls.Crashes += elsewhere.Crashes
		calls.CrashWhy = cmp.Or(calls.CrashWhy, elsewhere.CrashWhy)
		calls.Why, calls.FailingFor = cmp.Or(calls.Why, elsewhere.Why), hearWithin
		ranFor, needs = t.Now.Sub(h.ledSince), leadFor
	}
	calls = h.excuse(calls)
	isRefuted := calls.refute() && !h.isOutage(t.Now)
	if isRefuted && hasCanary && h.Blame != Refuted {
		h.Blame, h.refutedBy = Refuted, calls
	}
	isServed := l.Calls.Why == "" && l.Calls.Total > l.Calls.Failed
	isBlameless := !ownRevisionLeads || isServed || t.cameAfterOnset(l.Group)
	mayBeRepair := formerFails && h.isOutage(t.Now) && isBlameless
	couldLead := formerLeads && slices.Contains(l.Voters, t.Self)
	// While calls fail, a voter leads for long enough to show whether callers fare worse. A repair must not depend on getting the lead.
	mayBeWorse := formerFails && (couldLead || leads)
	isComparing := mayBeWorse && t.Now.Sub(cmp.Or(h.servedSince, t.Now)) < leadFor
	switch {
	case !t.isRollout():
	case h.Blame == Refuted:
		d.Failed, d.Reason = true, l.Group+": "+h.refutedBy.refutation()
		if leads && len(havens) > 0 {
			d.Lead = havens[0]
		}
	case couldLead && t.Deaths >= MaxDeaths:
		d.Failed, d.Reason = true, fmt.Sprintf("%s: %d of its processes were lost before they were proven", l.Group, t.Deaths)
	case t.Now.Sub(t.Began) < hearWithin:
		d.Reason = "it has yet to hear whether the calls to " + l.Group + " fail on other members"
	case isRefuted:
		d.Failed, d.Reason = true, l.Group+": "+calls.refutation()
	case isComparing:
		d.Reason = "the calls to " + l.Group + " fail, and it has yet to see whether they fare worse under its lead"
		if couldLead {
			d.Lead = t.Self
			h.servedSince = cmp.Or(h.servedSince, t.Now)
		}
	case mayBeRepair, elsewhere.Why != "" && formerLeads:
	case elsewhere.Why != "" || calls.Why != "":
		d.Reason = l.Group + ": " + cmp.Or(calls.Why, elsewhere.Why)
	case couldLead:
		d.Lead, d.Reason = t.Self, "this revision has not led "+l.Group+" yet"
		h.servedSince = cmp.Or(h.servedSince, t.Now)
	case t.hasProvenTwin() && !hasCanary:
	case ranFor < needs || !calls.prove(canaries{longest: ranFor, shortest: ranFor}):
		d.Reason = "the calls to " + l.Group + " have yet to work for long enough on this revision"
	}
	return d, h
}

// afterLead returns the history with one more look at a leader behaviour. The process answers for the group once it has led or asked
// for the lead, since a crash can end its lead between two looks. What others report before they can have noticed that is not its fault.
func (h History) afterLead(now time.Time, leads bool, elsewhere Calls) History {
	if !leads || h.ledSince.IsZero() {
		h.ledSince = now
	}
	if leads {
		h.servedSince = cmp.Or(h.servedSince, h.ledSince)
	}
	if h.servedSince.IsZero() {
		h.former.crashes = h.former.crashes || elsewhere.Crashes > 0
	}
	if elsewhere.Why != "" && now.Sub(cmp.Or(h.servedSince, now)) < hearWithin {
		h.outageAt = now
	}
	return h
}

// callsElsewhere sums up the signs of other members about a leader behaviour. Another process on trial may be a bad caller, and is left
// out, unless no process of another revision has passed: a release that was forced past the gates must not hold up its rollback.
func (t Trial) callsElsewhere(group string) (c Calls, formerFails bool) {
	hasProvenFormer := false
	for name, m := range t.up {
		hasProvenFormer = hasProvenFormer || (hasPassed(m) && !t.shares(name))
	}
	for _, s := range t.Signs {
		counts := hasPassed(t.up[s.Member]) || (!hasProvenFormer && !t.shares(s.Member))
		if s.Group != group || !s.IsLeader || !counts {
			continue
		}
		c.Total += s.Late.Total()
		c.Failed += s.Late.Failed()
		if s.Crashes > 0 {
			c.Crashes += s.Crashes
			c.CrashWhy = "see the log of the leader"
		}
		if s.Failing.Total() > 0 {
			c.Why = fmt.Sprintf("%d of the last %d calls of %s have failed", s.Failing.Failed(), s.Failing.Total(), s.Member)
			formerFails = formerFails || !t.shares(s.Member)
		}
	}
	return c, formerFails
}

// cameAfterOnset reports whether every proven member of another revision whose calls fail has fared no better before this revision came.
func (t Trial) cameAfterOnset(group string) bool {
	revision, isAnyEarlier := t.Spec.Members[t.Self].Labels[RevisionLabel], false
	for _, s := range t.Signs {
		fails := s.Group == group && s.IsLeader && s.Failing.Total() > 0
		if !fails || t.shares(s.Member) || !hasPassed(t.up[s.Member]) {
			continue
		}
		if !precedes(s, revision) {
			return false
		}
		isAnyEarlier = true
	}
	return isAnyEarlier
}

// hasProvenTwin reports whether another process of this revision and type has passed.
func (t Trial) hasProvenTwin() bool {
	for name, m := range t.up {
		isTwin := name != t.Self && t.shares(name) && t.Spec.Members[name].Type == t.Spec.Members[t.Self].Type
		if isTwin && hasPassed(m) {
			return true
		}
	}
	return false
}
