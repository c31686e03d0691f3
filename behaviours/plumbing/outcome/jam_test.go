package outcome

import (
	"testing"
	"time"
)

func TestOnlyAGrowingBacklogThatServesNobodyIsAJam(t *testing.T) {
	at := func(second int64, length int, inVain int64) Queue {
		return Queue{At: time.Unix(second, 0), Length: length, InVain: inVain, Moves: true}
	}
	first, jammed, hung := at(0, 50, 20), at(10, 150, 300), at(10, 150, 300)
	hung.Moves = false
	for name, c := range map[string]struct {
		looks   []Queue
		refuses bool
	}{
		"grows":                       {[]Queue{first, jammed}, true},
		"has not lasted":              {[]Queue{first, at(9, 150, 300)}, false},
		"shrinks by itself":           {[]Queue{first, at(10, 49, 300)}, false},
		"was short":                   {[]Queue{at(0, 2, 20), jammed}, false},
		"no more callers give up":     {[]Queue{first, at(10, 150, 21)}, false},
		"the actor hangs":             {[]Queue{first, hung}, false},
		"clears slowly":               {[]Queue{first, jammed, at(19, 149, 300), at(28, 149, 300)}, true},
		"has cleared":                 {[]Queue{first, jammed, at(11, 0, 300)}, false},
		"somebody is served":          {[]Queue{first, jammed, at(11, 100, 10)}, false},
		"sends keep it from clearing": {[]Queue{first, jammed, at(70, 200, 400)}, false},
	} {
		jam := Watch(c.looks[0])
		for _, q := range c.looks[1:] {
			jam = jam.After(q)
		}
		if jam.Refuses() != c.refuses {
			t.Errorf("%s: refuses is %t", name, jam.Refuses())
		}
	}
}

func TestACallWithAmpleTimeIsNotLate(t *testing.T) {
	for within, want := range map[time.Duration]time.Duration{2 * time.Second: time.Second, 30 * time.Second: 25 * time.Second} {
		if got := LateAfter(within); got != want {
			t.Errorf("a call of %v is late after %v", within, got)
		}
	}
}
