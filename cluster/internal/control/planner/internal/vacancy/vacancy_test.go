package vacancy_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner/internal/vacancy"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

var (
	now    = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	first  = model.Member{Name: "a1", Incarnation: 1}
	second = model.Member{Name: "a1", Incarnation: 2}
)

// silent returns a holder whose lease runs for one more second, after a change.
func silent(change func(h *vacancy.Holder)) vacancy.Holder {
	h := vacancy.Holder{Process: vacancy.Process{Member: first, State: model.Suspect, SafeAt: now.Add(time.Second)}, Epoch: 3}
	change(&h)
	return h
}

func TestAHolderIsGoneOnlyOnEvidence(t *testing.T) {
	type holder = vacancy.Holder
	for name, c := range map[string]struct {
		change func(h *holder)
		code   vacancy.Code
		gone   bool
	}{
		"silence":                  {func(*holder) {}, vacancy.LeaseRuns, false},
		"an unknown lease":         {func(h *holder) { h.SafeAt = time.Time{} }, vacancy.LeaseRuns, false},
		"the end of the lease":     {func(h *holder) { h.SafeAt = now }, vacancy.LeaseOver, true},
		"a release under way":      {func(h *holder) { h.SafeAt, h.Release = now, time.Second }, vacancy.Releasing, false},
		"the release time":         {func(h *holder) { h.SafeAt, h.Release = now.Add(-time.Second), time.Second }, vacancy.LeaseOver, true},
		"a release seen to end":    {func(h *holder) { h.SafeAt, h.Release, h.SeenStopped = now, time.Second, true }, vacancy.LeaseOver, true},
		"seen, within the lease":   {func(h *holder) { h.Release, h.SeenStopped = time.Second, true }, vacancy.LeaseRuns, false},
		"a release cut by a fence": {func(h *holder) { h.SafeAt, h.Release, h.Fenced = now, time.Second, true }, vacancy.Fenced, true},
		"up with an old lease":     {func(h *holder) { h.State, h.SafeAt = model.Up, now }, vacancy.Stopping, false},
		"its report":               {func(h *holder) { h.State, h.Stopped = model.Up, true }, vacancy.Stopped, true},
		"its goodbye":              {func(h *holder) { h.State = model.Left }, vacancy.Left, true},
		"dead":                     {func(h *holder) { h.State = model.Dead }, vacancy.LeaseRuns, false},
		"dead and fast":            {func(h *holder) { h.State, h.Fast = model.Dead, true }, vacancy.DeadAndFast, true},
		"unlisted and fast":        {func(h *holder) { h.State, h.Fast = model.Unknown, true }, vacancy.LeaseRuns, false},
		"its guard":                {func(h *holder) { h.Ended = true }, vacancy.GuardProof, true},
		"its fence":                {func(h *holder) { h.Fenced = true }, vacancy.Fenced, true},
		"a failed stop":            {func(h *holder) { h.StopFailed, h.Stopped, h.SafeAt = true, true, now }, vacancy.Unconfirmed, false},
		"a required fence":         {func(h *holder) { h.FenceRequired, h.SafeAt = true, now }, vacancy.Unconfirmed, false},
		"required, and confirmed":  {func(h *holder) { h.FenceRequired, h.SafeAt, h.Confirmed = true, now, true }, vacancy.LeaseOver, true},
		"required, and back again": {func(h *holder) { h.FenceRequired, h.SafeAt, h.Latest = true, now, second }, vacancy.LeaseOver, true},
	} {
		if v := vacancy.Judge(silent(c.change), now); v.Code != c.code || v.Gone() != c.gone {
			t.Errorf("%s: code %d, gone %v; want %d, %v", name, v.Code, v.Gone(), c.code, c.gone)
		}
	}
}

func TestAFenceNeverHitsALaterProcess(t *testing.T) {
	if after, may := vacancy.FenceLost(silent(func(*vacancy.Holder) {}), time.Second); !may || after != time.Second {
		t.Errorf("a silent holder: after %v, %v", after, may)
	}
	if after, may := vacancy.FenceLost(silent(func(h *vacancy.Holder) { h.State = model.Dead }), time.Second); !may || after != 0 {
		t.Errorf("a dead holder: after %v, %v", after, may)
	}
	if !vacancy.FenceUnstopped(silent(func(h *vacancy.Holder) { h.State, h.Latest, h.StopFailed = model.Up, first, true })) {
		t.Error("a member that is up and fails to stop is not fenced")
	}
	back := silent(func(h *vacancy.Holder) { h.Latest, h.StopFailed = second, true })
	if _, may := vacancy.FenceLost(back, 0); may || vacancy.FenceUnstopped(back) {
		t.Error("a member with a later process is fenced")
	}
}

func TestAConfirmationCountsOnce(t *testing.T) {
	o := &record.Order{Unit: model.Unit{Group: "db"}, Epoch: 3}
	d := vacancy.Doubt{Kind: vacancy.FailedStop, Epoch: 3, Process: vacancy.Process{Member: first}}
	wishes := []model.Wish{{ID: 7, What: model.ConfirmStopped, Unit: o.Unit, Member: "a1"}, {ID: 8, What: model.ConfirmStopped, Unit: o.Unit, Member: "b1"}}
	s := vacancy.Settle(d, o, wishes)
	if s.Proof != vacancy.ByOperator || s.Confirmation != (record.Confirmation{Epoch: 3, Wish: 7}) {
		t.Fatalf("settled as %+v", s)
	}
	o.Stopped, d.Epoch = map[string]record.Confirmation{"a1": s.Confirmation}, 4
	if s := vacancy.Settle(d, o, wishes); s.Proof != vacancy.NoProof {
		t.Errorf("a later failed stop is settled as %+v", s)
	}
}

func TestAGuardSettlesOnlyStopsOfBareCommands(t *testing.T) {
	stop := func(app string, bare bool) vacancy.Doubt {
		return vacancy.Doubt{Kind: vacancy.FailedStop, Epoch: 3, Process: vacancy.Process{Member: first, Ended: true}, Instance: model.Instance{App: app}, OnlyProcesses: bare}
	}
	for want, doubts := range map[vacancy.Proof][]vacancy.Doubt{
		vacancy.ByGuard: {stop("a", true), stop("b", true)},
		vacancy.NoProof: {stop("a", true), stop("mount", false)},
	} {
		merged := vacancy.Merge(doubts)
		if got := vacancy.Settle(merged[0], &record.Order{}, nil).Proof; len(merged) != 1 || got != want {
			t.Errorf("%d doubts with proof %d; want one with %d", len(merged), got, want)
		}
	}
}

func TestAServiceIsKeptUntilItIsGuardedOrStopped(t *testing.T) {
	over := &record.Maintenance{Unguarded: "a1"}
	for want, s := range map[vacancy.Keeping]vacancy.Service{
		vacancy.Unchanged:    {Member: "a1", Outlives: true},
		vacancy.EndedStopped: {Member: "a1", Outlives: true, Stopped: true},
		vacancy.EndedGuarded: {Member: "a1", Outlives: true, Guarded: true},
	} {
		if got := vacancy.Keep(over, s); got != want {
			t.Errorf("%+v: %d; want %d", s, got, want)
		}
	}
}

func TestASwapOfAddressesIsACircleOfClaims(t *testing.T) {
	shares := map[string]vacancy.Share{
		"x": {Rules: &spec.Rules{Group: "x", Run: []string{"ipx"}, Definition: "new"}, Addresses: []string{"10.0.0.2"}},
		"y": {Rules: &spec.Rules{Group: "y", Run: []string{"ipy"}, Definition: "new"}, Addresses: []string{"10.0.0.1"}},
	}
	orders := map[string]*record.Order{
		"x": {Epoch: 1, Active: &record.Activation{Apps: []string{"ipx"}, Addresses: []string{"10.0.0.1"}, Definition: "old"}},
		"y": {Epoch: 1, Active: &record.Activation{Apps: []string{"ipy"}, Addresses: []string{"10.0.0.2"}, Definition: "old"}},
	}
	claims := vacancy.NewClaims()
	for group, o := range orders {
		claims.Put(model.Unit{Group: group}, shares[group].Claimed(o, nil, nil))
	}
	if c, blocks := claims.Blocker(shares["x"], orders["x"], orders["x"].Active); !blocks || c.Group != "y" || c.Resource.String() != "10.0.0.2" {
		t.Errorf("x waits for %+v, %v", c, blocks)
	}
	awaited := claims.AwaitedBy("x", func(group string) (vacancy.Demand, bool) { return vacancy.Demand{Share: shares[group]}, true })
	if !reflect.DeepEqual(awaited, map[string]bool{"x": true, "y": true}) {
		t.Errorf("x awaits %v", awaited)
	}
	if _, lost := claims.Put(model.Unit{Group: "y"}, nil); !lost {
		t.Error("y has lost no claim")
	}
	if c, blocks := claims.Blocker(shares["x"], orders["x"], orders["x"].Active); blocks {
		t.Errorf("x still waits for %+v", c)
	}
}
