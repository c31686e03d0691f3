package admission_test

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

func namesOf(all []store.Admission) (names string) {
	for _, a := range all {
		names += a.Member.Name
	}
	return names
}

func TestThoseAdmittedTogetherKeepTheRules(t *testing.T) {
	s := shop(t).With(store.Admissions{ByName: map[string]store.Admission{
		"f0": process("f0", 5, "h:1", "web"), "f3": process("f3", 5, "h:7", "web"), "f4": process("f4", 5, "h:8", "web"),
	}})
	granted := process("w1", 5, "h:2", "worker")
	waiting := []store.Admission{
		process("f0", 6, "h:3", "web"), // its holder lives elsewhere
		process("f1", 5, "no port", "web"),
		process("f2", 5, "h:4", "web"),
		process("f3", 6, "h:7", "web"),    // restarted
		process("f4", 5, "h:8", "web"),    // admitted by the write before
		process("w1", 6, "h:2", "worker"), // the name of the granted one
		process("w2", 5, "h:5", "worker"),
		process("w3", 5, "h:6", "worker"), // beyond max
	}
	up := admission.Presence{State: model.Up}
	names := namesOf(admission.Together(s, granted, waiting, map[string]admission.Presence{"f0": up, "f3": up, "f4": up}, admission.Load{}))
	if names != "w1f2f3w2" || len(s.Admissions.ByName) != 3 {
		t.Errorf("%s are admitted, and the specification has %v", names, s.Admissions.ByName)
	}
}

func TestNewMembersWithAReplicaComeAFewAtATime(t *testing.T) {
	justAdmitted, noLeaseYet := admission.Presence{}, admission.Presence{State: model.Suspect}
	strained := admission.Load{SinceStrain: 100 * time.Millisecond, SinceNewcomer: 900 * time.Millisecond}
	lately, lasting := admission.Load{SinceStrain: 4 * time.Second}, admission.Load{SinceNewcomer: time.Second}
	for name, c := range map[string]struct {
		up, others    int
		presence      admission.Presence // of the others
		othersAreThin bool
		thin, returns bool           // those that ask
		load          admission.Load // zero: it is calm
		want          int            // of ten
	}{
		"a small cluster":            {up: 1, want: 6},
		"a large one":                {up: 10, want: 3},
		"two are on their way":       {up: 10, others: 2, presence: justAdmitted, want: 1},
		"three are on their way":     {up: 10, others: 3, presence: noLeaseYet, want: 0},
		"three never come":           {up: 10, others: 3, presence: admission.Presence{LostFor: time.Second}, want: 3},
		"three have died":            {up: 10, others: 3, presence: admission.Presence{State: model.Dead}, want: 3},
		"thin ones are on their way": {up: 10, others: 3, othersAreThin: true, want: 3},
		"thin ones do not wait":      {up: 10, others: 3, thin: true, want: 10},
		"nor do those that return":   {up: 10, others: 3, returns: true, want: 10},

		"the members answer late":     {up: 10, load: strained, want: 0},
		"they have done so lately":    {up: 10, load: lately, want: 1},
		"and one is on its way":       {up: 10, others: 1, presence: noLeaseYet, load: lately, want: 0},
		"they always do":              {up: 10, load: lasting, want: 1},
		"thin ones come under strain": {up: 10, thin: true, load: strained, want: 10},
		"and those that return":       {up: 10, returns: true, load: strained, want: 10},
	} {
		admitted, presences := map[string]store.Admission{}, map[string]admission.Presence{}
		for i := range c.up + c.others {
			a, p := process(fmt.Sprint("m", i), 1, "h:1", "web"), admission.Presence{State: model.Up}
			if i >= c.up {
				a.Thin, p = c.othersAreThin, c.presence
			}
			admitted[a.Member.Name], presences[a.Member.Name] = a, p
		}
		var asking []store.Admission
		for i := range 10 {
			a := process(fmt.Sprint("n", i), 2, "h:1", "web")
			if a.Thin = c.thin; c.returns {
				a.Member.Name = fmt.Sprint("m", i)
			}
			asking = append(asking, a)
		}
		s := shop(t).With(store.Admissions{ByName: admitted})
		if got := admission.Together(s, asking[0], asking, presences, cmp.Or(c.load, admission.Load{SinceStrain: 5 * time.Second})); len(got) != c.want {
			t.Errorf("%s: %q are admitted, want %d", name, namesOf(got), c.want)
		}
	}
}
