package gendactest

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	outcomes "github.com/gendac/gendac/behaviours/plumbing/outcome"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

var threeServers = []string{"server1", "server2", "server3"}

func (s scene) lead(group, name string) {
	s.t.Helper()
	s.is(s.named(name).core.Groups.Find(group).TransferLeadership(s.ctx, name), nil)
}

func (s scene) serversAreReady() {
	s.t.Helper()
	time.Sleep(time.Second)
	for _, name := range threeServers {
		s.is(s.ready(name), nil)
	}
}

func (s scene) alarmsWithRemedies() string {
	o, _ := s.named("worker1").core.Overview(admin.Selection{})
	return fmt.Sprint(o.Alarms)
}

// silence stalls all links of a member, until the result is called.
func (s scene) silence(name string) (heal func()) {
	var ways []way
	for _, m := range s.Members() {
		ways = append(ways, way{name, m.Name()}, way{m.Name(), name})
	}
	return s.run.net.impair(condition{stalls: 1}, ways...)
}

func countUp(n *int, _ string) (int, error) {
	*n++
	return *n, nil
}

func TestFieldsAreAddedDroppedAndRolledBack(t *testing.T) {
	type few struct{ Sum int }
	type many struct{ Sum, Calls int }
	withFew := replicated.Of("sums", func(s *few, r few) (few, error) { s.Sum += r.Sum; return *s, nil })
	withMany := replicated.Of("sums", func(s *many, r many) (many, error) { s.Sum += r.Sum; s.Calls++; return *s, nil })
	inScene(t, serversAndOne, func(s scene) {
		sum := 0
		add := func(calls int) error {
			got, err := withMany.Call(s.ctx, s.named("worker1").System(), many{1, calls})
			if err == nil {
				sum++
				s.wants(got.Sum, fmt.Sprint(sum))
			}
			return err
		}
		roll := func(end func(*Member), release genleader.Declaration, calls int, names ...string) {
			for _, name := range names {
				s.restart(end, release, name)
				s.is(add(calls), nil)
				s.lead("sums", name)
				s.is(add(calls), nil)
				s.serversAreReady()
			}
		}
		s.restart((*Member).leave, withMany, "worker1")
		roll((*Member).leave, withMany, 0, "server1", "server2")
		s.wants(add(1), "request.Calls is 1")
		roll((*Member).leave, withMany, 1, "server3")
		roll(cutPower, withFew, 0, "server1")
		roll((*Member).leave, withMany, 1, "server1")
		roll((*Member).leave, withFew, 0, threeServers...)
		s.is(add(1), nil)
	}, Leaders(withFew))
}

func TestABadVersionIsUndone(t *testing.T) {
	bad := func(*int, string) (int, error) { panic("boom") }
	first, second, third := replicated.Of("n", countUp), replicated.Of("n", countUp, bad), replicated.Of("n", countUp, bad, countUp)
	inScene(t, serversAndOne, func(s scene) {
		worker := s.named("worker1")
		call := func() string { return fmt.Sprint(first.Call(s.ctx, worker.System(), "")) }
		s.wants(call(), "1 <nil>")
		s.restart((*Member).leave, second, threeServers...)
		for range 3 {
			s.wants(call(), "boom")
		}
		time.Sleep(5 * time.Second)
		s.wants(s.alarmsWithRemedies(), "gendac group version n --to 1")
		s.is(worker.core.Groups.SetVersion(s.ctx, "n", 3), admin.ErrBadRequest)
		s.is(worker.core.Groups.SetVersion(s.ctx, "n", 1), nil)
		s.wants(call(), "2 <nil>")
		time.Sleep(time.Second)
		s.restart(cutPower, second, threeServers...)
		s.wants(call(), "3 <nil>")
		s.restart(cutPower, first, "server1")
		s.serversAreReady()
		s.wants(worker.core.Groups.SetVersion(s.ctx, "n", 2), "server1 lacks it")
		s.restart((*Member).leave, third, threeServers...)
		s.wants(call(), "4 <nil>")
		shown, _ := s.named("server1").core.RaftGroup(s.ctx, "n")
		s.wants(shown.Version, "3")
	}, Leaders(first))
}

func TestOneReplicasStateIsChosenForAll(t *testing.T) {
	var chance atomic.Int64
	counter := replicated.Of("n", func(s *[2]int64, spoil bool) (int64, error) {
		if spoil {
			s[1] = chance.Add(1)
		}
		s[0]++
		return s[0], nil
	})
	inScene(t, serversAndOne, func(s scene) {
		worker := s.named("worker1")
		call := func(spoil bool) string { return fmt.Sprint(counter.Call(s.ctx, worker.System(), spoil)) }
		s.wants(call(true), "1 <nil>")
		time.Sleep(time.Second)
		s.restart(cutPower, counter, threeServers...)
		s.wants(call(false), "no leader")
		s.wants(s.alarmsWithRemedies(), "gendac group adopt")
		s.is(worker.core.Groups.Adopt(s.ctx, "n", "worker1"), admin.ErrUnknownMember)
		s.is(worker.core.Groups.Adopt(s.ctx, "n", "server2"), nil)
		s.wants(call(true), "2 <nil>")
		time.Sleep(time.Second)
		s.is(worker.core.Groups.Adopt(s.ctx, "n", "server3"), nil) // although server2 serves
		s.serversAreReady()

		var callers sync.WaitGroup
		for i := range 8 {
			callers.Go(func() {
				time.Sleep(time.Duration(i) * time.Millisecond)
				for range 20 {
					s.wants(call(false), "<nil>")
				}
			})
		}
		time.Sleep(20 * time.Millisecond)
		s.is(worker.core.Groups.Adopt(s.ctx, "n", "server3"), nil)
		callers.Wait()
		s.restart(cutPower, counter, threeServers...)
		s.wants(call(false), "163 <nil>")
		s.serversAreReady()
	}, Leaders(counter), Latency(2*time.Millisecond))
}

func TestAStateIsChosenAlthoughRequestsNeverPause(t *testing.T) {
	counter := replicated.Of("n", countUp)
	inScene(t, serversAndOne, func(s scene) {
		s.lead("n", "server1")
		leader := s.named("server1")
		ctx, cancel := context.WithTimeout(s.ctx, time.Second)
		defer cancel()
		go func() {
			for ; ctx.Err() == nil; time.Sleep(time.Millisecond) {
				_ = counter.Cast(ctx, leader.System(), "")
			}
		}()
		time.Sleep(50 * time.Millisecond)
		s.is(leader.core.Groups.Adopt(ctx, "n", "server1"), nil)
	}, Leaders(counter), Latency(5*time.Millisecond))
}

func TestAHungGroupIsNamedHoldsUpNothingAndIsMended(t *testing.T) {
	var over chan struct{}
	hanging := replicated.Of("n", func(n *int, request string) (int, error) {
		if request == "loop" {
			<-over
		}
		return countUp(n, request)
	})
	inScene(t, serversAndOne, func(s scene) {
		over = make(chan struct{})
		defer close(over)
		call := func(request string) string {
			return fmt.Sprint(hanging.Call(s.ctx, s.named("worker1").System(), request))
		}
		s.wants(call(""), "1 <nil>")
		s.wants(call("loop"), "may have been done")
		time.Sleep(15 * time.Second)
		s.wants(s.alarmsWithRemedies(), "the function that applies entry ")
		s.wants(s.alarmsWithRemedies(), model.AlarmGroupUnavailable)
		for range 2 { // the last replica meets the entry only when a majority runs again
			for _, name := range threeServers {
				if s.named(name).core.Groups.Find("n").Stuck() == nil {
					continue
				}
				s.wants(s.ready(name), "does not return")
				s.wants(s.losses(name), noLosses)
				began := time.Now()
				s.is(s.named(name).core.Groups.Leave(s.ctx), nil)
				s.restart((*Member).leave, replicated.Of("n", countUp), name)
				s.wants(time.Since(began) < 20*time.Second, "true")
			}
		}
		s.wants(call(""), "3 <nil>")
		s.serversAreReady()
	}, Leaders(hanging))
}

func TestAStuckReplicaMayStopAndTheOthersMayNot(t *testing.T) {
	inScene(t, serversAndOne, func(s scene) {
		over := make(chan struct{})
		s.named("server3").core.Groups.Find("guests").Cast(over)
		time.Sleep(10 * time.Second)
		s.wants(s.losses("server3"), noLosses)
		s.wants(s.losses("server1"), "1 of its 3 voters would serve it")
		_, err := guests.Call(s.ctx, s.named("server3").System(), nil)
		s.is(err, genleader.ErrStopped)
		close(over)
		time.Sleep(5 * time.Second)
		s.serversAreReady()
	}, Leaders(guests))
}

func TestASilentProcessLosesWhatItHoldsAndLearnsThat(t *testing.T) {
	const site = oneTill + "member_types: {server: {open: true, votes: true, forget_after: 10s}, worker: {open: true, thin: true, max: 1, forget_after: 10s}}"
	inScene(t, site, func(s scene) {
		for _, name := range []string{"server3", "worker1", "server3"} {
			s.signAll()
			lost, err := guests.Session(s.ctx, s.named(name).System())
			s.is(err, nil)
			kept, _ := guests.Session(s.ctx, s.named("server1").System())
			heal := s.silence(name)
			time.Sleep(8 * time.Second)
			s.wants(s.guestsAt("server1"), "4 guests")
			s.is(lost.Err(), nil)
			time.Sleep(25 * time.Second)
			s.wants(s.guestsAt("server1"), "3 guests")
			heal()
			time.Sleep(15 * time.Second)
			s.is(context.Cause(lost), genleader.ErrGone)
			s.is(kept.Err(), nil)
		}
	}, Leaders(guests))
}

func TestLeaderCallsAreCountedOnceAtTheCaller(t *testing.T) {
	divider := replicated.Of("n", func(_ *int, by int) (int, error) {
		if by < 0 {
			return 0, errSoldOut
		}
		return 6 / by, nil
	})
	inScene(t, serversAndOne, func(s scene) {
		for _, m := range s.Members() {
			for _, by := range []int{1, 2, -1, 0} {
				_, _ = divider.Call(s.ctx, m.System(), by)
			}
			for _, request := range []string{"", "large"} {
				_, _ = guests.Call(s.ctx, m.System(), []byte(request))
			}
		}
		want := map[string]outcomes.Counts{
			"n":      {outcomes.Answered: 2, outcomes.Rejected: 1, outcomes.Crashed: 1},
			"guests": {outcomes.Answered: 1, outcomes.Broken: 1},
		}
		for _, m := range s.Members() {
			s.wants(leaderOutcomes(m), fmt.Sprint(want))
		}
	}, Leaders(divider, guests))
}

func leaderOutcomes(m *Member) map[string]outcomes.Counts {
	counts := map[string]outcomes.Counts{}
	process.Outcomes(m.System()).Close(time.Now(), func(of outcomes.Subject, r outcomes.Report, _ bool) { counts[of.Leader] = r.All.Counts })
	return counts
}

func TestAChildThatCannotMakeItsBehaviourHasAnAlarm(t *testing.T) {
	inScene(t, oneTill+"members: {m1: {}}", func(s scene) {
		m := s.named("m1")
		m.System().Root.Spawn(genleader.Of("guests", func() genleader.Behaviour { panic("boom") }).Props())
		time.Sleep(time.Second)
		s.wants(urgentAlarms(m), `group-failing: the group "guests"`)
		s.wants(s.ready("m1"), "boom")
		m.System().Root.Spawn(guests.Props())
		time.Sleep(5 * time.Second)
		s.is(s.ready("m1"), nil)
	})
}
