package gendactest

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/placement"
)

// losses lists the losses that are not survived.
func losses(all []admin.Survival) string {
	var lines []string
	for _, s := range all {
		if _, found := s.Finding(); found {
			lines = append(lines, s.Subject()+" "+s.Loses+"!")
		} else if !s.Survives() {
			lines = append(lines, s.Subject()+" "+s.Loses)
		}
	}
	return strings.Join(lines, ", ")
}

func TestAForecastKnowsTheMajority(t *testing.T) {
	witnessed := strings.Replace(pair, "m3: {}", "m3: {witness: true, labels: {zone: z}}", 1)
	passes(t, witnessed, "", atRest(func(c *Cluster) error {
		for _, m := range c.Members() {
			control := m.core.Control()
			one, errOne := control.Foresee(context.Background(), admin.Supposition{Lost: []string{"m1"}})
			two, errTwo := control.Foresee(context.Background(), admin.Supposition{Killed: []string{"m1"}, Lost: []string{"zone=z"}})
			if err := errors.Join(errOne, errTwo); err != nil {
				return err
			}
			if _, lost := one.NoMajority(); lost || len(one.Moved) != 1 {
				return fmt.Errorf("%s foresees of one loss: %+v", m.Name(), one)
			}
			why, _ := two.NoMajority()
			if why != "1 of 3 voters would be left (voters: m1, m2, m3)" || len(two.Moved) > 0 || !slices.ContainsFunc(two.Alarms, model.Alarm.UnitDown) {
				return fmt.Errorf("%s foresees of two losses: %+v", m.Name(), two)
			}
			if _, err := control.Foresee(context.Background(), admin.Supposition{Lost: []string{"zone=y"}}); !errors.Is(err, admin.ErrUnknownMember) {
				return fmt.Errorf("the loss of a zone without members: %w", err)
			}
		}
		return nil
	}))
}

const threeZones = `
cluster: shop
members:
  a1: {labels: {zone: a}, capacity: {cpu: 2}}
  a2: {labels: {zone: a}, capacity: {cpu: 2}}
  b1: {labels: {zone: b}, capacity: {cpu: 2}}
  b2: {labels: {zone: b}, capacity: {cpu: 2}}
  c1: {labels: {zone: c}, capacity: {cpu: 2}}
applications: {till: {}}
groups:
  - {name: till, on: [a1, b1], standby: 1, run: [till]}
  - {name: pool, copies: 3, uses: {cpu: 2}, run: [till]}
  - {name: agent, each_member: [till]}
`

func TestWhichLossesAClusterSurvives(t *testing.T) {
	changes := []struct{ from, to, losses string }{
		{"copies: 3", "copies: 2", ""},
		{"copies: 3", "copies: 4", "zone=a unit!, zone=b unit!"},
		{"on: [a1, b1]", "on: [a1, a2]", "zone=a unit"},
		{"standby: 1,", "standby: 1, failover: manual,", "zone=a unit, a1 unit"},
		{"b2: {labels: {zone: b}", "b2: {labels: {zone: a}", "zone=a majority!"},
		{"applications:", "electorate: {max_voters: 3}\napplications:", ""},
	}
	survival := func(m *Member) (string, int, error) {
		seen, err := m.core.Control().Foresee(context.Background(), admin.Supposition{Survival: true})
		return losses(seen.Survival), len(seen.Survival), err
	}
	passes(t, threeZones, "", atRest(func(c *Cluster) error {
		for _, m := range c.Members() {
			if lost, examined, err := survival(m); lost != "" || examined != 8 || err != nil {
				t.Errorf("%s examines %d losses, and finds %q, %v", m.Name(), examined, lost, err)
			}
		}
		for _, change := range changes {
			next := parse(t, strings.Replace(threeZones, change.from, change.to, 1))
			applied, err := c.named("c1").core.Control().Apply(context.Background(), next, admin.ApplyOptions{DryRun: true})
			if got := losses(applied.GivesUp); got != change.losses || err != nil {
				t.Errorf("%s gives up %q, %v; want %q", change.to, got, err, change.losses)
			}
		}
		return nil
	}))
	for _, change := range changes[1:5] { // a cluster that runs by the change finds what the dry run has said
		passes(t, strings.Replace(threeZones, change.from, change.to, 1), "", atRest(func(c *Cluster) error {
			if got, _, err := survival(c.named("c1")); got != change.losses || err != nil {
				t.Errorf("with %s the losses are %q, %v; want %q", change.to, got, err, change.losses)
			}
			return nil
		}))
	}
}

func TestAPlacementFunctionThatHangsStopsNoFailover(t *testing.T) {
	release := sync.OnceValue(func() chan struct{} { return make(chan struct{}) }) // made in virtual time
	hangs := Placement(map[string]placement.Func{"hangs": func(r placement.Request) []string {
		if first := r.Candidates[0].Name; first == "m1" {
			return []string{first}
		}
		<-release()
		return nil
	}})
	placed := strings.Replace(pair, "members: [m1, m2], pair: {active: [till]}", "on: [m1, m2, m3], run: [till], packed: true, placement: hangs", 1)
	alarmed := false
	out := passes(t, placed, "0s kill m1 for 6s", hangs, Invariant("the alarm", func(c *Cluster) error {
		if !alarmed && strings.Contains(strings.Join(c.named("m2").core.Status().Alarms, "; "), "has not answered within 1s") {
			alarmed = true
			close(release())
		}
		return nil
	}))
	if outage, _ := out.after(t, "m1 is killed", "till/till starts as active on m2"); !alarmed || outage > 3*time.Second {
		t.Errorf("alarmed: %v, after an outage of %v", alarmed, outage)
	}
}
