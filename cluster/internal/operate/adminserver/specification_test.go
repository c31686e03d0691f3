package adminserver

import (
	"context"
	"errors"
	"reflect"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// ledger is a member with one version, which tells what it was asked.
type ledger struct {
	fake
	version spec.Version
	spec    *spec.Spec
	applied admin.Applied
	seen    admin.Outlook
	missing []string // of each look at a version; then nothing

	asked   admin.ApplyOptions
	digest  string // of what was to be applied or supposed
	suppose admin.Supposition
}

func (l *ledger) Specifications() admin.Specifications { return l }

func (l *ledger) Versions(context.Context) ([]spec.Version, error) {
	return []spec.Version{l.version}, nil
}

func (l *ledger) Version(_ context.Context, number uint64) (spec.Version, *spec.Spec, error) {
	if number != 0 && number != l.version.Number {
		return spec.Version{}, nil, admin.ErrUnknownVersion
	}
	return l.version, l.spec, nil
}

func (l *ledger) Apply(_ context.Context, s *spec.Spec, o admin.ApplyOptions) (admin.Applied, error) {
	l.asked, l.digest = o, s.Digest()
	return l.applied, nil
}

func (l *ledger) AwaitVersion(_ context.Context, number uint64) error {
	if len(l.missing) == 0 {
		return nil
	}
	missing := l.missing[0]
	l.missing = l.missing[1:]
	return &admin.Unsettled{Version: number, Missing: missing}
}

func (l *ledger) Foresee(_ context.Context, what admin.Supposition) (admin.Outlook, error) {
	l.suppose, l.digest = what, what.Spec.Digest()
	return l.seen, nil
}

// TestTheSpecificationIsReadAndChanged by way of a member, with all that it says.
func TestTheSpecificationIsReadAndChanged(t *testing.T) {
	s, err := spec.Parse([]byte("cluster: shop\nmembers: {a1: {}, b1: {}}\napplications: {till: {start_timeout: 3s, config: {port: 80}}}\n" +
		"groups: [{name: pair, on: [a1, b1], run: [till], copies: 2, standby: 1}]\n"))
	if err != nil {
		t.Fatal(err)
	}
	pair, a1, b1 := model.Unit{Group: "pair", Copy: "2"}, model.Member{Name: "a1", Incarnation: 3}, model.Member{Name: "b1", Incarnation: 4}
	steps := []model.Step{{Unit: pair, What: "activate b1", Why: "a1 is silent"}}
	alarms := []model.Alarm{{Unit: pair, Name: "redundancy-lost", Why: "no standby"}, {Name: "mass-failure", Why: "half of all"}}
	l := &ledger{
		version: spec.Version{Number: 7, Digest: s.Digest(), By: "ann", Why: "more", At: time.Date(2026, 1, 2, 3, 4, 5, 6, time.UTC), Caller: model.Caller{Who: "root"}}, spec: s,
		seen:    admin.Outlook{Steps: steps, Alarms: alarms, Rest: true, Moved: []model.Moved{{Unit: pair, From: a1, To: b1, Kind: app.Failover, Cause: "a1 is silent", Lasted: time.Second, Later: time.Minute}}},
		missing: []string{"pair/2 has yet to start", "b1 runs by version 6"},
	}
	l.applied = admin.Applied{Version: l.version, Steps: steps, Alarms: alarms, Changes: []spec.Change{{Kind: "group", Name: "pair", Field: "copies", From: "2", To: "3"}}}
	c := serve(t, l).Specifications()
	if all, err := c.Versions(t.Context()); err != nil || !reflect.DeepEqual(all, []spec.Version{l.version}) {
		t.Errorf("versions: %+v, %v", all, err)
	}
	if v, is, err := c.Version(t.Context(), 0); err != nil || v != l.version || is.Digest() != s.Digest() {
		t.Errorf("the latest: %+v, %v", v, err)
	}
	if _, _, err := c.Version(t.Context(), 6); !errors.Is(err, admin.ErrUnknownVersion) {
		t.Errorf("a version that is not kept: %v", err)
	}
	o := admin.ApplyOptions{By: "ann", Why: "more", Expect: 6, DryRun: true, StopRemoved: true, Ahead: true}
	applied, err := c.Apply(t.Context(), s, o)
	if o.Caller = l.asked.Caller; o.Caller.Who != "127.0.0.1" {
		t.Errorf("it was applied by %+v", o.Caller)
	}
	if err != nil || !reflect.DeepEqual(applied, l.applied) || l.asked != o || l.digest != s.Digest() {
		t.Errorf("applied %+v, %v; asked %+v", applied, err, l.asked)
	}
	if err := c.AwaitVersion(t.Context(), 7); err != nil || len(l.missing) > 0 {
		t.Errorf("it was given up before it was done: %v, %q", err, l.missing)
	}
	l.digest = ""
	what := admin.Supposition{Lost: []string{"a1"}, Killed: []string{"b1"}, Wishes: []model.Wish{{What: model.Halt, Unit: pair, By: "ann"}}, Spec: s}
	if seen, err := c.Foresee(t.Context(), what); err != nil || !reflect.DeepEqual(seen, l.seen) || l.digest != s.Digest() {
		t.Errorf("foreseen: %+v, %v", seen, err)
	}
	if l.suppose.Spec = s; !reflect.DeepEqual(l.suppose, what) {
		t.Errorf("supposed: %+v, want %+v", l.suppose, what)
	}
}
