package program

import (
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
)

func TestAPlainApplicationIsChecked(t *testing.T) {
	pair := Pair("till", func() app.App { return nil })
	for _, c := range []struct {
		name      string
		group     Group
		isChecked bool
		stop      time.Duration
	}{
		{"by default", pair, false, 67 * time.Second},
		{"with a longer limit", pair.HangAfter(time.Minute), true, 75 * time.Second},
		{"without a limit", pair.HangAfter(Never), false, 70 * time.Second},
		{"held, as in 0.6", pair.Hold().Balanced(), false, 5 * time.Second},
	} {
		s, err := parse(Program{Groups: []Group{c.group}}.derived("shop"), nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.Applications["till"]; (got.Check != nil) != c.isChecked || got.StopTimeout.Std() != c.stop {
			t.Errorf("%s: the check is %v, and the stop may take %v", c.name, got.Check, got.StopTimeout)
		}
	}
}

func TestAPlainApplicationRefusesFinishBacklog(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("the option is accepted")
		}
	}()
	Pair("till", func() app.App { return nil }).FinishBacklog()
}
