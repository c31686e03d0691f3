package gendactest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// The verbs that a seed of forecasts draws from. Wishes stay in force, so later forecasts meet blocks, halts and locks.
var (
	foreseenWishes   = []string{"switchover", "switchover", "move", "move", "restart", "rebalance", "block", "block", "drain", "unpermit", "halt", "lock", "pause-unit", "mode"}
	foreseenVersions = []string{"drop-group", "scale", "redefine", "rename-group", "reorder"}
	foreseenLosses   = []string{"kill", "down"}

	// forecastOutcomes are what the seeds of CI have to compare at least once.
	forecastOutcomes = []string{"foreseen move", "foreseen stop", "foreseen refusal", "foreseen kill", "foreseen down", "foreseen version"}
)

// playForecasts asks for the forecast of some wishes and versions, and last of a loss. It compares each with what then happens.
func playForecasts(t *testing.T, seed uint64, total tally) {
	s := parse(t, siteOf(seed))
	if *onlySite != "" && *onlySite != "forecasts" {
		return
	}
	c := defaults([]Option{Within(time.Second), atRest(func(c *Cluster) error {
		f := forecastJudge{run: c.run, dice: chance(seed, numberOf("forecasts"))}
		for range f.dice.roll(4) {
			if err := f.try(pick(&f.dice, slices.Concat(foreseenWishes, foreseenVersions))); err != nil {
				return err
			}
		}
		return f.try(pick(&f.dice, foreseenLosses))
	})})
	newApp := func() app.App { return prompt{} }
	out := play(t, c, staffed(s), app.Registry{"db": newApp, "cache": newApp, "web": newApp, "mail": newApp}, script{seed: seed})
	if total.add(out.tally); len(out.problems) > 0 {
		t.Errorf("seed %d of the forecasts of %s: %s", seed, s.Cluster, out.problems[0].text)
		if !*brief || *showLogs {
			t.Log(out.timeline())
		}
	}
}

// prompt starts and stops at once, as a forecast assumes.
type prompt struct{ app.Defaults }

func (prompt) Start(*app.Context, app.Start) error { return nil }

type forecastJudge struct {
	*run
	dice dice
}

// A trial is one event, and how to bring it about.
type trial struct {
	name string
	what admin.Supposition
	do   func() (isRefused bool, err error)
}

func (f *forecastJudge) try(verb string) error {
	via := f.contact()
	tr, is := f.draw(verb, via)
	if !is {
		return nil
	}
	seen, err := via.core.Control().Foresee(context.Background(), tr.what)
	if err != nil {
		return fmt.Errorf("the forecast of %s: %w", tr.name, err)
	}
	f.judge.note("%s foresees %s: moved %v, stopped %v, refused %q, waiting %q", via.Name(), tr.name, seen.Moved, seen.Stopped, seen.Refused, seen.Waiting)
	before, began, leader := f.actives(), f.now(), f.leader().Name()
	isRefused, err := tr.do()
	if err != nil {
		return fmt.Errorf("%s: %w", tr.name, err)
	}
	f.awaitRest(seen)
	gone := slices.Concat(tr.what.Lost, tr.what.Killed)
	if isRefused != (len(seen.Refused) > 0) {
		return fmt.Errorf("%s is refused: %v, and the forecast has said %q", tr.name, isRefused, seen.Refused)
	}
	err = f.comparePlaces(seen, before)
	if err == nil && len(gone) > 0 {
		err = f.compareOutages(seen, began, gone[0] == leader)
	}
	if err != nil {
		return fmt.Errorf("after %s: %w", tr.name, err)
	}
	for outcome, has := range map[string]bool{
		"move": len(seen.Moved) > 0, "stop": len(seen.Stopped) > 0, "refusal": isRefused, "version": tr.what.Spec != nil, verb: len(gone) > 0 && len(seen.Moved) > 0,
	} {
		if has {
			f.judge.count(fault{what: "foreseen " + outcome}, nil)
		}
	}
	return nil
}

// draw chooses the names for a verb. It returns false if the cluster has none, or the verb would change nothing.
func (f *forecastJudge) draw(verb string, via *Member) (_ trial, is bool) {
	if slices.Contains(foreseenLosses, verb) {
		return f.drawLoss(verb), true
	}
	words, names := f.script.vocabulary(f.first), []string(nil)
	words[anyMember] = words[aMember]
	for _, noun := range kinds[verb].on {
		if len(words[noun]) == 0 {
			return trial{}, false
		}
		names = append(names, pick(&f.dice, words[noun]))
	}
	tr := trial{name: strings.Join(append([]string{verb}, names...), " ")}
	if _, isWish := wishOf[verb]; isWish {
		w := wishFor(verb, names)
		tr.what.Wishes, tr.do = []model.Wish{w}, func() (bool, error) { return f.ask(via, w) }
		return tr, true
	}
	next, err := draft{first: f.first}.mutate(via.core.Specification().Spec, verb, names)
	if err != nil {
		return tr, false
	}
	tr.what.Spec, tr.do = next, func() (bool, error) {
		err := f.apply(via, verb, names)
		return isRefusal(err), nil
	}
	return tr, true
}

func (f *forecastJudge) drawLoss(verb string) trial {
	hosts := slices.Sorted(maps.Keys(f.members))
	for _, s := range f.actives() { // mostly a member with an active
		hosts = append(hosts, s.member.Name())
	}
	slices.Sort(hosts)
	m := f.members[pick(&f.dice, hosts)]
	actorstest.Sleep(f.dice.between(0, f.spec.Timing.Heartbeat.Std(), time.Millisecond))
	name := []string{m.Name()}
	if verb == "kill" || len(f.members) == 1 { // a member without peers has nobody to be cut off from
		return trial{"kill " + m.Name(), admin.Supposition{Killed: name}, func() (bool, error) { return !m.die(provenDead), nil }}
	}
	return trial{"down " + m.Name(), admin.Supposition{Lost: name}, func() (bool, error) {
		f.brokenFences.Add(1) // a forecast runs none
		_, errIn := f.troubleLinks(fault{what: "drop-in"}, m.Name())
		_, errOut := f.troubleLinks(fault{what: "drop-out"}, m.Name())
		return false, errors.Join(errIn, errOut)
	}}
}

// ask makes a wish on the basis of its forecast, as the page does, and repeats the request.
func (f *forecastJudge) ask(via *Member, w model.Wish) (isRefused bool, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	control := via.core.Control()
	seen, err := control.Foresee(ctx, admin.Supposition{Wishes: []model.Wish{w}})
	if err != nil {
		return false, err
	}
	w.Expect = seen.Basis
	first, err := control.Ask(ctx, w)
	if err != nil {
		return false, err
	}
	ended, err := control.Await(ctx, first.ID)
	if err != nil && !errors.Is(err, context.DeadlineExceeded) {
		return false, err
	}
	if again, err := f.contact().core.Control().Ask(context.Background(), w); err != nil || again.ID != first.ID {
		return false, errors.Join(fmt.Errorf("the repeated request has made wish %d beside %d", again.ID, first.ID), err)
	}
	return ended.State == model.Refused, nil
}

// awaitRest waits for the longest time that was foreseen, and then until the leader has nothing left to do.
func (f *forecastJudge) awaitRest(seen admin.Outlook) {
	longest := f.spec.Timing.StartAfter.Std()
	for _, m := range seen.Moved {
		longest = max(longest, m.Lasted)
	}
	actorstest.Sleep(longest + 2*f.spec.Timing.Election.Std() + 2*time.Second) // a move enters the history after a second
	for deadline := f.now() + f.patience; f.now() < deadline && f.leader() != nil; actorstest.Sleep(lookEvery) {
		left, err := f.leader().core.Control().Foresee(context.Background(), admin.Supposition{})
		if err != nil || len(left.Moved)+len(left.Stopped) == 0 {
			break
		}
	}
	f.follow()
}

func (f *forecastJudge) actives() map[model.Unit]*stay {
	all := map[model.Unit]*stay{}
	for _, s := range f.judge.present() {
		if s.acts() {
			all[s.name.Unit] = s
		}
	}
	return all
}

// byItself ends the cause of a move that evens units out. Which one is made depends on which standby is ready first, so none is promised.
const byItself = "(rebalance_after)"

// comparePlaces finds a unit that has moved, restarted, stopped or stayed against its forecast.
func (f *forecastJudge) comparePlaces(seen admin.Outlook, before map[model.Unit]*stay) error {
	_, noMajority := seen.NoMajority()
	after, goesTo := f.actives(), map[model.Unit]string{}
	for _, m := range seen.Moved {
		goesTo[m.Unit] = "starts on " + m.To.Name
		if strings.HasSuffix(m.Cause, byItself) {
			delete(before, m.Unit)
		}
	}
	if leader := f.leader(); leader != nil {
		for unit, o := range leader.core.Records().View().Orders {
			hasMoved := o.Order != nil && o.Active != nil && before[unit] != nil && o.Active.Epoch != before[unit].start.Epoch
			if hasMoved && strings.HasSuffix(o.Active.Why, byItself) {
				delete(before, unit)
			}
		}
	}
	for _, unit := range slices.SortedFunc(maps.Keys(before), model.Unit.Compare) {
		foreseen, happened := "stays", "stays"
		if noMajority || slices.Contains(seen.Stopped, unit) {
			foreseen = "stops"
		} else if to, moves := goesTo[unit]; moves {
			foreseen = to
		}
		if is := after[unit]; is == nil {
			happened = "stops"
		} else if is.start.Epoch != before[unit].start.Epoch {
			happened = "starts on " + is.member.Name()
		}
		if foreseen != happened {
			return fmt.Errorf("%v %s, and the forecast has said that it %s", unit, happened, foreseen)
		}
	}
	return nil
}

// compareOutages holds the time from a loss to each successor's start against the forecast, and against the history.
func (f *forecastJudge) compareOutages(seen admin.Outlook, lostAt time.Duration, hasLed bool) error {
	if len(seen.Moved) == 0 {
		return nil
	}
	timing := f.spec.Timing
	early, late := 3*timing.Heartbeat.Std()+failoverMargin, failoverMargin // the last renewal of a lease is some heartbeats old
	if hasLed {
		late += 2 * timing.Election.Std()
	}
	for _, m := range seen.Moved {
		s := f.firstActive(m.Unit, lostAt)
		if s == nil || m.Kind != app.Failover {
			continue
		}
		outage := s.began - lostAt
		if outage < m.Lasted-early || outage > m.Lasted+late {
			return fmt.Errorf("%v was down for %v, and the forecast has said %v", m.Unit, outage, m.Lasted)
		}
		isTold := func(e model.Event) bool {
			isLongest := e.Count == 1
			return e.From == m.From && slices.Contains(e.Units, m.Unit) && e.Longest > outage-failoverMargin && (!isLongest || e.Longest < outage+early)
		}
		if history := f.leader().core.Control().History(); !slices.ContainsFunc(history, isTold) {
			return fmt.Errorf("%v was down for %v, and the history has %+v", m.Unit, outage, history)
		}
	}
	return nil
}

// firstActive returns the first activation of a unit from a moment on, or nil. A move for balance may follow it.
func (f *forecastJudge) firstActive(unit model.Unit, from time.Duration) *stay {
	f.judge.mu.Lock()
	defer f.judge.mu.Unlock()
	for _, s := range f.judge.activations[unit] {
		if s.began >= from {
			return s
		}
	}
	return nil
}

// lastEvents describes the latest entries of the history, with their outages in whole seconds.
func lastEvents(c *Cluster, n int) (told []string) {
	history := c.run.leader().core.Control().History()
	for _, e := range history[max(0, len(history)-n):] {
		told = append(told, fmt.Sprintf("%d units %v: %s", e.Count, e.Longest.Truncate(10*time.Second), e.Cause))
	}
	return told
}

const quickPair = `
cluster: shop
timing: {election: 1250ms, heartbeat: 250ms, lease: 2500ms, start_after: 3250ms}
members: {m1: {}, m2: {}, m3: {}}
applications: {till: {}}
groups: [{name: till, members: [m1, m2], pair: {active: [till]}}]
`

// TestALostMajorityIsInTheHistory takes each two of three members away in each way, also with a witness, which gives its leadership away.
func TestALostMajorityIsInTheHistory(t *testing.T) {
	want := []string{"0 units 30s: " + model.NoMajority, "1 units 30s: " + model.NoMajority}
	for _, site := range []string{quickPair, strings.Replace(quickPair, "m3: {}", "m3: {witness: true}", 1)} {
		for _, how := range []string{"pause", "kill", "isolate"} {
			for _, lost := range [][2]string{{"m1", "m2"}, {"m1", "m3"}, {"m2", "m3"}} {
				lines := fmt.Sprintf("0s %s %s for 31s\n0s %[1]s %[3]s for 31s", how, lost[0], lost[1])
				passes(t, site, lines, atRest(func(c *Cluster) error {
					actorstest.Sleep(2 * time.Second)
					if got := lastEvents(c, 3); !slices.Equal(got, want) {
						t.Errorf("%q: the history has %q", lines, got)
					}
					return nil
				}))
			}
		}
	}
}

func TestAnOutageBeginsWhenItsUnitHasLastServed(t *testing.T) {
	alone := strings.Replace(quickPair, "members: [m1, m2], pair: {active: [till]}", "on: [m1], run: [till]", 1)
	for _, c := range []struct{ site, lines, want string }{
		{alone, "0s pause m1 for 21s", "1 units 20s"},
		{alone, "0s isolate m1 for 21s", "1 units 20s"},
		{alone, "0s kill m1 for 21s", "1 units 20s"},
		{quickPair, "0s halt till for 21s\n25s switchover till", "1 units 0s"},
		{quickPair, "0s isolate m2 for 21s\n24s switchover till\n26s switchover till", "1 units 0s"},
		{quickPair, "0s kill m1 for 21s\n0s kill m2 for 21s\n0s kill m3 for 21s", "1 units 0s: all members had stopped"},
	} {
		passes(t, c.site, c.lines, atRest(func(cluster *Cluster) error {
			actorstest.Sleep(2 * time.Second)
			got := lastEvents(cluster, 5)
			if len(got) == 0 || slices.ContainsFunc(got, func(e string) bool { return !strings.HasPrefix(e, c.want) }) {
				t.Errorf("%q: the history has %q, want only %q", c.lines, got, c.want)
			}
			return nil
		}))
	}
}

func TestTheMovesOfALeaderThatStopsAreInTheHistory(t *testing.T) {
	pairs := "{name: a, members: [m1, m2], pair: {active: [till]}}, {name: b, members: [m2, m3], pair: {active: [till]}}, {name: c, members: [m3, m1], pair: {active: [till]}}"
	site := strings.Replace(quickPair, "{name: till, members: [m1, m2], pair: {active: [till]}}", pairs, 1)
	passes(t, site, "0s leave leader: for 5s", atRest(func(c *Cluster) error {
		actorstest.Sleep(2 * time.Second)
		if got := lastEvents(c, 3); len(got) != 1 || !strings.HasPrefix(got[0], "1 units 0s") {
			return fmt.Errorf("the history has %q", got)
		}
		return nil
	}))
}

func TestEachQuickSwitchoverHasItsOwnEvent(t *testing.T) {
	passes(t, quickPair, "0s switchover till\n300ms switchover till\n600ms switchover till", atRest(func(c *Cluster) error {
		actorstest.Sleep(2 * time.Second)
		var told []string
		for _, e := range c.run.leader().core.Control().History() {
			told = append(told, fmt.Sprint(e.What(), e.Units))
		}
		if want := []string{"takeover from m1[till]", "takeover from m2[till]", "takeover from m1[till]"}; !slices.Equal(told, want) {
			return fmt.Errorf("the history has %q", told)
		}
		return nil
	}))
}

// TestAWishIsMadeOnceOnTheStateThatWasShown has something happen between a forecast and its wish.
func TestAWishIsMadeOnceOnTheStateThatWasShown(t *testing.T) {
	till, other := model.Unit{Group: "till"}, model.Unit{Group: "other"}
	switchover, restart := model.Wish{What: model.Move, Unit: till}, model.Wish{What: model.Restart, Unit: till}
	site := strings.Replace(quickPair, "}}]", "}}, {name: other, on: [m3], run: [more]}]", 1)
	site = strings.Replace(site, "{till: {}}", "{till: {}, more: {}}", 1)
	for name, c := range map[string]struct {
		wish    model.Wish
		between []model.Wish
		kills   bool
		want    error
	}{
		"nothing":                      {wish: switchover},
		"a wish about another unit":    {wish: switchover, between: []model.Wish{{What: model.Restart, Unit: other}}},
		"a wish that is refused":       {wish: switchover, between: []model.Wish{{What: model.Move, Unit: till, Member: "m3"}}},
		"a colleague's switchover":     {wish: switchover, between: []model.Wish{switchover}, want: admin.ErrChanged},
		"there and back":               {wish: switchover, between: []model.Wish{switchover, switchover}, want: admin.ErrChanged},
		"a colleague's restart":        {wish: restart, between: []model.Wish{restart}, want: admin.ErrChanged},
		"a block of the standby":       {wish: switchover, between: []model.Wish{{What: model.Block, Member: "m2"}}, want: admin.ErrChanged},
		"a block before a block":       {wish: model.Wish{What: model.Block, Member: "m1"}, between: []model.Wish{{What: model.Block, Member: "m2"}}, want: admin.ErrChanged},
		"a failover":                   {wish: restart, kills: true, want: admin.ErrChanged},
		"a failover does not bar halt": {wish: model.Wish{What: model.Halt, Unit: till}, kills: true},
	} {
		s := parse(t, site)
		settings := defaults([]Option{Within(time.Second), atRest(func(cluster *Cluster) error {
			control, ctx := cluster.named("m3").core.Control(), context.Background()
			w := c.wish
			w.By = "ann"
			seen, err := control.Foresee(ctx, admin.Supposition{Wishes: []model.Wish{w}})
			if err != nil {
				return err
			}
			for _, between := range c.between {
				_, _ = control.As("bob", "").Do(ctx, between) // a refusal is one of the cases
				actorstest.Sleep(time.Second)
			}
			if c.kills {
				cluster.named("m1").die(provenDead)
				actorstest.Sleep(5 * time.Second)
			}
			w.Expect = seen.Basis
			return askTwiceAtOnce(cluster, w, len(c.between), c.want)
		})})
		if out := play(t, settings, s, app.Registry{"till": newTill, "more": newTill}, script{seed: 1}); len(out.problems) > 0 {
			t.Errorf("%s: %s", name, out.problems[0].text)
		}
	}
}

// askTwiceAtOnce makes one request through two members, and counts the wishes that come of it.
func askTwiceAtOnce(c *Cluster, w model.Wish, others int, want error) error {
	answers := make(chan error, 2)
	for _, name := range []string{"m2", "m3"} {
		go func() {
			_, err := c.named(name).core.Control().Ask(context.Background(), w)
			answers <- err
		}()
	}
	if first, second := <-answers, <-answers; !errors.Is(first, want) || !errors.Is(second, want) {
		return errors.Join(errors.New("another answer was wanted"), first, second)
	}
	actorstest.Sleep(time.Second)
	if made := len(c.named("m3").core.Control().Wishes()) - others; (made == 1) != (want == nil) || made > 1 {
		return fmt.Errorf("%d wishes were made", made)
	}
	return nil
}

func TestAForecastSaysWhatStopsAndWhatIsRefused(t *testing.T) {
	till := model.Unit{Group: "till"}
	changed := func(from, to string) *spec.Spec { return parse(t, strings.Replace(quickPair, from, to, 1)) }
	passes(t, quickPair, "", atRest(func(c *Cluster) error {
		control, ctx := c.named("m3").core.Control(), context.Background()
		if _, err := control.As("ann", "").Do(ctx, model.Wish{What: model.Block, Member: "m2"}); err != nil {
			return err
		}
		for want, what := range map[string]admin.Supposition{
			"move till m2 is refused, because m2 is blocked":           {Wishes: []model.Wish{{What: model.Move, Unit: till, Member: "m2"}}},
			"halt tills is refused, because tills is not a unit":       {Wishes: []model.Wish{{What: model.Halt, Unit: model.Unit{Group: "tills"}}}},
			"the specification is refused, because this cannot change": {Spec: changed("cluster: shop", "cluster: other")},
			"till stops": {Spec: changed("name: till, members: [m1, m2]", "name: other, members: [m1, m2]")},
			"the specification is refused, because no member can run an appl": {Spec: changed("{till: {}}", "{till: {}, more: {}}")},
		} {
			seen, err := control.Foresee(ctx, what)
			if got := strings.Join(seen.Refused, "") + seen.Stops(); err != nil || !strings.HasPrefix(got, want) {
				t.Errorf("got %q, %v; want %q", got, err, want)
			}
		}
		return nil
	}))
}

// TestAForecastCountsTheHeartbeatThatNoticesALoss loses members at any moment between two heartbeats.
func TestAForecastCountsTheHeartbeatThatNoticesALoss(t *testing.T) {
	s := parse(t, `
cluster: shop
timing: {election: 1600ms, heartbeat: 400ms, lease: 4s, start_after: 5s}
members: {m1: {}, m2: {}, m3: {}}
applications: {till: {}}
groups: [{name: till, on: [m3, m2], run: [till], failover_delay: 4s}]
`)
	for seed := range uint64(16) {
		c := defaults([]Option{Within(time.Second), atRest(func(c *Cluster) error {
			f := forecastJudge{run: c.run, dice: chance(seed, numberOf("forecasts"))}
			return f.try("down")
		})})
		if out := play(t, c, s, app.Registry{"till": func() app.App { return prompt{} }}, script{seed: seed}); len(out.problems) > 0 {
			t.Errorf("seed %d: %s", seed, out.problems[0].text)
		}
	}
}
