package gendactest

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/bench/rig/banktest"
	"github.com/gendac/gendac/cluster/placement"
)

// plant plays lines of a script behind the judge's back, as a faulty cluster would act by itself. They are wishes, which are never
// withdrawn, or faults of links. The earliest is at 1s.
func plant(t *testing.T, lines string) Option {
	planted, err := parseScript("seed 1\n" + lines)
	if err != nil {
		t.Fatal(err)
	}
	return unscripted(func(leader *Member) {
		r := leader.run
		for _, f := range planted.faults {
			r.plan(r.opened+f.at, func() {
				if err := strikeUnseen(r, f); err != nil {
					t.Errorf("%v: %v", f, err)
				}
			})
		}
	})
}

func strikeUnseen(r *run, f fault) error {
	names, err := r.resolve(f)
	if err != nil {
		return err
	}
	r.judge.note("planted: %v", f)
	if _, isWish := wishOf[f.what]; !isWish {
		heal, err := r.troubleLinks(f, names[0])
		r.plan(r.now()+f.last, heal)
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	w := wishFor(f.what, names)
	w.By = "a fault"
	_, err = r.contact().core.Control().Ask(ctx, w)
	return err
}

// shopOf returns a cluster of three voters with some groups.
func shopOf(groups ...string) string {
	return slowTiming + `
cluster: shop
members: {m1: {}, m2: {capacity: {cpu: 2}}, m3: {capacity: {cpu: 2}}}
applications: {till: {}, report: {}}
groups:
  - {` + strings.Join(groups, "}\n  - {") + "}\n"
}

const (
	tillGroup   = "name: till, on: [m2, m3], packed: true, run: [till]"
	reportGroup = "name: report, on: [m3], run: [report]"
	lanesGroup  = "name: till, on: [[m2, m3]], copies: 2, run: [till]"
	tieredGroup = "name: till, on: [m2, m3], packed: false, run: [till]"

	serversAndWorkers = slowTiming + `
cluster: shop
member_types: {server: {open: true, votes: true}, worker: {open: true, thin: true, max: 3}}
applications: {till: {}}
groups: [{name: till, types: [worker], run: [till]}]
`
)

var fiveVoters = strings.Replace(shopOf(tillGroup), "m1: {}", "m1: {}, m4: {}, m5: {}", 1)

// A nearMiss is a script that gives an excuse, and a planted fault just outside of that excuse.
type nearMiss struct{ spec, script, planted string }

// isFound fails unless the first problem is of a kind, and is found after the fault was planted, within some time.
func (c nearMiss) isFound(t *testing.T, kind string, within time.Duration) {
	onlyM2 := Placement(map[string]placement.Func{"only-m2": func(r placement.Request) (names []string) {
		if slices.ContainsFunc(r.Candidates, func(c placement.Available) bool { return c.Name == "m2" }) {
			names = append(names, "m2")
		}
		return names
	}})
	out := replay(t, c.spec, c.script, Operations(), Within(2*time.Second), onlyM2, plant(t, c.planted))
	i := slices.IndexFunc(out.events, func(e event) bool { return strings.HasPrefix(e.text, "planted") })
	if i < 0 || len(out.problems) == 0 {
		t.Fatalf("the fault is not found: %v\n%s", out.problems, out.timeline())
	}
	if p, at := out.problems[0], out.events[i].at; p.kind != kind || p.at < at || p.at > at+within {
		t.Errorf("%v, want %q within %v\n%s", p, kind, within, out.timeline())
	}
}

func TestAStopJustOutsideAnExcuseIsFound(t *testing.T) {
	two, lanes := shopOf(tillGroup, reportGroup), shopOf(lanesGroup)
	balancing := shopOf(lanesGroup + ", rebalance_after: 1s")
	for name, c := range map[string]nearMiss{
		"a restart on workers":             {serversAndWorkers, "", "2s restart till"},
		"a move between even workers":      {serversAndWorkers, "0s move till worker1", "12s move till worker2"},
		"a rebalance is over":              {lanes, "1s rebalance", "3s move till/1 m3"},
		"a group that does not balance":    {lanes, "0s leave m1 for 1s", "2s move till/1 m3"},
		"a move at rest":                   {balancing, "", "2s move till/1 m3"},
		"a move long after a disturbance":  {balancing, "0s latency m3 for 1s by 10ms", "12s move till/1 m3"},
		"more moves than the budget has":   {balancing, "0s latency m3 for 1s by 10ms", "2s move till/1 m3\n2.3s move till/1 m2\n2.6s move till/1 m3\n2.9s move till/1 m2"},
		"a restart under an uneven load":   {shopOf(lanesGroup + ", rebalance_after: 1h"), "0s block m3 for 1s", "4s restart till/1"},
		"the better tier is down":          {shopOf(tieredGroup), "0s leave m2 for 9s", "6s restart till"},
		"a restart in place of a return":   {shopOf(tieredGroup + ", return_after: 1h"), "0s block m2 for 1s", "4s restart till"},
		"its member has recovered":         {two, "0s latency m2 for 1s by 10ms", "3s restart till"},
		"a lease long after a fault":       {two, "0s latency m2 for 1s by 10ms", "5s isolate m2 for 4s"},
		"a lease, with two workers dead":   {serversAndWorkers, "0s move till worker1\n8s kill worker2 for 9s\n8s kill worker3 for 9s", "10s isolate worker1 for 4s"},
		"a lease, with two of five slow":   {fiveVoters, "0s latency m4 for 6s by 10ms\n0s latency m5 for 6s by 10ms", "1s isolate m2 for 4s"},
		"an order of a slow majority":      {two, "0s latency m1 for 4s by 10ms\n0s latency m3 for 4s by 10ms", "2s restart till"},
		"a failure is over":                {two, "0s crash active:till", "3s restart till"},
		"a failure of another copy":        {shopOf("name: till, on: [m2], copies: 2, run: [till]"), "2s crash active:till/1", "2s restart till/2"},
		"a block is withdrawn":             {two, "0s block m3 for 1s", "3s restart report"},
		"another unit is barred":           {two, "0s unpermit till m3 for 4s", "2s restart report"},
		"a halt is withdrawn":              {two, "0s halt till for 1s", "3s restart till"},
		"two halts are withdrawn together": {two, "0s halt till for 9s\n500ms halt till for 500ms", "3s restart till"},
		"a halt of another copy":           {lanes, "0s halt till/1 for 4s", "2s restart till/2"},
		"two modes are left together":      {two + "modes: {night: [report], day: [till, report]}", "0s mode night for 9s\n500ms mode day for 500ms", "3s restart till"},
		"a halt of what it does not need":  {shopOf(tillGroup+", needs: [report]", reportGroup, "name: other, run: [report]"), "0s halt other for 4s", "2s restart till"},
		"a mode that has the group":        {two + "modes: {night: [till]}", "0s mode night for 4s", "2s restart till"},
		"maintenance":                      {two, "0s maintain till for 6s", "1s isolate m2 for 4s"},
		"a command is carried out":         {two, "0s restart till", "2s restart till"},
		"a command is refused":             {two, "0s move till m1", "3s restart till"},
		"a command for another copy":       {lanes, "1s restart till/1", "2s restart till/2"},
		"an apply is carried out":          {two, "0s redefine till", "3s restart till"},
		"a rollout tries another copy":     {lanes, "0s redefine till", "2s restart till/2"},
		"an apply before its start":        {two, "0s halt till for 3s\n1s redefine till", "6s restart till"},
		"an apply adds and removes a copy": {lanes, "0s scale till\n1s scale till", "2s restart till/1"},
		"two applications stop together":   {shopOf("name: till, run: [till, report], ordered: true"), "", "1s restart till"},
		"nobody preempts it":               {shopOf(tillGroup+", uses: {cpu: 1}", "name: report, on: [m2], run: [report], uses: {cpu: 1}, priority: 1, preempt: true"), "", "2s restart till"},
		"it is exclusive":                  {shopOf(lanesGroup + ", exclusive: true"), "", "1s restart till/1"},
		"the followed standby stays":       {shopOf(tillGroup+", standby: 1", "name: report, at_standby: till, run: [report]"), "", "2s restart report"},
	} {
		t.Run(name, func(t *testing.T) { c.isFound(t, "needless stop", 3*time.Second) })
	}
}

func TestAnOutageJustOutsideAnExcuseIsFound(t *testing.T) {
	const halt = "3s halt till for 1h"
	two, three := shopOf(tillGroup, reportGroup), shopOf(tillGroup, reportGroup, "name: other, on: [m3], run: [report]")
	for name, c := range map[string]nearMiss{
		"two workers are dead":             {serversAndWorkers, "0s kill worker2 for 30s\n0s kill worker3 for 30s", halt},
		"two of five voters are dead":      {fiveVoters, "0s kill m4 for 30s\n0s kill m5 for 30s", halt},
		"another's lock after an apply":    {two, "0s redefine report\n1s lock report for 30s", halt},
		"two halts are withdrawn together": {two, "0s halt till for 40s\n500ms halt till for 500ms", halt},
		"its last active was killed":       {fiveVoters, "2500ms kill m2 for 1s\n0s lock till for 30s", halt},
		"its own lock":                     {two, "0s lock till for 30s", halt},
		"a pause, and its member is well":  {two, "0s pause-unit till for 30s", halt},
		"maintenance of another group":     {two, "0s maintain report for 30s", halt},
		"a halt of another copy":           {shopOf(lanesGroup), "0s halt till/1 for 30s", "3s halt till/2 for 1h"},
		"manual, and another is lost":      {shopOf(tillGroup + ", failover: manual"), "0s kill m3 for 30s", halt},
		"manual, after a restart in place": {shopOf(tillGroup + ", failover: manual"), "0s crash active:till\n0s lock till for 30s", halt},
		"a delay, and nobody is lost":      {shopOf(tillGroup + ", failover_delay: 1m"), "0s lock till for 30s", halt},
		"a required fence that works":      {shopOf(tillGroup + ", fence: [off], fence_required: true"), "4s kill m2 for 30s", halt},
		"a restart on its only member":     {two, "0s crash active:report\n0s lock till for 30s", "3s halt report for 1h"},
		"the backoff is over":              {strings.Replace(two, "report: {}", "report: {restarts: 0}", 1), "0s crash active:report\n0s lock till for 60s", "31s halt report for 1h"},
		"max_lost, and its member is well": {fiveVoters + "max_lost: 1", "0s kill m4 for 30s\n0s kill m5 for 30s", halt},
		"there is room":                    {shopOf(tillGroup + ", uses: {cpu: 1}, exclusive: true"), "0s lock till for 30s", halt},
		"placement accepts a member":       {shopOf(tillGroup + ", placement: only-m2"), "0s lock till for 30s", halt},
		"it has run since its gain":        {three, "0s rename-app till\n0s lock other for 30s\n2s rename-app report", halt},
	} {
		t.Run(name, func(t *testing.T) { c.isFound(t, "outage", 19*time.Second) })
	}
}

// TestUnitsThatCompeteHaveTheirExcuses plays seeds on rules that no site of TestOperations has.
func TestUnitsThatCompeteHaveTheirExcuses(t *testing.T) {
	sites := []string{
		shopOf(lanesGroup+", uses: {cpu: 1}, priority: 1, preempt: true", "name: report, on: [[m2, m3]], run: [report], uses: {cpu: 1}"),
		shopOf("name: till, run: [till], standby: 1", "name: report, at_standby: till, run: [report]"),
		shopOf("name: till, copies: 2, exclusive: true, run: [till]", "name: report, at_spares: till, run: [report]"),
	}
	apps := app.Registry{"till": services()["db"], "report": services()["db"]}
	for seed := *firstSeed; seed < *firstSeed+max(*seedCount/10, 3); seed++ {
		c := defaults([]Option{Operations(), Within(12 * time.Second), Every(1500 * time.Millisecond)})
		playSeed(t, seed, c, parse(t, sites[seed%3]), apps)
	}
}

func TestOnlyVotersCountForTheMajority(t *testing.T) {
	for name, c := range map[string]struct {
		voters, lost string
		kind         causeKind
		want         bool
	}{
		"one of three, and two others":   {"a b c", "a x y", down, false},
		"two of three":                   {"a b c", "a b", impaired, true},
		"two of four":                    {"a b c d", "a b", down, true},
		"two of five":                    {"a b c d e", "a b", down, false},
		"one of two":                     {"a b", "a", impaired, true},
		"one of two, down long before":   {"a b", "a", down, false},
		"a zone with two votes of three": {"a b c", "a b", down | zoned, false},
	} {
		var faults []cause
		for _, member := range strings.Fields(c.lost) {
			faults = append(faults, cause{kind: c.kind, member: member, to: forever})
		}
		e := electorate{voters: strings.Fields(c.voters), leader: "b", from: time.Minute, to: forever}
		if got := e.losesMajority(faults, time.Second); got != c.want {
			t.Errorf("%s: the majority is lost: %v", name, got)
		}
	}
}

func TestFormerVotersCountUntilTheChangeIsOver(t *testing.T) {
	var h electorates
	h.see(1, []genleader.View{{Voters: []genleader.Member{{Name: "a"}}}})
	h.see(2, []genleader.View{{Voters: []genleader.Member{{Name: "b"}}, Changing: true}})
	h.see(3, []genleader.View{{Voters: []genleader.Member{{Name: "b"}}}})
	if during, after := h.in(3, 3), h.in(4, 4); len(during) != 2 || len(after) != 1 || after[0].voters[0] != "b" {
		t.Errorf("during the change: %v; after it: %v", during, after)
	}
}

func TestARestoreForgivesOnlyWhatCameAfterTheBackup(t *testing.T) {
	k := &teller{receipts: []banktest.Receipt{{Number: 1}}}
	saved := k.answered()
	k.receipts = append(k.receipts, banktest.Receipt{Number: 2})
	k.forgive(saved)
	var restored banktest.Statement
	if _, err := restored.Judge(k.receipts); err == nil {
		t.Error("a transfer from before the backup is lost unnoticed")
	}
	restored[0].Transfers = 1
	if _, err := restored.Judge(k.receipts); err != nil {
		t.Error(err)
	}
}
