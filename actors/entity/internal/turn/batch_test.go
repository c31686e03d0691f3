package turn

import "testing"

func TestOnlyAWholeTurnOfOneJobIsBatchable(t *testing.T) {
	done := Job{Standing: Concluded}
	for name, c := range map[string]struct {
		actor Actor
		open  []Job
		want  bool
	}{
		"an answered call":      {open: []Job{{Closed: true}, done}, want: true},
		"a timer":               {},
		"the last turn":         {actor: Actor{Ended: true}, open: []Job{done}},
		"a deletion":            {actor: Actor{Deletes: true}, open: []Job{done}},
		"with an answer by PID": {actor: Actor{OwesReplies: true}, open: []Job{done}},
		"beside an open call":   {open: []Job{{}, done}},
		"unanswered":            {open: []Job{{}}},
		"void":                  {open: []Job{{Standing: Void}}},
		"alone":                 {open: []Job{{Standing: Concluded, Alone: true}}},
		"stored in part":        {open: []Job{{Standing: Concluded, exposed: true}}},
		"with a marker":         {open: []Job{{Standing: Concluded, marked: true}}},
	} {
		var open []*Job
		for _, j := range c.open {
			open = append(open, &j)
		}
		if _, is := Batchable(c.actor, open); is != c.want {
			t.Errorf("%s: %v", name, is)
		}
	}
}
