package laststop

import (
	"testing"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

func TestJudge(t *testing.T) {
	a1, later := model.Member{Name: "a1", Incarnation: 1}, model.Member{Name: "a1", Incarnation: 2}
	confirm := func(epoch uint64) func(*Claim, *Facts) {
		return func(_ *Claim, f *Facts) { f.Order.Stopped = map[string]record.Confirmation{"a1": {Epoch: epoch}} }
	}
	stored := func(err, failure string) func(*Claim, *Facts) {
		return func(c *Claim, f *Facts) {
			c.MemberEnded, c.Failure = false, failure
			f.Report.StopFailed, f.Report.Err = true, err
		}
	}
	const unchanged, failed, cleared = "unchanged", "failed", "cleared"
	for name, test := range map[string]struct {
		change func(*Claim, *Facts)
		answer Answer
		report string
	}{
		"a dead member":               {func(*Claim, *Facts) {}, Retry, failed},
		"whose death is not known":    {func(_ *Claim, f *Facts) { f.InContact = true }, Retry, failed},
		"whose report is forgotten":   {func(_ *Claim, f *Facts) { f.Report = record.Report{} }, Retry, failed},
		"that was about to restart":   {func(_ *Claim, f *Facts) { f.Report.Phase = record.Idle }, Retry, failed},
		"a paused member":             {func(c *Claim, _ *Facts) { c.MemberEnded = false }, Retry, failed},
		"a member in contact":         {func(c *Claim, f *Facts) { c.MemberEnded, f.InContact = false, true }, AskAgain, unchanged},
		"a member that has succeeded": {func(c *Claim, f *Facts) { c.MemberEnded, f.Report.Phase = false, record.Idle }, Settled, unchanged},
		"a stored failure":            {func(_ *Claim, f *Facts) { f.Report.StopFailed = true }, Retry, unchanged},
		"a confirmed stop":            {confirm(7), Settled, unchanged},
		"an earlier confirmation":     {confirm(6), Retry, failed},
		"on_stop_failure: continue":   {func(_ *Claim, f *Facts) { f.Holds = false }, Settled, unchanged},
		"an erased unit":              {func(_ *Claim, f *Facts) { f.Order = record.Order{} }, Settled, unchanged},
		"a successor elsewhere":       {func(_ *Claim, f *Facts) { f.Order.Active.Member.Name = "b1" }, Retry, failed},
		"a successor on that machine": {func(_ *Claim, f *Facts) { f.Order.Active.Member = later }, Wait, failed},
		"a retry that succeeds":       {func(c *Claim, f *Facts) { c.Failure, f.Report.StopFailed = "", true }, Settled, cleared},
		"a paused member's success":   {stored(byGuard+"late", ""), Settled, cleared},
		"its own failure stays":       {stored("busy", ""), Settled, unchanged},
		"a late stop that then fails": {stored(byGuard+"late", "busy"), Retry, failed},
		"the same failure again":      {stored(byGuard+"busy", "busy"), Retry, unchanged},
		"a success that is no news":   {func(c *Claim, _ *Facts) { c.Failure = "" }, Settled, unchanged},
	} {
		claim := Claim{Incarnation: 1, Epoch: 7, Failure: "busy", MemberEnded: true}
		facts := Facts{
			Member: a1, Holds: true, Order: record.Order{Epoch: 7, Active: &record.Activation{Member: a1, Epoch: 7}},
			Report: record.Report{Member: a1, Phase: record.Running, Role: app.Active, Epoch: 7, Probe: &record.Probe{Position: 40}},
		}
		test.change(&claim, &facts)
		v, report := Judge(claim, facts), unchanged
		if r := v.Report; r != nil {
			report = map[bool]string{true: failed, false: cleared}[r.StopFailed]
			if r.Member != a1 || r.Epoch != 7 || r.Phase.Over() || r.Probe != facts.Report.Probe {
				t.Errorf("%s: the report is %v of %v", name, r, r.Member)
			}
		}
		if v.Answer != test.answer || report != test.report {
			t.Errorf("%s: %s with the report %s, want %s and %s", name, v.Answer, report, test.answer, test.report)
		}
	}
}
