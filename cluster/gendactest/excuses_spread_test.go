package gendactest

import (
	"strings"
	"testing"
	"time"
)

// till/1 fails over to its standby in the zone of till/2, which then moves to the zone of the lost member.
func TestAUnitMayMoveToTheZoneOfALostCopy(t *testing.T) {
	const site = slowTiming + `
cluster: shop
members: {a1: {labels: {zone: a}}, a2: {labels: {zone: a}}, b1: {labels: {zone: b}}, b2: {labels: {zone: b}}, w1: {witness: true}}
applications: {till: {}}
groups: [{name: till, copies: 2, run: [till], standby: 1, spread: zone, rebalance_after: 3s}]
`
	for _, fault := range []string{"kill", "pause", "isolate"} {
		t.Run(fault, func(t *testing.T) {
			out := passes(t, site, "5s "+fault+" active:till/1 for 12s", Operations(), Within(6*time.Second))
			if !strings.Contains(out.timeline(), "till/2/till has stopped as active") {
				t.Errorf("till/2 has not moved:\n%s", out.timeline())
			}
		})
	}
}
