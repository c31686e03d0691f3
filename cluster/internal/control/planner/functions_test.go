package planner_test

import (
	"slices"

	"github.com/gendac/gendac/cluster/placement"
)

// functions are what the program of every leader has registered.
var functions = map[string]placement.Func{
	"own":      own,
	"labelled": labelled,
	"panics":   func(placement.Request) []string { panic("no map of the racks") },
	"dreams":   func(placement.Request) []string { return []string{"elsewhere"} },
	"refuses":  func(placement.Request) []string { return nil },
}

// own has an opinion of its own and is of no use now and then, always in the same cases.
func own(r placement.Request) (names []string) {
	for _, c := range slices.Backward(r.Candidates) {
		if c.Actives < 9 {
			names = append(names, c.Name)
		}
	}
	switch len(r.Unit+r.Active) + len(r.Candidates) {
	case 8:
		panic("eight")
	case 9:
		return append(names, "nobody")
	}
	return names
}

// labelled wants the members with a disk, the emptiest first, and no others.
func labelled(r placement.Request) (names []string) {
	free := func(c placement.Available) int { return c.Capacity("cpu") - c.Used("cpu") }
	able := slices.DeleteFunc(slices.Clone(r.Candidates), func(c placement.Available) bool { return c.Label("disk") == "" })
	slices.SortStableFunc(able, func(a, b placement.Available) int { return free(b) - free(a) })
	for _, c := range able {
		names = append(names, c.Name)
	}
	return names
}
