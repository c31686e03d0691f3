package main

import (
	"strings"
	"testing"
)

// world is an activity of one unit and two processes, m1 and m2, that began at 0.
func world() *activity {
	a := newActivity(1)
	a.join(0)
	a.join(0)
	return a
}

func says(a *activity, process int, records ...record) {
	for _, r := range records {
		a.apply(process, r)
	}
}

func TestOutagesAreJudgedByWhatMembersSaid(t *testing.T) {
	for _, c := range []struct {
		name  string
		story func(a *activity)
		want  []outage
	}{
		{"a unit that goes on has none", func(a *activity) {
			says(a, 0, record{kind: began, value: 1, at: 10}, record{kind: swept, at: 90})
		}, nil},
		{"a killed member says no more, and the kill is where the outage begins", func(a *activity) {
			says(a, 0, record{kind: began, value: 1, at: 10}, record{kind: swept, at: 90})
			a.strike(fault{cause: causeKill, process: 0, at: 100})
			says(a, 1, record{kind: began, value: 2, at: 150})
		}, []outage{{cause: causeKill, since: 100, began: 100, over: 150}}},
		{"an ordered stop leaves the unit active until it ends there", func(a *activity) {
			says(a, 0, record{kind: began, value: 1, at: 10})
			a.strike(fault{cause: causeDrain, process: 0, at: 100})
			says(a, 0, record{kind: ended, value: 1, at: 140})
			says(a, 1, record{kind: began, value: 2, at: 150})
		}, []outage{{cause: causeDrain, since: 100, began: 140, over: 150}}},
		{"a paused member tells its end late, and it counts from the pause", func(a *activity) {
			says(a, 0, record{kind: began, value: 1, at: 10})
			a.strike(fault{cause: causePause, process: 0, at: 100})
			says(a, 1, record{kind: began, value: 2, at: 150})
			a.resume(0, 200)
			says(a, 0, record{kind: ended, value: 1, at: 95})
		}, []outage{{cause: causePause, since: 100, began: 100, over: 150}}},
		{"a pause that is too short ends nothing", func(a *activity) {
			says(a, 0, record{kind: began, value: 1, at: 10})
			a.strike(fault{cause: causePause, process: 0, at: 100})
			a.resume(0, 110)
		}, nil},
		{"a member that is back takes its unit again", func(a *activity) {
			says(a, 0, record{kind: began, value: 1, at: 10})
			a.join(50)
			says(a, 0, record{kind: ended, value: 1, at: 70})
			says(a, 2, record{kind: began, value: 2, at: 75})
		}, []outage{{cause: causeReturn, since: 50, began: 70, over: 75}}},
		{"a unit that waits for its own member has its outage from that member's start on", func(a *activity) {
			says(a, 0, record{kind: began, value: 1, at: 10})
			a.strike(fault{cause: causeKill, process: 0, at: 100})
			a.join(200)
			says(a, 2, record{kind: began, value: 2, at: 230})
		}, []outage{{cause: causeReturn, since: 200, began: 200, over: 230}}},
		{"a successor that is paused and goes on later was no member that returned", func(a *activity) {
			says(a, 0, record{kind: began, value: 1, at: 10})
			a.strike(fault{cause: causeKill, process: 0, at: 100})
			says(a, 1, record{kind: began, value: 2, at: 150})
			a.strike(fault{cause: causePause, process: 1, at: 200})
			a.resume(1, 210)
		}, []outage{{cause: causeKill, since: 100, began: 100, over: 150}}},
		{"nobody takes over", func(a *activity) {
			says(a, 0, record{kind: began, value: 1, at: 10})
			a.strike(fault{cause: causeKill, process: 0, at: 100})
		}, []outage{{cause: causeKill, since: 100, began: 100}}},
		{"records of two members arrive in any order", func(a *activity) {
			says(a, 1, record{kind: began, value: 2, at: 150})
			says(a, 0, record{kind: began, value: 1, at: 10}, record{kind: ended, value: 1, at: 140})
		}, []outage{{cause: causeMove, since: 140, began: 140, over: 150}}},
	} {
		a := world()
		c.story(a)
		got := a.outages()
		if len(got) != len(c.want) || len(got) == 1 && got[0] != c.want[0] {
			t.Errorf("%s: %+v, want %+v", c.name, got, c.want)
		}
		if overlaps := a.overlaps(); len(overlaps) > 0 {
			t.Errorf("%s: overlaps %+v", c.name, overlaps)
		}
	}
}

func TestAnOverlapIsFound(t *testing.T) {
	for _, c := range []struct {
		name   string
		after  []record // of m1, which began at 10; m2 is active from 150 to 300
		length int64    // zero for no overlap
	}{
		{"it was last active before", []record{{kind: ended, value: 1, at: 149}}, 0},
		{"it says nothing after", []record{{kind: swept, at: 149}}, 0},
		{"a sweep finds it active", []record{{kind: swept, at: 170}}, 20},
		{"its end is later", []record{{kind: ended, value: 1, at: 180}}, 30},
		{"it outlasts the other", []record{{kind: swept, at: 400}}, 150},
	} {
		a := world()
		says(a, 0, record{kind: began, value: 1, at: 10})
		says(a, 1, record{kind: began, value: 2, at: 150}, record{kind: ended, value: 2, at: 300})
		says(a, 0, c.after...)
		length := int64(0)
		for _, o := range a.overlaps() {
			length += o.length
		}
		if length != c.length {
			t.Errorf("%s: %d, want %d", c.name, length, c.length)
		}
	}
}

func TestRunningCountsUnitsOnMembersThatNoFaultHit(t *testing.T) {
	a := world()
	steps := []struct {
		do   func()
		want int
	}{
		{func() {}, 0},
		{func() { says(a, 0, record{kind: began, value: 1, at: 10}) }, 1},
		{func() { a.strike(fault{cause: causePause, process: 0, at: 20}) }, 0},
		{func() { says(a, 1, record{kind: began, value: 2, at: 30}) }, 1},
		{func() { says(a, 1, record{kind: ended, value: 2, at: 40}) }, 0},
		{func() { a.resume(0, 50) }, 1},
	}
	for i, s := range steps {
		s.do()
		if got := a.running(); got != s.want || !a.runs(got) || a.runs(got+1) {
			t.Errorf("step %d: %d, want %d", i, got, s.want)
		}
	}
	if a.apply(0, record{kind: began, unit: 1}) || a.apply(0, record{kind: 99}) {
		t.Error("a record that makes no sense was taken")
	}
}

func TestWholeNeedsAllMembersAndInstances(t *testing.T) {
	a := world()
	says(a, 0, record{kind: ready}, record{kind: swept, unit: 3})
	says(a, 1, record{kind: swept, unit: 3})
	if a.whole(2, 6) {
		t.Error("whole, though a member is not ready")
	}
	says(a, 1, record{kind: ready})
	if !a.whole(2, 6) || a.whole(2, 7) || a.whole(3, 6) {
		t.Error("two members with six instances are not taken for that")
	}
}

func TestAResultFollowsFromActivity(t *testing.T) {
	a := newActivity(10)
	a.join(0)
	a.join(0)
	const ms = 1_000_000
	for unit := range uint32(10) {
		says(a, 0, record{kind: began, unit: unit, value: 1, at: ms})
	}
	a.strike(fault{cause: causeKill, process: 0, at: 100 * ms})
	for unit := range uint32(9) {
		says(a, 1, record{kind: began, unit: unit, value: 2, at: int64(101+unit) * ms})
	}
	a.faults[0].whole = 120 * ms
	r := result{Units: 10, Instances: 20}
	r.judge([]*activity{a})
	want := moved{Cause: causeKill, Times: 1, Units: 9, P50: 5, P90: 9, P99: 9, Max: 9, All: 9, Whole: 20}
	if len(r.Causes) != 1 || r.Causes[0] != want || r.Missing != 1 || r.Overlaps != 0 {
		t.Errorf("%+v, want %+v and one missing", r, want)
	}
	twice := result{Units: 10, Instances: 20}
	twice.judge([]*activity{a, a})
	if c := twice.Causes; len(c) != 1 || c[0].Units != 18 || c[0].P50 != 5 || twice.Missing != 2 {
		t.Errorf("the same twice: %+v", twice)
	}
	if err := r.broken(); err == nil || !strings.Contains(err.Error(), "1 units did not") {
		t.Errorf("a missing unit: %v", err)
	}
	if err := (result{Uneven: true, Actives: []int{7, 3}}).broken(); err == nil || !strings.Contains(err.Error(), "[7 3]") {
		t.Errorf("an uneven start: %v", err)
	}
}

func TestOutagesWithoutAFaultAreExplainedAndCounted(t *testing.T) {
	for _, c := range []struct {
		end       kind
		successor int // 2 is a member that has returned
		cause     string
		needless  int
	}{
		{lapsed, 0, causeLease, 1},
		{lapsed, 1, causeLease, 1},
		{lapsed, 2, causeLease, 1},
		{ended, 0, causeRestart, 1},
		{ended, 1, causeMove, 0},
		{ended, 2, causeReturn, 0},
	} {
		a := world()
		says(a, 0, record{kind: began, value: 1, at: 10})
		a.strike(fault{cause: causeFreeze, process: 0, at: 20}) // a fault that the unit has outlived excuses nothing
		a.processes[0].lost = false
		a.survived(0)
		a.join(50)
		says(a, 0, record{kind: c.end, value: 1, at: 70})
		says(a, c.successor, record{kind: began, value: 2, at: 90})
		var r result
		r.judge([]*activity{a})
		if len(r.Causes) != 1 || r.Causes[0].Cause != c.cause || r.Needless != c.needless {
			t.Errorf("%+v: got %+v, %d needless", c, r.Causes, r.Needless)
		}
	}
}

func TestEveryLeaseAfterTheFirstOfAProcessCountsAsOneLost(t *testing.T) {
	a := world()
	says(a, 0, record{kind: leased, value: 1})
	says(a, 1, record{kind: leased, value: 2}, record{kind: leased, value: 4})
	var r result
	if r.judge([]*activity{a, a}); r.Lapses != 6 || r.Needless != 0 {
		t.Errorf("%d leases lost and %d needless outages in two runs, want 6 and 0", r.Lapses, r.Needless)
	}
}
