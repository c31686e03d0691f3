package gendactest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
)

func TestARemovedVoterIsReplacedInOneChange(t *testing.T) {
	const four = `
cluster: four
electorate: {max_voters: 3}
timing: {election: 1250ms, heartbeat: 250ms, lease: 2500ms, start_after: 3250ms}
members: {m1: {}, m2: {}, m3: {}, m4: {}}
applications: {till: {}}
groups: [{name: till, on: [m3], run: [till]}]
`
	for _, after := range []int{40, 100, 160} {
		out := passes(t, four, fmt.Sprintf("1.01s remove m2\n%dms kill m1 for 6s", 1010+after), Operations())
		if strings.Contains(out.timeline(), "has stopped as active") {
			t.Errorf("a loss %d ms after the removal stops the active:\n%s", after, out.timeline())
		}
	}
}

func TestAMemberWhoseRemovalIsUndoneAsksForARestart(t *testing.T) {
	script, err := parseScript("seed 1\n0s remove m1\n1.5s rollback")
	if err != nil {
		t.Fatal(err)
	}
	s := parse(t, strings.Replace(pair, "[m1, m2]", "[m1, m3, m2]", 1))
	apps := tills(func() app.App { return slowToStop{} })
	out := play(t, defaults([]Option{Operations(), Within(time.Second)}), s, apps, script)
	if len(out.problems) > 0 || !strings.Contains(out.timeline(), "its removal was undone while it stopped") {
		t.Errorf("%v\n%s", out.problems, out.timeline())
	}
}
