package rollout

import (
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/spec"
)

func TestWhatARevisionHasToProveToALeaderBehaviour(t *testing.T) {
	now := time.Unix(1000, 0)
	sign := func(member string, failed, crashes int) []outcome.Sign {
		return []outcome.Sign{{Member: member, Group: "locks", IsLeader: true, Failing: outcome.Counts{outcome.Unanswered: failed}, Crashes: crashes}}
	}
	failing, led := Calls{Total: 9, Failed: 9, Why: "refused", FailingFor: time.Minute}, History{ledSince: now.Add(-leadFor)}
	late := func(answered, unanswered int) []outcome.Sign {
		s, _ := Calls{Counts: outcome.Counts{outcome.Answered: answered, outcome.Unanswered: unanswered}}.LeaderSign("locks")
		s.Member = "old"
		return []outcome.Sign{s}
	}
	since := func(revisions ...string) []outcome.Sign {
		signs := sign("old", 9, 0)
		signs[0].Onset = revisions
		return signs
	}
	ledLong := History{ledSince: now.Add(-doubtFor)}
	asked := History{servedSince: now.Add(-leadFor)}
	compared := History{servedSince: now.Add(-leadFor), outageAt: now.Add(-leadFor)}
	for name, c := range map[string]struct {
		leads   string // empty on a thin member
		calls   Calls
		signs   []outcome.Sign
		history History
		deaths  int
		want    string
	}{
		"it has not led":                    {leads: "old", want: "wait self"},
		"it has just begun to lead":         {leads: "self", want: "wait "},
		"it has led":                        {leads: "self", history: led},
		"callers fail under it":             {leads: "self", history: led, signs: sign("old", 9, 0), want: "fail old"},
		"a rare caller got no answer":       {leads: "self", history: led, signs: late(2, 1), want: "wait "},
		"that was an accident":              {leads: "self", history: ledLong, signs: late(2, 1)},
		"rare callers never get one":        {leads: "self", history: ledLong, signs: late(0, 2), want: "wait "},
		"one call of many was late":         {leads: "self", history: led, signs: late(99, 1)},
		"the lead has ended its processes":  {leads: "old", deaths: MaxDeaths, want: "fail "},
		"calls crash it":                    {leads: "self", history: led, signs: sign("old", 0, 3), want: "fail old"},
		"calls have crashed the former":     {leads: "self", history: History{}.afterLead(led.ledSince, false, Calls{Crashes: 1}), signs: sign("old", 0, 3)},
		"it has given the lead back":        {leads: "old", history: History{Blame: Refuted}, signs: sign("old", 9, 0), want: "fail "},
		"its replica is restarting":         {history: asked, signs: sign("old", 0, 1), want: "wait "},
		"crashes have cost it the lead":     {leads: "old", history: asked, signs: sign("old", 3, 3), want: "fail "},
		"a twin has taken the lead":         {leads: "twin", history: asked},
		"it is elected in an outage":        {leads: "self", signs: sign("old", 9, 0), want: "wait "},
		"it ends an outage":                 {leads: "self", history: compared, calls: Calls{Total: 9}, signs: sign("old", 9, 0)},
		"callers fail under the former":     {leads: "old", calls: failing, signs: sign("old", 9, 0), want: "wait self"},
		"the failing former keeps the lead": {leads: "old", history: compared, calls: failing, signs: sign("old", 9, 0)},
		"it may yet make them fare worse":   {leads: "self", calls: failing, signs: since("a"), want: "wait "},
		"callers fail under a twin":         {leads: "twin", signs: sign("old", 9, 0), want: "wait "},
		"they have failed before it came":   {leads: "twin", calls: failing, signs: since("a")},
		"they have failed since it came":    {leads: "twin", calls: failing, signs: since("a", "b"), want: "wait "},
		"only some have failed before":      {leads: "twin", calls: failing, signs: append(since("a"), since("a", "b")...), want: "wait "},
		"a twin leads":                      {leads: "twin"},
		"only this worker's calls fail":     {calls: failing, want: "fail "},
		"the former's calls fail too":       {calls: failing, signs: sign("old", 9, 0)},
		"only this revision's calls fail":   {calls: failing, signs: sign("twin", 9, 0), want: "wait "},
		"another canary's calls fail, too":  {calls: failing, signs: sign("canary", 9, 0), want: "fail "},
	} {
		trial := Trial{Self: "self", Now: now, Deaths: c.deaths, Signs: c.signs, Spec: &spec.Spec{Members: map[string]spec.Member{}}, up: map[string]store.MemberRecord{}}
		for member, revision := range map[string]string{"old": "a", "self": "b", "twin": "b", "canary": "c"} {
			trial.Spec.Members[member] = spec.Member{Labels: map[string]string{RevisionLabel: revision}}
			trial.up[member] = store.MemberRecord{Program: &record.Program{Unproven: member == "canary"}}
		}
		l := Leader{Group: "locks", Calls: c.calls, Leads: c.leads}
		if c.leads != "" {
			l.Voters = []string{"self", "twin", "old"}
		}
		got := ""
		d, after := trial.judgeLeader(l, c.history)
		if d.Lead == "self" && after.servedSince.IsZero() {
			t.Errorf("%s: the history lacks the request for the lead", name)
		}
		if d.Reason != "" {
			got = map[bool]string{false: "wait ", true: "fail "}[d.Failed] + d.Lead
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAnotherRevisionOfAnotherTypeIsNoRollout(t *testing.T) {
	for other, want := range map[string]bool{"worker": true, "server": false} {
		trial := Trial{Self: "self", up: map[string]store.MemberRecord{"self": {}, "other": {}}, Spec: &spec.Spec{Members: map[string]spec.Member{
			"self":  {Type: "worker", Labels: map[string]string{RevisionLabel: "a"}},
			"other": {Type: other, Labels: map[string]string{RevisionLabel: "b"}},
		}}}
		if trial.isRollout() != want {
			t.Errorf("beside a %s, want %v", other, want)
		}
	}
}

func TestTheOnsetMovesWhenCallsFareWorse(t *testing.T) {
	failing := func(answered, broken int) outcome.Verdict {
		return outcome.Verdict{Code: outcome.Failing, Counts: outcome.Counts{outcome.Answered: answered, outcome.Broken: broken}}
	}
	var o Onset
	for _, step := range []struct {
		verdict        outcome.Verdict
		revision, want string
	}{{failing(8, 2), "a", "a"}, {failing(80, 21), "b", "a"}, {failing(5, 5), "b", "b"}, {outcome.Verdict{}, "b", ""}, {failing(8, 2), "c", "c"}} {
		o = o.After(step.verdict, map[string]spec.Member{"m": {Labels: map[string]string{RevisionLabel: step.revision}}})
		if got := strings.Join(o.Revisions, ","); got != step.want {
			t.Errorf("%+v: the onset is at %q", step, got)
		}
	}
}
