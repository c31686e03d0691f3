// Partitions shows many units that fail over independently: 1,000 pairs share five members. One member is killed. Its standbys
// take over at once, and each of the four others gets a part of its work.
//
//	go run ./examples/partitions -pairs 1000
//
// Its script needs named members, which it starts with node.Start. In a program of your own, prefer package program.
package main

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/examples/internal/stage"
)

const cluster = `
cluster: partitions
members: {desk: {witness: true}, m1: {}, m2: {}, m3: {}, m4: {}, m5: {}}
applications: {account: {failover: fast}}
groups:
  - {name: accounts, copies: %d, run: [account], standby: 1}
`

// every is how often each unit acts. A thousand units that act in each millisecond would be what is measured.
const every = 100 * time.Millisecond

func main() {
	pairs := flag.Int("pairs", 1000, "how many pairs there are")
	if !stage.IsMember() {
		flag.Parse()
	}
	stage.Main(stage.Play{Name: "partitions", Spec: fmt.Sprintf(cluster, *pairs), Every: every, Tell: func(s *stage.Stage) error {
		return tell(s, *pairs)
	}})
}

func tell(s *stage.Stage, pairs int) error {
	s.Say("m1 to m5 start, with %d pairs", pairs)
	if err := s.Await(func() string { return missing(s.Acting(), pairs, "") }); err != nil {
		return err
	}
	s.Say("all are active: %s", spread(s.Acting()))
	standbys := func() string {
		if n := s.Standbys(); n < pairs {
			return fmt.Sprintf("only %d of %d pairs have a standby", n, pairs)
		}
		return ""
	}
	if err := s.Await(standbys); err != nil {
		return err
	}
	s.Say("all have a standby")

	const lost = "m1"
	before := s.Acting()
	killed := s.Kill(lost)
	s.Say("kill -9 %s", lost)
	if err := s.Await(func() string { return missing(s.Acting(), pairs, lost) }); err != nil {
		return err
	}
	after := s.Acting()
	moved, last, strangers := compare(before, after, lost)
	if strangers > 0 {
		return fmt.Errorf("%d pairs moved that were not on %s", strangers, lost)
	}
	s.Say("its %d pairs are active elsewhere, the last one %d ms after the kill", moved, last.Sub(killed).Milliseconds())
	s.Say("now: %s; no other pair has moved", spread(after))
	if err := s.Await(standbys); err != nil {
		return err
	}
	s.Say("all have a standby again")
	return nil
}

// missing says how many pairs nobody acts for, or only one that is lost.
func missing(acting map[string]stage.Acting, pairs int, lost string) string {
	for _, now := range acting {
		if now.Member != lost {
			pairs--
		}
	}
	if pairs > 0 {
		return fmt.Sprintf("%d pairs are not active", pairs)
	}
	return ""
}

// compare returns how many pairs have left the lost member, when the last of them acted again, and how many others moved.
func compare(before, after map[string]stage.Acting, lost string) (moved int, last time.Time, strangers int) {
	for unit, now := range after {
		switch was := before[unit]; {
		case was.Member == lost:
			moved++
			if now.Since.After(last) {
				last = now.Since
			}
		case was != now:
			strangers++
		}
	}
	return moved, last, strangers
}

// spread says how many units each member is active for.
func spread(acting map[string]stage.Acting) string {
	on := map[string]int{}
	for _, now := range acting {
		on[now.Member]++
	}
	var parts []string
	for _, member := range slices.Sorted(maps.Keys(on)) {
		parts = append(parts, fmt.Sprintf("%s %d", member, on[member]))
	}
	return strings.Join(parts, ", ")
}
