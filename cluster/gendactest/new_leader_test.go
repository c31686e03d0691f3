package gendactest

import (
	"fmt"
	"maps"
	"testing"

	"github.com/gendac/gendac/actors/app"
)

// The next leader is m2, which hears itself first.
func TestTheUnitsOfAKilledLeaderGoByRank(t *testing.T) {
	const site = `
cluster: shop
members: {m1: {}, m2: {}, m3: {}, m4: {}, m5: {}}
applications: {till: {failover: fast}}
groups: [{name: till, run: [till], %s}]
`
	for name, c := range map[string]struct {
		group string
		role  app.Role
		want  map[string]int
	}{
		"a better tier":      {"on: [m1, m4, m3, m2]", app.Active, map[string]int{"m4": 1}},
		"equals":             {"copies: 20", app.Active, map[string]int{"m2": 5, "m3": 5, "m4": 5, "m5": 5}},
		"a better standby":   {"on: [m1, m2, m5, m4, m3], standby: 1", app.Standby, map[string]int{"m5": 1}},
		"the lost standby's": {"on: [m3, m1, m5, m4, m2], standby: 1", app.Standby, map[string]int{"m5": 1}},
	} {
		t.Run(name, func(t *testing.T) {
			var got map[string]int
			passes(t, fmt.Sprintf(site, c.group), "0s kill leader: for 2s", Invariant("places", func(cluster *Cluster) error {
				if cluster.run.opened == 0 || len(cluster.Members()) == 5 {
					return nil
				}
				got = map[string]int{}
				for _, s := range cluster.run.judge.present() {
					if s.start.Role == c.role && !s.member.dead.Load() {
						got[s.member.Name()]++
					}
				}
				return nil
			}))
			if !maps.Equal(got, c.want) {
				t.Errorf("the places are on %v, want %v", got, c.want)
			}
		})
	}
}
