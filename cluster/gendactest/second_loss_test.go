package gendactest

import (
	"testing"
	"time"
)

// b1 comes back, and dies again. Unless the leader is held up, b1 starts the unit at 1.794 s.
func TestOnlyAnUnreportedStartForfeitsTheDelay(t *testing.T) {
	const (
		addresses = 1
		failsOver = "c1: failover"
		resumes   = "b1: normal, epoch 946684800003"
		stall     = "1.78s stall-disk leader: for 600ms"
		pause     = "1.78s pause leader: for 400ms"
	)
	for name, c := range map[string]struct{ trouble, dies, successor string }{
		"at once":               {"", "1.8s", failsOver},
		"after its report":      {"", "3s", resumes},
		"while the leader lags": {stall, "2.3s", failsOver},
		"after a late report":   {stall, "2.55s", resumes},
		"before its start":      {pause, "2.1s", failsOver},
		"after a late start":    {pause, "2.25s", resumes},
	} {
		t.Run(name, func(t *testing.T) {
			parsed, err := parseScript("seed 595761475\n0s disk-time by 20ms\n1.47s kill-proven b1 for 80ms\n" + c.trouble + "\n" + c.dies + " kill-proven b1 for 2.82s")
			if err != nil {
				t.Fatal(err)
			}
			out := play(t, defaults([]Option{Operations(), Within(4 * time.Second)}), parse(t, sites[addresses]), services(), parsed)
			if len(out.problems) > 0 {
				t.Fatalf("%v\n%s", out.problems, out.timeline())
			}
			out.after(t, "b1 is killed", "back/mail starts as active on "+c.successor)
		})
	}
}

// The halt gets no answer, and no copy may be promoted without the operator.
func TestTheOperatorOfADatabaseActsAfterAnUnansweredHalt(t *testing.T) {
	d := &database{synchronous: true}
	parsed, err := parseScript("seed 595761134\n0s kill b1 for 12s\n500ms old-data a1 by 15s\n4.786s halt db for 260ms\n4.787s kill leader: for 6.74s\n7.19s old-data b1 by 1s")
	if err != nil {
		t.Fatal(err)
	}
	out := play(t, d.settings(), parse(t, trioOfDatabases), d.apps(), parsed)
	if len(out.problems) > 0 {
		t.Fatalf("%v\n%s", out.problems, out.timeline())
	}
	out.after(t, "halt has no answer", "the operator acts on")
}
