package bootstrap

import (
	"testing"
	"time"
)

func TestOfManyProcessesTheOldestGoesFirst(t *testing.T) {
	for name, c := range map[string]struct {
		Precedence
		want bool
	}{
		"it is older":             {Precedence{Listed: 8, IsOlder: true}, true},
		"it is younger":           {Precedence{Listed: 8}, false},
		"the other may not found": {Precedence{Listed: 8, OtherIneligible: true}, true},
		"the other is a member":   {Precedence{Listed: 8, IsOlder: true, OtherHasState: true}, false},
		"there are few":           {Precedence{Listed: 7, IsOlder: true}, false},
		"it yields itself":        {Precedence{Listed: 8, IsOlder: true, Yields: true}, false},
		"it has tried for long":   {Precedence{Listed: 8, IsOlder: true, Age: 12 * time.Second}, false},
	} {
		if got := c.GoesFirst(); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestARoundThatAnElderHasEndedFoundsNothing(t *testing.T) {
	facts := Facts{Now: time.Unix(1000, 0), Arbiter: true, Discovery: true}
	f, _ := Founder{}.Judge(facts)
	facts.Now, facts.Elder = facts.Now.Add(time.Minute), "h:1"
	if _, verdict := f.Judge(facts); verdict.Step != Wait {
		t.Errorf("%+v, although not all were asked", verdict)
	}
}

func TestNobodyWaitsForAProcessThatCannotFound(t *testing.T) {
	facts := Facts{Now: time.Unix(1000, 0), Arbiter: true, Discovery: true}
	listening, _ := Founder{}.Judge(facts)
	refused, _ := listening.Claimed(facts, Refused, "taken")
	failed, _ := listening.Claimed(facts, Failed, "no permission")
	blocked, _ := listening.Judge(Facts{Listed: "m7 at h:7"})
	warned, _ := listening.Judge(Facts{Cluster: true})
	warned, _ = warned.Judge(facts)
	for name, f := range map[string]Founder{"listening": listening, "refused": refused, "failed": failed, "blocked": blocked, "warned": warned} {
		if f.Yields() == (name == "listening") {
			t.Errorf("%s: yields: %t", name, f.Yields())
		}
	}
}
