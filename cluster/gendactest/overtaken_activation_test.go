package gendactest

import (
	"testing"
)

// db takes seconds to quiesce for b1, which dies. So a1 gets a new activation, and an apply arrives before a1 can carry that out.
func TestAnApplyOvertakesAnActivation(t *testing.T) {
	const site = `
cluster: defaults
members: {a1: {}, b1: {}, w1: {witness: true}}
applications: {db: {}, cache: {failover: fast}}
groups:
  - {name: db, members: [a1, b1], pair: {active: [db]}}
  - {name: cache, members: [b1, a1], pair: {active: [cache]}}
`
	const script = `
		seed 479240188
		810ms block leader: for 1.08s
		2.613s kill b1 for 430ms
		`
	for _, apply := range []string{"move-app cache db", "move-app db cache", "rename-app db", "rename-group db", "redefine db", "reconfigure db"} {
		for _, at := range []string{"2.614s ", "2.7s "} { // together with the order, and after it
			t.Run(at+apply, func(t *testing.T) {
				s, err := parseScript(script + at + apply)
				if err != nil {
					t.Fatal(err)
				}
				if out := play(t, defaults([]Option{Operations()}), parse(t, site), services(), s); len(out.problems) > 0 {
					t.Errorf("%v:\n%s", out.problems, out.timeline())
				}
			})
		}
	}
}
