package gendactest

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/spec"
)

// paletteSize is how many kinds one seed draws from, besides kills. With few kinds, they meet each other often.
const paletteSize = 5

// favourites are drawn three times as often as other kinds. Their faults show only together with a loss.
var favourites = []string{"halt", "remove", "rollback", "kill-proven", "isolate"}

// newMembers are the names under which seeds add members.
var newMembers = []string{"new1", "new2"}

// drawOperations makes the script of a seed with Operations. Most of its lines are about one unit.
func drawOperations(seed uint64, c *settings, what *spec.Spec) script {
	what = staffed(what)
	d, s := chance(seed, 4), script{seed: seed}
	for _, name := range newMembers[:max(0, 3-len(what.Members))] { // a smaller cluster bears no loss
		s.faults = append(s.faults, fault{at: time.Duration(len(s.faults)) * time.Second, what: "add", on: []string{name}})
	}
	words := s.vocabulary(what)
	words[aNewMember] = newMembers
	if len(what.OpenTypes()) > 0 {
		words[aJoiner] = joiners
	}
	unit := pick(&d, what.Units().All)
	places := []string{"active:" + unit.Name.String(), "active:" + unit.Name.String(), theLeader, unit.Tiers[0][0]}
	focus := map[noun][]string{aUnit: {unit.Name.String()}, anApp: unit.Run, aPlace: places[:1], anyMember: places}
	possible := slices.DeleteFunc(slices.Sorted(maps.Keys(kinds)), func(verb string) bool {
		isPartialCut := verb == cutThin || verb == splitThin
		return kinds[verb].undrawn || isPartialCut || slices.ContainsFunc(kinds[verb].on, func(n noun) bool { return len(words[n]) == 0 })
	})
	possible = append(possible, slices.Repeat(favourites, 2)...)
	palette := []string{"kill"}
	if len(words[aJoiner]) > 0 {
		palette = append(palette, pick(&d, joining), pick(&d, []string{"depart", "vanish"}))
	}
	if len(words[aZone]) > 0 && d.roll(3) == 0 {
		palette = append(palette, "lose-zone")
	}
	for range paletteSize {
		palette = append(palette, pick(&d, possible))
	}
	for range max(1, int(c.within/c.every)) {
		f := fault{at: d.between(0, c.within, 10*time.Millisecond), what: pick(&d, palette)}
		if n := len(s.faults); n > 0 && d.roll(3) == 0 { // while the one before is being dealt with
			f.at = s.faults[n-1].at + d.between(0, pick(&d, []time.Duration{20 * time.Millisecond, 2 * time.Second}), time.Millisecond)
		}
		for _, noun := range kinds[f.what].on {
			from := words[noun]
			if len(focus[noun]) > 0 && d.roll(3) > 0 {
				from = focus[noun]
			} else if noun == anyMember {
				from = words[aMember]
			}
			if others := without(from, strings.Join(f.on, "")); len(others) > 0 {
				from = others
			}
			f.on = append(f.on, pick(&d, from))
		}
		s.faults = append(s.faults, measured(&d, f))
	}
	s.faults = append(s.faults, drawPartialCuts(seed, c.within, what)...)
	slices.SortStableFunc(s.faults, byTime)
	return s
}

// measured draws how long and how strong a fault is.
func measured(d *dice, f fault) fault {
	const step = 10 * time.Millisecond
	if kinds[f.what].lasts {
		f.last = d.between(5*step, pick(d, []time.Duration{time.Second, 3 * time.Second, 8 * time.Second}), step)
	}
	switch f.what {
	case "kill":
		if d.roll(8) == 0 { // longer than any wait of the other members
			f.last += 15 * time.Second
		}
	case forgetDiscovery: // often longer than a process listens before it founds
		f.last += 3 * time.Second
	case "slow-disk":
		f.by = d.between(step, 500*time.Millisecond, step)
	case "latency", "throttle":
		f.by = d.between(step, 40*time.Millisecond, step)
	case "clock":
		f.at, f.by = 0, pick(d, []time.Duration{-1, 1})*d.between(time.Second, 4*time.Second, time.Second)
	}
	return f
}

func pick[T any](d *dice, from []T) T { return from[d.roll(len(from))] }
