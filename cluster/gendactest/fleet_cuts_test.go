package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/gendac/gendac/actors/active"
	"github.com/gendac/gendac/behaviours/genleader/replicated"
	"github.com/gendac/gendac/behaviours/process/actorstest"
	"github.com/gendac/gendac/bench/long"
)

const cutShop = slowTiming + `
cluster: shop
members: {a1: {}, b1: {}, c1: {}}
electorate: {max_voters: 3}
member_types: {worker: {open: true, thin: true, max: 2, forget_after: 10m}, web: {open: true, thin: true, forget_after: 10m}}
applications: {till: {}}
groups: [{name: till, types: [worker], run: [till]}]
`

var (
	cutServers = []string{"a1", "b1", "c1"}
	cutWorkers = []string{"web1", "worker1", "worker2"}
)

func sellFrom(m *Member) error {
	till, err := m.Active("till")
	if err == nil {
		_, err = active.Call[*wrapperspb.BoolValue](context.Background(), till, wrapperspb.String("sale"))
	}
	return err
}

// showsAlarm returns an error unless a member's status has a text, or lacks it.
func showsAlarm(m *Member, text string, want bool) error {
	if alarms := strings.Join(m.core.Status().Alarms, "\n"); strings.Contains(alarms, text) != want {
		return fmt.Errorf("%s should show %q: %t, and shows:\n%s", m.Name(), text, want, alarms)
	}
	return nil
}

func TestWorkersThatLoseOnlyTheLeaderGetAnother(t *testing.T) {
	long.Test(t)
	for name, cut := range map[string]struct {
		site string
		by   condition
	}{
		"refused":   {cutShop, condition{cuts: 1}},
		"dropped":   {cutShop, condition{stalls: 1}},
		"forgotten": {strings.ReplaceAll(cutShop, "10m", "5s"), condition{cuts: 1}},
		"replicas":  {strings.ReplaceAll(cutShop, "thin: true, ", ""), condition{cuts: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			passes(t, cut.site, "", atRest(func(c *Cluster) error {
				former := c.run.leader()
				term := former.view().Term
				defer c.run.net.impair(cut.by, waysBetween(cutWorkers, []string{former.Name()})...)()
				actorstest.Sleep(yieldWithin - 5*time.Second)
				if err := sellFrom(c.named("web1")); err != nil {
					return err
				}
				actorstest.Sleep(70 * time.Second) // longer than a leader waits before it hands over by rank
				if changes := former.view().Term - term; changes != 1 {
					return fmt.Errorf("the leader has changed %d times", changes)
				}
				return showsAlarm(former, "unreachable", false)
			}))
		})
	}
}

func TestServersKeepEveryWriteThroughPartialCuts(t *testing.T) {
	long.Test(t)
	passes(t, thinShop, "1s split-thin for 6s\n9s cut-thin leader: for 30s", Operations(), sales())
}

func TestNoVoterTakesTheLeadFromAMemberThatItCannotReach(t *testing.T) {
	passes(t, cutShop, "", atRest(func(c *Cluster) error {
		leader := c.run.leader()
		term, followers := leader.view().Term, without(cutServers, leader.Name())
		ways := slices.Concat(waysBetween([]string{"worker1"}, []string{leader.Name()}), waysBetween([]string{"worker2"}, followers))
		defer c.run.net.impair(condition{stalls: 1}, ways...)()
		actorstest.Sleep(yieldWithin)
		if leader.view().Term != term {
			return errors.New("the leader has changed")
		}
		return showsAlarm(leader, "unreachable: worker1 can reach "+followers[0]+", but not the leader "+leader.Name(), true)
	}))
}

func TestTheLeadIsNotHandedToAServerThatWorkersCannotReach(t *testing.T) {
	never := func(name string, from, to time.Duration) Option {
		return Invariant("leader", func(c *Cluster) error {
			if since := c.Now() - c.run.opened; since > from && since < to && c.run.leader() == c.named(name) && c.run.leader() != nil {
				return fmt.Errorf("%s leads", name)
			}
			return nil
		})
	}
	passes(t, cutShop, "0s kill a1 for 6s\n9s cut-thin a1 for 70s", Operations(), never("a1", 9*time.Second, 79*time.Second))
	passes(t, cutShop, "0s cut-thin b1 for 9s\n3s leave a1 for 1s", Operations(), never("b1", 0, 9*time.Second))
}

func TestACutBetweenThinMembersNamesBothEnds(t *testing.T) {
	passes(t, cutShop, "", atRest(func(c *Cluster) error {
		web, server, host := c.named("web1"), c.named("b1"), c.run.find("active:till").Name()
		heal := c.run.net.impair(condition{cuts: 1}, waysBetween(cutWorkers, cutWorkers)...)
		err := sellFrom(web)
		if !errors.Is(err, active.ErrNobody) || !strings.HasPrefix(err.Error(), "active: till/till is placed on "+host+", which this member cannot reach") {
			return fmt.Errorf("the call: %w", err)
		}
		actorstest.Sleep(15 * time.Second)
		during := showsAlarm(server, "unreachable: web1 cannot reach "+host, true)
		heal()
		actorstest.Sleep(3 * time.Second)
		return errors.Join(during, showsAlarm(server, "unreachable", false), sellFrom(web))
	}))
}

func TestAGroupLeavesAServerThatWorkersCannotReach(t *testing.T) {
	inScene(t, cutShop, func(s scene) {
		leader := s.run.leader()
		followers := without(cutServers, leader.Name())
		seats := replicated.Of("seats", seatsUpTo(3))
		open := func(m *Member) {
			m.System().Root.Spawn(seats.Props())
			_, err := seats.Group(s.ctx, m.System())
			s.is(err, nil)
		}
		for _, name := range cutServers {
			open(s.named(name))
		}
		open(s.named("web1"))
		actorstest.Sleep(8 * time.Second)
		_, err := leader.core.TransferLeadership(s.ctx, "seats", followers[0])
		s.is(err, nil)
		s.is(leader.core.Groups.Leave(s.ctx), nil) // so it cannot take the group
		defer s.run.net.impair(condition{cuts: 1}, waysBetween([]string{"web1"}, followers[:1])...)()
		actorstest.Sleep(15 * time.Second)
		s.is(showsAlarm(leader, "unreachable: web1 cannot reach "+followers[0]+", which leads the group seats", true), nil)
		open(leader)
		actorstest.Sleep(10 * time.Second)
		s.wants(fmt.Sprint(seats.Call(s.ctx, s.named("web1").System(), "a")), "1 <nil>")
		s.is(showsAlarm(leader, "unreachable", false), nil)
	})
}

func TestALostWorkerIsNoCut(t *testing.T) {
	for _, failover := range []string{"", "failover: manual, "} {
		passes(t, strings.Replace(cutShop, "run:", failover+"run:", 1), "", atRest(func(c *Cluster) error {
			c.run.find("active:till").die(poweredOff)
			_ = sellFrom(c.named("web1")) // it finds no link
			actorstest.Sleep(15 * time.Second)
			return showsAlarm(c.named("b1"), "unreachable", false)
		}))
	}
}

func TestAReadThatWaitsForAServerIsAnAlarm(t *testing.T) {
	passes(t, cutShop, "", atRest(func(c *Cluster) error {
		web, read := c.named("web1"), make(chan bool, 1)
		heal := c.run.net.impair(condition{cuts: 1}, waysBetween([]string{"web1"}, cutServers)...)
		go func() { read <- web.Dict().View().IsKey("prices/tea") }()
		actorstest.Sleep(8 * time.Second)
		during := showsAlarm(web, `read-waiting: web1 gets no answer from a server, so a read of "prices/tea" blocks`, true)
		if err := sellFrom(web); !errors.Is(err, active.ErrNobody) || !strings.Contains(err.Error(), "this member has no leader") {
			during = fmt.Errorf("a call without a leader: %w", err)
		}
		heal()
		<-read
		return errors.Join(during, showsAlarm(web, "read-waiting", false))
	}))
}
