// Pool shows N+2 redundancy: four of six members work, and two are spare. Two workers are killed at once, and the spares take
// over. Then the killed members come back, and are the new spares.
//
//	go run ./examples/pool
//
// Its script needs named members, which it starts with node.Start. In a program of your own, prefer program.Pool.
package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/examples/internal/stage"
)

const cluster = `
cluster: pool
members: {desk: {witness: true}, m1: {}, m2: {}, m3: {}, m4: {}, m5: {}, m6: {}}
applications: {worker: {failover: fast}}
groups:
  - {name: crew, pool: {active: 4, spare: 2, run: [worker]}}
`

const active = 4

func main() {
	stage.Main(stage.Play{Name: "pool", Spec: cluster, Every: time.Millisecond, Tell: tell})
}

func tell(s *stage.Stage) error {
	s.Say("m1 to m6 start: four are to work, two to be spare")
	if err := s.Await(func() string { return missing(s.Acting()) }); err != nil {
		return err
	}
	before := s.Acting()
	s.Say("%s", describe(before))
	if err := s.AwaitNoAlarm("crew"); err != nil {
		return err
	}

	lost := []string{before["crew/1"].Member, before["crew/2"].Member}
	s.Kill(lost...)
	s.Say("kill -9 %s %s", lost[0], lost[1])
	if err := s.Await(func() string { return missing(s.Acting(), lost...) }); err != nil {
		return err
	}
	after := s.Acting()
	for _, unit := range slices.Sorted(maps.Keys(after)) {
		if now := after[unit]; now != before[unit] {
			s.Say("%s works on %s, %s, after %.1f ms", unit, now.Member, now.Start, float64(now.Outage.Microseconds())/1000)
		}
	}
	alarm, err := s.AwaitAlarm("few-spares: 0 of") // between the two failovers it says that one is left
	if err != nil {
		return err
	}
	s.Say("alarm: %s", alarm)

	for _, name := range lost {
		if err := s.Start(name); err != nil {
			return err
		}
	}
	if err := s.AwaitNoAlarm("few-spares"); err != nil {
		return err
	}
	s.Say("%s and %s are back, as spares: the alarm is over", lost[0], lost[1])
	if now := s.Acting(); !maps.Equal(now, after) {
		return fmt.Errorf("units moved although nobody was lost: %s; before: %s", describe(now), describe(after))
	}
	s.Say("nothing else has moved")
	return nil
}

// missing says what keeps the pool from being complete: each unit on a member of its own, and none on a lost one.
func missing(acting map[string]stage.Acting, lost ...string) string {
	if len(acting) < active {
		return fmt.Sprintf("only %d of %d units work", len(acting), active)
	}
	on := map[string]string{}
	for _, unit := range slices.Sorted(maps.Keys(acting)) {
		member := acting[unit].Member
		if slices.Contains(lost, member) {
			return fmt.Sprintf("%s was on %s, which is lost", unit, member)
		}
		if on[member] != "" {
			return fmt.Sprintf("%s works for both %s and %s", member, on[member], unit)
		}
		on[member] = unit
	}
	return ""
}

func describe(acting map[string]stage.Acting) string {
	var parts []string
	for _, unit := range slices.Sorted(maps.Keys(acting)) {
		parts = append(parts, unit+" works on "+acting[unit].Member)
	}
	return strings.Join(parts, ", ")
}
