package fitness

import (
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

func TestWhichProcessIsKnownToBeGone(t *testing.T) {
	who := genleader.Member{Name: "a", Incarnation: 5}
	publish := func(incarnation uint64, state model.MemberState) func(*Processes) {
		return func(p *Processes) {
			p.Published = []record.MemberStatus{{Member: model.Member{Name: "a", Incarnation: incarnation}, State: state}}
		}
	}
	forget := func(p *Processes) { clear(p.Specification.Spec.Members) }
	for name, c := range map[string]struct {
		change func(*Processes)
		want   error
	}{
		"silent":               {publish(5, model.Suspect), nil},
		"dead":                 {publish(5, model.Dead), genleader.ErrGone},
		"left":                 {publish(5, model.Left), genleader.ErrLeft},
		"replaced":             {publish(6, model.Up), genleader.ErrGone},
		"its predecessor died": {publish(4, model.Dead), nil},
		"forgotten":            {forget, genleader.ErrGone},
		"without a seat":       {func(p *Processes) { p.Cluster.Voters = nil }, genleader.ErrGone},
		"unlisted, but linked": {func(p *Processes) { forget(p); p.IsLinked = func(string) bool { return true } }, nil},
		"not in the file":      {func(p *Processes) { forget(p); p.Specification.Number = 0 }, nil},
		"renumbered": {func(p *Processes) {
			publish(6, model.Up)(p)
			p.Group.Members = []genleader.MemberStatus{{Member: who, State: genleader.Up}}
		}, nil},
	} {
		p := Processes{Specification: &store.Specification{}, Cluster: genleader.View{Voters: []genleader.Member{who}}, IsLinked: func(string) bool { return false }}
		p.Specification.Number, p.Specification.Spec = 1, &spec.Spec{Members: map[string]spec.Member{"a": {}}}
		c.change(&p)
		if got := p.End(who); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func has(r genleader.Replica) Answer { return Answer{Replicas: map[string]genleader.Replica{"g": r}} }

func TestARestartedVoterServesOnceItHasCaughtUp(t *testing.T) {
	voters := []string{"a", "b", "c"}
	leader := has(genleader.Replica{Votes: true, Leads: true, Term: 1, Voters: voters, Applied: 9})
	lags, behind := has(genleader.Replica{Votes: true, Applied: 8}), has(genleader.Replica{Votes: true, Starting: true, Applied: 8})
	for name, c := range map[string]struct {
		second, third Answer
		mayStop       string
	}{
		"it lags under load":      {lags, lags, "abc"},
		"it has all of the log":   {lags, has(genleader.Replica{Votes: true, Starting: true, Applied: 9}), "abc"},
		"it is behind":            {lags, behind, "c"},
		"its vote makes a quorum": {Answer{}, behind, "b"},
	} {
		q, _ := QuorumOf(store.GroupClaim{Group: "g", Voters: voters}, map[string]Answer{"a": leader, "b": c.second, "c": c.third})
		if got := strings.Join(slices.DeleteFunc(slices.Clone(voters), q.needs), ""); got != c.mayStop || !q.serves() {
			t.Errorf("%s: %q may stop, want %q; the group serves: %v", name, got, c.mayStop, q.serves())
		}
		mayRemove, bearsLoss := Quorums{q}.CheckRemoval([]string{"a"}) == nil, len(Quorums{q}.Foresee([]string{"a"})) == 0
		if want := strings.Contains(c.mayStop, "a"); mayRemove != want || bearsLoss != want {
			t.Errorf("%s: the leader may be removed: %v, and be lost: %v", name, mayRemove, bearsLoss)
		}
	}
}

func TestAVoterMayStopOnlyBesideVotersThatServe(t *testing.T) {
	serves, left := has(genleader.Replica{Votes: true}), has(genleader.Replica{Left: true})
	diverged := has(genleader.Replica{Votes: true, Diverged: true})
	for name, c := range map[string]struct {
		own, others   Answer
		kept, mayStop bool
	}{
		"all serve":            {serves, serves, true, true},
		"others lack it":       {serves, Answer{}, true, false},
		"others diverged":      {serves, has(genleader.Replica{Votes: true, Diverged: true}), true, false},
		"it is only on disks":  {Answer{}, Answer{}, true, true},
		"all have diverged":    {diverged, diverged, true, true},
		"it has the last copy": {diverged, Answer{}, true, false},
		"gone from memory":     {Answer{}, Answer{}, false, true},
		"all have closed it":   {left, left, true, true},
	} {
		claim := store.GroupClaim{Group: "g", Voters: []string{"a", "b", "c"}, Kept: c.kept}
		q, exists := QuorumOf(claim, map[string]Answer{"a": c.own, "b": c.others, "c": c.others})
		if mayStop := !exists || len(Quorums{q}.Losses("a")) == 0; mayStop != c.mayStop {
			t.Errorf("%s: may stop: %v", name, mayStop)
		}
	}
}

func TestTheAlarmOfAVoterOutlastsAMomentOfService(t *testing.T) {
	// At each survey the third voter serves with an incarnation (a digit) or is down (d), and the group has an alarm (!) or none (.).
	for surveys, want := range map[string]string{
		"1122":      "....",
		"1d22":      "....",
		"1d22d33":   ".......",
		"1dd222":    "..!!..",
		"dd1dd2d33": ".!!!!!!!.",
		"dd1233":    ".!!!!.",
		"123455":    "...!!.",
		"1d2d3d44":  "...!!!!.",
		"0dd00":     "..!!.",
	} {
		var attendance Attendance
		got := ""
		for _, state := range surveys {
			answers := map[string]Answer{"a": has(genleader.Replica{Votes: true}), "b": has(genleader.Replica{Votes: true})}
			if state != 'd' {
				answers["c"] = has(genleader.Replica{Votes: true, Incarnation: uint64(state - '0')})
			}
			q, _ := QuorumOf(store.GroupClaim{Group: "g", Voters: []string{"a", "b", "c"}}, answers)
			attendance = attendance.With(Quorums{q})
			got += ".!"[len(attendance.Alarms()):][:1]
		}
		if got != want {
			t.Errorf("%s: %s, want %s", surveys, got, want)
		}
	}
}

func TestANewServerIsNotReadyWithoutAStoredGroup(t *testing.T) {
	s, err := spec.Parse([]byte("{cluster: c, member_types: {server: {open: true, votes: true}}}"))
	if err != nil {
		t.Fatal(err)
	}
	o := Opened{Self: "s4", Spec: s.With(map[string]spec.Member{"s4": {Type: "server"}}), Listed: []store.GroupClaim{{Group: "g", Voters: []string{"s1"}, Kept: true}}}
	for _, o.WasReady = range []bool{false, true} {
		if verdict := o.JudgeListed(); (verdict.Code == Ready) != o.WasReady {
			t.Errorf("it was ready: %v, and now: %v", o.WasReady, verdict.Err)
		}
	}
}

func TestARemovalLeavesEachGroupAMajority(t *testing.T) {
	for _, c := range []struct {
		voters, serving, removed string
		isChosen, isAllowed      bool
	}{
		{"abc", "abc", "ab", false, true},
		{"abc", "ab", "c", false, true},
		{"abc", "ab", "b", false, false},
		{"ab", "ab", "b", false, true},
		{"ab", "ab", "ab", false, false},
		{"ab", "a", "b", false, false},
		{"ab", "a", "c", false, true},
		{"abc", "abc", "a", true, true},
		{"abc", "abc", "ab", true, false},
	} {
		q := Quorum{Voters: strings.Split(c.voters, ""), Serving: strings.Split(c.serving, ""), IsChosen: c.isChosen}
		if err := (Quorums{q}).CheckRemoval(strings.Split(c.removed, "")); (err == nil) != c.isAllowed {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestOnlyAVoterWithTheLogIsReadyBesideHaltedOnes(t *testing.T) {
	votes, halted := has(genleader.Replica{Votes: true}), has(genleader.Replica{Halted: true})
	for name, c := range map[string]struct {
		a, b, c Answer
		want    bool
	}{
		"the first is mended":  {votes, halted, halted, true},
		"it has an empty disk": {has(genleader.Replica{}), halted, halted, false},
		"it is cut off":        {votes, Answer{}, Answer{}, false},
		"a majority runs":      {votes, votes, halted, false},
	} {
		claim := store.GroupClaim{Group: "g", Voters: []string{"a", "b", "c"}, Kept: true}
		if got := AwaitsRepair(claim, "a", map[string]Answer{"a": c.a, "b": c.b, "c": c.c}); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
