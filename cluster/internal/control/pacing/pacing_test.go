package pacing_test

import (
	"slices"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

var (
	now = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	db  = model.Unit{Group: "db"}
)

func TestWhatHoldsUpAMoveOfEachReason(t *testing.T) {
	type reasons = []pacing.Reason
	all := reasons{pacing.Command, pacing.Shutdown, pacing.Drain, pacing.Return, pacing.Rebalance, pacing.Rollout}
	for name, c := range map[string]struct {
		move pacing.Move
		code pacing.Code
		held reasons
	}{
		"nothing":                {pacing.Move{}, pacing.Go, nil},
		"a need that is coming":  {pacing.Move{Need: pacing.Need{Unit: db}}, pacing.Needs, all},
		"a need that is nowhere": {pacing.Move{Need: pacing.Need{Unit: db, Down: true}}, pacing.Needs, reasons{pacing.Command, pacing.Return, pacing.Rebalance, pacing.Rollout}},
		"a need that it blocks":  {pacing.Move{Need: pacing.Need{Unit: db, Down: true}, BlocksNeed: true}, pacing.Go, nil},
		"a claim":                {pacing.Move{Claimed: true}, pacing.Claim, reasons{pacing.Command, pacing.Drain, pacing.Return, pacing.Rebalance, pacing.Rollout}},
		"the floor":              {pacing.Move{BelowFloor: true}, pacing.Floor, reasons{pacing.Drain, pacing.Return, pacing.Rebalance}},
		"the budget":             {pacing.Move{NoBudget: true}, pacing.Budget, reasons{pacing.Drain, pacing.Return, pacing.Rebalance}},
	} {
		for _, c.move.Reason = range all {
			want := pacing.Go
			if slices.Contains(c.held, c.move.Reason) {
				want = c.code
			}
			if got := pacing.Judge(c.move); got != want {
				t.Errorf("%s, reason %d: code %d; want %d", name, c.move.Reason, got, want)
			}
		}
	}
}

func TestTheLatestWishCountsAndAHaltReachesDependents(t *testing.T) {
	web := &spec.Rules{Group: "web", Needs: []spec.Need{{Group: "db"}}}
	ties := pacing.Couple([]*spec.Rules{web}, func(string) pacing.Group { return pacing.Group{Units: 1} }, 0)
	wishes := pacing.NewWishes()
	wishes.Put(model.Wish{ID: 1, What: model.Lock, Unit: model.Unit{Group: "web"}})
	wishes.Put(model.Wish{ID: 2, What: model.Lock})
	asked := wishes.For(model.Unit{Group: "web"}, web, ties["web"])
	if asked.Locked.ID != 2 || asked.Forbids(pacing.Rebalance) != pacing.Locked || asked.Forbids(pacing.Shutdown) != pacing.Go {
		t.Errorf("with two locks: %+v", asked)
	}
	wishes.Put(model.Wish{ID: 3, What: model.Halt, Unit: db})
	if asked = wishes.For(model.Unit{Group: "web"}, web, ties["web"]); asked.Halted == nil || asked.Needed != db {
		t.Errorf("after a halt of db: %+v", asked)
	}
	ties["web"].Set("", pacing.Well)
	if first, waits := ties["db"].StopsFirst("", wishes); !waits || first.Group != "web" {
		t.Errorf("db waits for %v, %v", first, waits)
	}
}

func TestANeedOfTheSameCopyIsMetByThatCopy(t *testing.T) {
	web := &spec.Rules{Group: "web", Needs: []spec.Need{{Group: "db", Same: true}}}
	ties := pacing.Couple([]*spec.Rules{web}, func(string) pacing.Group { return pacing.Group{Units: 2} }, 0)
	if concerned := ties["db"].Set("1", pacing.Well); !slices.Equal(concerned, []model.Unit{{Group: "web", Copy: "1"}}) {
		t.Errorf("the start of db/1 concerns %v", concerned)
	}
	if one, two := ties["web"].Need("1"), ties["web"].Need("2"); one.Unmet() || !two.Unmet() || !two.Down {
		t.Errorf("web/1 lacks %+v, and web/2 %+v", one, two)
	}
}

func TestWhenAUnitWaitsForItsLostMember(t *testing.T) {
	minute := spec.Duration(time.Minute)
	for name, c := range map[string]struct {
		loss pacing.Loss
		want pacing.Delay
	}{
		"just lost":               {pacing.Loss{At: now, Delay: minute}, pacing.Await},
		"back in time":            {pacing.Loss{At: now, Delay: minute, Fit: true}, pacing.Resume},
		"back too late":           {pacing.Loss{At: now.Add(-time.Minute), Delay: minute, Fit: true}, pacing.FailOver},
		"a clock set back":        {pacing.Loss{At: now.Add(time.Hour), Delay: minute}, pacing.FailOver},
		"commanded":               {pacing.Loss{At: now, Delay: spec.Never, Commanded: true}, pacing.FailOver},
		"blocked":                 {pacing.Loss{At: now, Delay: minute, SentAway: true}, pacing.FailOver},
		"dying in every start":    {pacing.Loss{At: now, Delay: minute, Repeated: true}, pacing.FailOver},
		"the same, without end":   {pacing.Loss{At: now, Delay: spec.Never, Repeated: true}, pacing.Await},
		"with a chosen successor": {pacing.Loss{At: now, Delay: spec.Never, Chosen: true}, pacing.FailOver},
	} {
		if got, _ := pacing.FailoverDelay(c.loss, now); got != c.want {
			t.Errorf("%s: %d; want %d", name, got, c.want)
		}
	}
}

func TestTheClusterPausesItselfOnce(t *testing.T) {
	holds, overruled := model.Wish{What: model.Pause, State: model.Done}, model.Wish{What: model.Pause, State: model.Withdrawn}
	for name, c := range map[string]struct {
		losses pacing.Losses
		pause  model.Wish
		want   pacing.Response
	}{
		"one too many":         {pacing.Losses{Lost: 2, MaxLost: 1, ResumeBelow: 1}, model.Wish{}, pacing.Pause},
		"one is silent":        {pacing.Losses{Lost: 1, Silent: 1, MaxLost: 1, ResumeBelow: 1}, model.Wish{}, pacing.Watch},
		"overruled":            {pacing.Losses{Lost: 3, MaxLost: 1, ResumeBelow: 1}, overruled, pacing.Stay},
		"one is still out":     {pacing.Losses{Lost: 1, MaxLost: 1, ResumeBelow: 1}, holds, pacing.Stay},
		"no max_lost any more": {pacing.Losses{Lost: 2}, holds, pacing.Unpause},
		"all are back":         {pacing.Losses{MaxLost: 1, ResumeBelow: 1}, holds, pacing.Unpause},
	} {
		if got := pacing.Respond(c.losses, c.pause); got != c.want {
			t.Errorf("%s: %d; want %d", name, got, c.want)
		}
	}
}

func TestAFailedDefinitionStopsItsRollout(t *testing.T) {
	if r := (pacing.Renewal{Units: 50, Rearming: 2}); r.StandbyRoom() != 3 || !r.MayRenewActive() {
		t.Errorf("%+v: room for %d standbys, an active: %v", r, r.StandbyRoom(), r.MayRenewActive())
	}
	if r := (pacing.Renewal{Units: 50, Refuted: true}); r.StandbyRoom() != 0 || r.MayRenewActive() {
		t.Errorf("%+v: room for %d standbys, an active: %v", r, r.StandbyRoom(), r.MayRenewActive())
	}
}

func TestAnUnwritableActiveWaitsOnlyForWhatItsSuccessorNeeds(t *testing.T) {
	for want, m := range map[pacing.Code]pacing.Move{
		pacing.Go:    {NoBudget: true, BelowFloor: true},
		pacing.Claim: {Claimed: true},
		pacing.Needs: {Need: pacing.Need{Unit: db, Down: true}},
	} {
		if m.Reason = pacing.Unwritable; pacing.Judge(m) != want {
			t.Errorf("%+v: code %d, want %d", m, pacing.Judge(m), want)
		}
	}
}
