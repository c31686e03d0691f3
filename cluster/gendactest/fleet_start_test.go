package gendactest

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
)

func onPetition(see func(from *Member, to string)) Option {
	return func(c *settings) { c.onPetition = see }
}

func TestManyProcessesThatStartTogetherAskFewOthers(t *testing.T) {
	const workers = 16
	var logs lockedText
	var petitions, detours atomic.Int64
	var foundLeader sync.Map // when, by process
	passesWith(t, workers, "", Logs(&logs), onPetition(func(from *Member, to string) {
		petitions.Add(1)
		if asked := from.run.net.reachable(from, to); asked != nil && asked.view().Phase == genleader.Leading {
			foundLeader.LoadOrStore(from, time.Now())
		} else if at, has := foundLeader.Load(from); has && time.Now().After(at.(time.Time)) {
			detours.Add(1)
		}
	}))
	if petitions.Load() > 50*workers || detours.Load() > 0 { // one round of all costs 15 for each
		t.Errorf("%d petitions, of which %d went to others after the leader was found", petitions.Load(), detours.Load())
	}
	if !strings.Contains(logs.String(), "the process at worker1:") { // a round that has not asked all must not count as listening
		t.Error("nobody says that it waits for the oldest process")
	}
	first := regexp.MustCompile(`.*admits a member.*`).FindString(logs.String())
	founder := regexp.MustCompile(`founds the cluster.*(worker\d+)`).FindStringSubmatch(logs.String())
	if founder == nil || !strings.Contains(first, "member="+founder[1]+"/") {
		t.Errorf("the founder is %q, and the first admission is %q", founder, first)
	}
}

func TestANamedLeaderPutsOffNewcomers(t *testing.T) {
	site := staffedWith(parse(t, largeMixedSite), map[string]int{"worker": 16})
	if out := play(t, defaults([]Option{Within(time.Second)}), site, services(), script{seed: 1}); len(out.problems) > 0 {
		t.Errorf("%v\n%s", out.problems, out.timeline())
	}
}

func TestTheFounderDoesNotStartAllUnitsBeforeTheOthersHaveAskedAgain(t *testing.T) {
	site := strings.Replace(pods, "run: [till]", "copies: 16, run: [till]", 1)
	if out := passes(t, site, "", Within(time.Second)); strings.Contains(out.timeline(), "has stopped as active") {
		t.Errorf("units move after the first start:\n%s", out.timeline())
	}
}

func TestMembersThatReturnTogetherAskOnlyTheirLeader(t *testing.T) {
	const workers = 12
	script := ""
	for i := range workers {
		script += fmt.Sprintf("1s kill worker%d for 4s\n", i+1)
	}
	var toLeader, toOthers atomic.Int64
	passesWith(t, workers, script, onPetition(func(from *Member, to string) {
		switch from.view().Leader.Name {
		case "":
		case to:
			toLeader.Add(1)
		default:
			toOthers.Add(1)
		}
	}))
	if toLeader.Load() < workers/2 || toOthers.Load() > workers/2 { // a round that has begun without a leader goes on
		t.Errorf("members that have a leader ask it %d times, and others %d times", toLeader.Load(), toOthers.Load())
	}
}

func TestReportsThatTakeLongAreNotRepeatedForEver(t *testing.T) {
	const site = `
cluster: far
timing: {election: 8s, heartbeat: 2s, lease: 20s, start_after: 25s, settle: 20s}
members: {m1: {}, m2: {}, m3: {}}
applications: {till: {}}
groups: [{name: till, copies: 3, run: [till]}]
`
	passes(t, site, "", Latency(300*time.Millisecond), Within(time.Second), atRest(func(c *Cluster) error {
		time.Sleep(10 * time.Second)
		before := c.run.leader().Dict().View().Rev()
		time.Sleep(10 * time.Second)
		if after := c.run.leader().Dict().View().Rev(); after != before {
			return fmt.Errorf("the dictionary has changed %d times at rest", after-before)
		}
		return nil
	}))
}
