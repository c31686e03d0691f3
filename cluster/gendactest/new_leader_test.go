package gendactest

import (
	"fmt"
	"maps"
	"regexp"
	"testing"
)

// The next leader is m2, which hears itself first.
func TestTheUnitsOfAKilledLeaderGoByRank(t *testing.T) {
	const site = `
cluster: shop
members: {m1: {}, m2: {}, m3: {}, m4: {}, m5: {}}
applications: {till: {failover: fast}}
groups: [{name: till, run: [till], %s}]
`
	failover := regexp.MustCompile(`starts as active on (m\d): failover\(m1\)`)
	for group, want := range map[string]map[string]int{
		"on: [m1, m4, m3, m2]": {"m4": 1},
		"copies: 20":           {"m2": 1, "m3": 1, "m4": 1, "m5": 1},
	} {
		out, got := passes(t, fmt.Sprintf(site, group), "0s kill leader: for 2s"), map[string]int{}
		for _, start := range failover.FindAllStringSubmatch(out.timeline(), -1) {
			got[start[1]]++
		}
		if !maps.Equal(got, want) {
			t.Errorf("%s: the units have failed over to %v, want %v", group, got, want)
		}
	}
}
