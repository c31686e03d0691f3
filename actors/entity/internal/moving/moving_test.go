package moving

import (
	"errors"
	"strings"
	"testing"
	"time"
)

func TestWhatFollowsEachPhase(t *testing.T) {
	phases := []Phase{Checking, Copying, Paused, Cleaning, Undoing}
	for name, c := range map[string]struct {
		step func(Record) Record
		want string
	}{
		"an abort":      {func(r Record) Record { return r.Undone("no") }, "failed undoing undoing cleaning undoing"},
		"a failed step": {func(r Record) Record { return r.Stumbled(time.Time{}, errors.New("no")) }, "checking copying copying cleaning undoing"},
		"a new mover":   {func(r Record) Record { return r.Fenced(time.Time{}) }, "checking copying copying cleaning undoing"},
		"a restore":     {Record.Outdated, "failed failed failed failed failed"},
	} {
		var got []string
		for _, phase := range phases {
			got = append(got, string(c.step(Record{Phase: phase}).Phase))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s leads from %v to %v; wanted %s", name, phases, got, c.want)
		}
	}
}

func TestEpochsRiseWhateverTheClockSays(t *testing.T) {
	now := time.Unix(1000, 0)
	first := Record{}.Fenced(now)
	second := first.Fenced(now.Add(-time.Hour))
	if next := (Record{}).Fenced(now.Add(time.Second)); second.Epoch <= first.Epoch || next.Epoch <= second.Epoch {
		t.Errorf("the epochs are %d, %d, and %d in the next move", first.Epoch, second.Epoch, next.Epoch)
	}
}

func TestWhoPauses(t *testing.T) {
	r := Record{Groups: []string{"a"}, Store: "db", Phase: Paused}
	for u, want := range map[Unit]Duty{
		{Group: "a", Place: "db", IsSettled: true, IsChecked: true}: Pause,
		{Group: "a", Place: "db", IsSettled: true}:                  Wait,
		{Group: "a", Place: "db", IsChecked: true}:                  Wait,
		{Group: "b", Place: "db", IsSettled: true}:                  Pause,
		{Group: "b", Place: "", IsSettled: true}:                    Serve,
	} {
		if got := DutyOf(r, u); got != want {
			t.Errorf("%+v has the duty %d, wanted %d", u, got, want)
		}
	}
	if r.IsStill("a", Claims{}) || r.IsStill("b", Claims{Serving: 1, Paused: 1}) || !r.IsStill("b", Claims{}) || !r.IsStill("a", Claims{Paused: 1}) {
		t.Error("the last pass waits for the wrong units")
	}
}

func TestOneMoveAtATime(t *testing.T) {
	on := Record{Groups: []string{"a"}, ToStore: true, Phase: Copying, Passes: 1}
	if got, err := Start(on, Record{Groups: []string{"a"}, ToStore: true}); err != nil || got.Passes != 1 {
		t.Errorf("the same move again: %+v, %v", got, err)
	}
	for latest, wanted := range map[*Record]Record{
		&on:             {Groups: []string{"a"}},
		{Phase: Done}:   {},
		{Phase: Failed}: {Groups: []string{"a"}, MaxPause: -1},
		{}:              {Groups: make([]string, MaxGroups+1)},
	} {
		if _, err := Start(*latest, wanted); err == nil {
			t.Errorf("%+v starts after %+v", wanted, latest)
		}
	}
}
