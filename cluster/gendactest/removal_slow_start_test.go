package gendactest

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
)

// A slowRestarter takes long for its second start on a1.
type slowRestarter struct {
	app.Defaults
	starts *atomic.Int32
	takes  time.Duration
}

func (s slowRestarter) Start(ctx *app.Context, _ app.Start) error {
	if ctx.Member() == "a1" && s.starts.Add(1) == 2 {
		time.Sleep(s.takes)
	}
	return nil
}

// removeDuringStart removes a1 while a start there outlasts the patience of its stop, and returns the timeline since then.
func removeDuringStart(t *testing.T, takes time.Duration, then string) string {
	t.Helper()
	const grows, script = 3, `
		seed 421734022
		0s add new1
		1s add new2
		3s restart fans/a1
		3.534s remove a1
		`
	s, err := parseScript(script + then)
	if err != nil {
		t.Fatal(err)
	}
	site := strings.Replace(sites[grows], "db: {}", "db: {}, fan: {start_timeout: 90s}", 1) + "  - {name: fans, each_member: [fan]}\n"
	apps, fan := services(), slowRestarter{starts: &atomic.Int32{}, takes: takes}
	apps["fan"] = func() app.App { return fan }
	out := play(t, defaults([]Option{Operations()}), parse(t, site), apps, s)
	if len(out.problems) > 0 {
		t.Fatalf("%v:\n%s", out.problems, out.timeline())
	}
	_, since, _ := strings.Cut(out.timeline(), "remove a1")
	return since
}

func TestARemovedMemberKeepsVotingThroughASlowStart(t *testing.T) {
	for name, takes := range map[string]time.Duration{
		"that ends before the stop's deadline": 25 * time.Second,
		"that ends after it":                   55 * time.Second,
		"that outlasts the need for its vote":  85 * time.Second,
	} {
		t.Run(name, func(t *testing.T) {
			timeline := removeDuringStart(t, takes, "6s kill new2 for 65s")
			meanwhile, _, isBack := strings.Cut(timeline, "new2 begins")
			if !isBack || strings.Contains(meanwhile, "a1 exits") || strings.Contains(meanwhile, "has stopped as active on new1") {
				t.Errorf("want a1 to stay, and new1 to serve, while new2 is down:%s", timeline)
			}
		})
	}
}

func TestAMemberThatIsListedAgainDuringASlowStartAsksForARestart(t *testing.T) {
	if timeline := removeDuringStart(t, 60*time.Second, "6s add a1"); !strings.Contains(timeline, "its removal was undone") {
		t.Errorf("want a1 to exit with ErrRelisted:%s", timeline)
	}
}
