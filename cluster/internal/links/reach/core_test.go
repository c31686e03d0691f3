package reach

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/model"
)

func TestWhenAVoterTakesTheLead(t *testing.T) {
	worker := []model.Member{{Name: "w1", Incarnation: 1}}
	for name, c := range map[string]struct {
		change func(second int, f *Facts)
		fails  bool
		want   []int // the seconds at which it does
	}{
		"once for a process that stays away": {want: []int{5}},
		"later with a lower rank":            {change: func(_ int, f *Facts) { f.Rank = 1 }, want: []int{8}},
		"never as a witness":                 {change: func(_ int, f *Facts) { f.Rank = -1 }},
		"never if a member would lose":       {change: func(_ int, f *Facts) { f.IsLinked = false }},
		"never for a dead process":           {change: func(_ int, f *Facts) { f.Stranded = nil }},
		"never while leaders change":         {change: func(s int, f *Facts) { f.Term = uint64(s / 4) }},
		"never for short cuts":               {change: func(s int, f *Facts) { f.Stranded = worker[:min(1, s%5)] }},
		"never for several that are each cut off briefly": {change: func(s int, f *Facts) {
			f.Stranded = []model.Member{{Name: strconv.Itoa(s / 4)}, {Name: strconv.Itoa(s/4 + 100)}}
		}},
		"also for a name whose process keeps restarting": {want: []int{5}, change: func(s int, f *Facts) {
			if s <= 5 {
				f.Stranded = []model.Member{{Name: "w1", Incarnation: uint64(6 - s)}}
			}
		}},
		"ever more rarely if that fails": {fails: true, want: []int{5, 16, 37}},
		"again after the process was up": {want: []int{5, 26}, change: func(s int, f *Facts) {
			if s == 20 {
				f.Absent, f.Stranded = nil, nil
			}
		}},
	} {
		var (
			r    Rescuer
			step Step
			got  []int
		)
		for second := range 60 {
			f := Facts{Now: time.Unix(int64(second), 0), Absent: worker, Stranded: worker, IsLinked: true}
			if !c.fails {
				f.Term = uint64(len(got))
			}
			if c.change != nil {
				c.change(second, &f)
			}
			if r, step = r.Judge(f); step == TakeLead {
				got = append(got, second)
				r = r.Attempted(f, !c.fails)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: at %v, want %v", name, got, c.want)
		}
	}
}

func TestWhichComplaintsShowACut(t *testing.T) {
	type word struct{ second, term uint64 }
	for name, c := range map[string]struct {
		said             []word
		canBeAsked, want bool
	}{
		"one of a stranger":              {said: []word{{0, 2}}, want: true},
		"one of a member":                {said: []word{{0, 2}}, canBeAsked: true},
		"a member's in quick succession": {said: []word{{0, 2}, {4, 2}}, canBeAsked: true},
		"a member's that go on":          {said: []word{{0, 2}, {3, 2}, {5, 2}}, canBeAsked: true, want: true},
		"a member's of two leaders":      {said: []word{{0, 1}, {5, 2}}, canBeAsked: true},
		"one of an earlier leader":       {said: []word{{0, 1}}},
	} {
		var all complaint
		for _, w := range c.said {
			all = all.repeated(w.term, time.Unix(int64(w.second), 0))
		}
		if got := all.showsCut(2, c.canBeAsked); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
