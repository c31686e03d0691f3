package gendactest

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"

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

// The instance of the removed m1 stops at once, and m1 stays a second for the routers that have sent to it.
func TestARemovedMemberHeedsWhatHappensWhileItStaysForRouters(t *testing.T) {
	s := parse(t, strings.Replace(pair, "[m1, m2]", "[m1, m3, m2]", 1))
	apps := tills(app.Actor{Name: "till", Props: actor.PropsFromFunc(func(actor.Context) {})}.New)
	sends := Load(100*time.Millisecond, func(_ context.Context, m *Member) {
		if target, err := m.Active("till"); err == nil {
			m.system.Root.Send(target.Router(), wrapperspb.Bool(true))
		}
	})
	for name, c := range map[string]struct {
		script, exit string
		stays        bool
	}{
		"nothing":               {exit: "has no member m1"},
		"the leader is lost":    {script: "2s kill m2 for 4s", exit: "has no member m1", stays: true},
		"the removal is undone": {script: "2s rollback", exit: "its removal was undone"},
	} {
		t.Run(name, func(t *testing.T) {
			script, err := parseScript("seed 1\n1s remove m1\n" + c.script)
			if err != nil {
				t.Fatal(err)
			}
			out := play(t, defaults([]Option{Operations(), Within(3 * time.Second), sends}), s, apps, script)
			after, exit := out.after(t, "till/till has stopped as active on m1", "m1 exits")
			if len(out.problems) > 0 || after < time.Second || (after > 4*time.Second) != c.stays || !strings.Contains(exit, c.exit) {
				t.Errorf("m1 exits after %v: %v\n%s", after, out.problems, out.timeline())
			}
		})
	}
}
