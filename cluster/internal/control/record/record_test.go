package record_test

import (
	"encoding"
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// FuzzTexts: what is read from a text is written as that text again, and what is refused changes nothing.
func FuzzTexts(f *testing.F) {
	for _, text := range []string{"a1/1", "a1/01", "a/b/1", "a/b/c/d", "/0", "/", "//", "pair/switch", "pair/", "pair", "", "running", "up", "unknown", "a1/18446744073709551616"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		isWrittenAsRead[model.Member](t, text)
		isWrittenAsRead[model.Unit](t, text)
		isWrittenAsRead[model.Instance](t, text)
		isWrittenAsRead[record.Phase](t, text)
		isWrittenAsRead[model.MemberState](t, text)
	})
}

func isWrittenAsRead[T encoding.TextMarshaler, P interface {
	*T
	encoding.TextUnmarshaler
}](t *testing.T, text string) {
	var v, zero T
	if err := P(&v).UnmarshalText([]byte(text)); err != nil {
		if !reflect.DeepEqual(v, zero) {
			t.Errorf("%q is refused and leaves %v", text, v)
		}
		return
	}
	if back, err := v.MarshalText(); err != nil || string(back) != text {
		t.Errorf("%q is read as %v and written as %q (%v)", text, v, back, err)
	}
}

// TestEveryNameIsReadBack, and no text stands for two values.
func TestEveryNameIsReadBack(t *testing.T) {
	seen := map[string]bool{}
	for p := record.Unreported; p <= record.Completed; p++ {
		var back record.Phase
		if err := back.UnmarshalText([]byte(p.String())); err != nil || back != p || seen[p.String()] {
			t.Errorf("%v is read back as %v: %v", p, back, err)
		}
		seen[p.String()] = true
		if known := p != record.Unreported; known != (p.Progress() > 0) {
			t.Errorf("%v has progress %d", p, p.Progress())
		}
	}
	clear(seen)
	for s := model.Unknown; s <= model.Left; s++ {
		var back model.MemberState
		if err := back.UnmarshalText([]byte(s.String())); err != nil || back != s || seen[s.String()] {
			t.Errorf("%v is read back as %v: %v", s, back, err)
		}
		seen[s.String()] = true
	}
	for _, v := range []encoding.TextMarshaler{record.Phase(200), model.MemberState(200)} {
		if text, err := v.MarshalText(); err == nil {
			t.Errorf("%v is written as %q", v, text)
		}
	}
}

// TestNothingIsKnownOfTheZeroValues: a field that nobody has set never says that somebody is up or runs.
func TestNothingIsKnownOfTheZeroValues(t *testing.T) {
	if s := (record.MemberStatus{}).State; s != model.Unknown {
		t.Errorf("a state is %v", s)
	}
	if p := (record.Report{}).Phase; p != record.Unreported || p.Over() {
		t.Errorf("a phase is %v", p)
	}
}

// TestRecordsAreStoredWhole: every field of an order, a report and a wish is read back from what is stored of it.
func TestRecordsAreStoredWhole(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 6, time.UTC)
	a1, b1 := model.Member{Name: "a1", Incarnation: 1<<63 + 1}, model.Member{Name: "b1", Incarnation: 2}
	pair := model.Unit{Group: "pair", Copy: "3"}
	instance := model.Instance{Unit: pair, App: "switch"}
	active := record.Activation{Member: a1, Epoch: 3, Kind: app.Takeover, From: "b1", Handover: map[string][]byte{"switch": {0, 255}}, Why: "lost", Apps: []string{"switch"}, Definition: "1f", Addresses: []string{"10.0.0.7"}, Fast: true, Released: true, FenceRequired: true}
	for _, v := range []any{
		&record.Order{
			Unit: pair, Epoch: 3, Active: &active, Previous: &record.Activation{Member: b1, Epoch: 2}, Quiesce: true, Target: b1, Standby: []model.Member{b1},
			Failures: []record.Failure{{Member: b1, Epoch: 2, Until: at, Count: 2, Instance: instance, Err: "no disk", Active: true, Lost: true, Definition: "1f"}},
			Absent:   []record.Absence{{Member: "b1", Since: at}}, LostAt: at, Wish: 7, StandbyWish: 6, Completed: []string{"meter"}, Cause: "a move", MoveTo: b1, Renews: true, TrialPutOff: true,
			Renewal: record.Renewal{Member: b1, Definition: "2e"}, Last: "a1", Kept: &record.Kept{Handover: active.Handover, Loss: record.HandoverLoss{Wish: 7, Why: "x"}}, Chosen: "b1", Trial: record.Trial{Definition: "2e", Err: "x"}, Stopped: map[string]record.Confirmation{"b1": {Epoch: 2, Wish: 6}},
			Service: &record.Service{
				Runs: 3, Holder: "a1", Followers: []string{"b1"}, Survey: record.Survey{Number: 2, For: record.AfterEnd}, Strays: []model.Member{b1}, Retry: at,
				Marks: map[string]record.Mark{"switch": {Position: 1<<63 + 1, HasPosition: true, Epoch: 3, Sync: []string{"b1"}, HasSync: true, SyncNumber: 1}},
			},
			Maintenance: &record.Maintenance{Number: 4, Members: []string{"a1"}, Unguarded: "a1"},
		},
		&record.Report{
			Member: a1, Instance: instance, Phase: record.Running, Role: app.Active, Epoch: 3, Handover: []byte{1}, Handovers: []byte{2}, Lost: true, Lag: time.Second, Err: "x", StopFailed: true, Crashed: true, HandoverUnused: true, Start: "normal", Since: at, Definition: "1f",
			Probe: &record.Probe{Role: app.FoundActive, Position: 1<<63 + 1, HasPosition: true, Floor: 5, FloorEpoch: 3}, Maintenance: 4,
		},
		&record.MemberStatus{Member: a1, State: model.Suspect},
		&model.Alarm{Unit: pair, Name: "not-active", Why: "nobody", Running: true},
		&model.Wish{
			ID: 7, What: model.Move, Unit: pair, Member: "b1", By: "ann", Why: "new disk", At: at, Until: at, Caller: model.Caller{Who: "root", From: "process 7", Member: "a1"},
			State: model.Refused, Begun: true, Force: true, Mode: "night", Recall: "ann took it back", Moved: 2, Reason: "b1 is away", Code: model.Unfit,
		},
	} {
		for i := range reflect.ValueOf(v).Elem().NumField() {
			isStored := reflect.TypeOf(v).Elem().Field(i).Tag.Get("json") != "-"
			if isStored && reflect.ValueOf(v).Elem().Field(i).IsZero() {
				t.Fatalf("the test leaves field %d of %T out", i, v)
			}
		}
		text, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		back := reflect.New(reflect.TypeOf(v).Elem()).Interface()
		if err := json.Unmarshal(text, back); err != nil || !reflect.DeepEqual(v, back) {
			t.Errorf("%s is read back as %+v (%v)", text, back, err)
		}
	}
}
