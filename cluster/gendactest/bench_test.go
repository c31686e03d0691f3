package gendactest

import (
	"testing"
	"time"
)

const five = `
cluster: shop
members: {m1: {}, m2: {}, m3: {}, m4: {}, m5: {}}
applications: {till: {}}
groups:
  - {name: till, members: [m1, m2, m3, m4, m5], pair: {active: [till]}}
`

// BenchmarkAnHourOfFiveMembers has a pair on five members, and a fault each half minute. Give no -count: it multiplies the hours.
func BenchmarkAnHourOfFiveMembers(b *testing.B) {
	s, apps := parse(b, five), tills(newTill)
	hour := testing.InternalTest{Name: b.Name(), F: func(t *testing.T) {
		c := defaults([]Option{Within(time.Hour), Every(30 * time.Second), First(uint64(b.N))})
		scripts, err := c.scripts(s, apps)
		if err != nil {
			t.Fatal(err)
		}
		if out := search(t, c, s, apps, scripts[0]); out != nil {
			t.Fatal(out.problems)
		}
	}}
	all := func(string, string) (bool, error) { return true, nil }
	for b.Loop() {
		if !testing.RunTests(all, []testing.InternalTest{hour}) { // synctest wants a test
			b.FailNow()
		}
	}
}
