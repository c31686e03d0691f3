package gendactest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/bench/long"
)

// a1 ends at each moment of the removal of the only other voter, also before its disk says that the change is committed.
func TestARemovedMemberOutlastsACrashOfTheLastVoter(t *testing.T) {
	long.Test(t)
	const grows, removedAt = 3, 1880
	for name, c := range map[string]struct {
		start   string
		step    int // in milliseconds
		options []Option
	}{
		"a quick disk": {"seed 95773569\n0s add new1\n0s disk-time by 10ms", 2, nil},
		"a slow disk":  {"seed 95773569\n0s add new1\n1.5s slow-disk a1 for 3s by 400ms", 100, nil},
		"a group":      {"seed 8\n0s add new1\n1.5s disk-time by 400ms", 60, []Option{Leaders(tickets)}},
	} {
		for i := 1; i <= 20; i++ {
			t.Run(fmt.Sprint(name, " ", i), func(t *testing.T) {
				const script = "%s\n%dms rollback\n%dms kill-proven a1 for 1.5s"
				s, err := parseScript(fmt.Sprintf(script, c.start, removedAt, removedAt+i*c.step))
				if err != nil {
					t.Fatal(err)
				}
				out := play(t, defaults(append(c.options, Operations())), parse(t, sites[grows]), services(), s)
				if len(out.problems) > 0 || strings.Contains(out.timeline(), "new1 is switched off") {
					t.Errorf("%v, want new1 to exit by itself:\n%s", out.problems, out.timeline())
				}
			})
		}
	}
}

// The others lose their majority just before the instances of the removed m1 have stopped.
func TestAMemberThatWasListedAgainNeedsANewProofOfItsDismissal(t *testing.T) {
	four := strings.NewReplacer("[m1, m2]", "[m1, m3, m2]", "m3: {}", "m3: {}, m4: {}").Replace(pair)
	s, apps := parse(t, four), tills(func() app.App { return slowToStop{} })
	for more, stays := range map[string]bool{"": false, "1s rollback\n2s remove m1\n": true} {
		script, err := parseScript("seed 1\n0s remove m1\n" + more + "2.9s kill m2 for 40s\n2.9s kill m4 for 40s")
		if err != nil {
			t.Fatal(err)
		}
		out := play(t, defaults([]Option{Operations()}), s, apps, script)
		if after, _ := out.after(t, "m2 is killed", "m1 exits"); len(out.problems) > 0 || (after > 40*time.Second) != stays {
			t.Errorf("%q: m1 exits after %v: %v\n%s", more, after, out.problems, out.timeline())
		}
	}
}
