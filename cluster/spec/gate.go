package spec

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A Need is another group that a unit starts after.
type Need struct {
	Group string
	Same  bool // only the unit of the same copy, or on the same member, counts
}

// sameCopy follows the name of a group of which only the unit of the same copy is needed.
const sameCopy = "/same"

func parseNeed(text string) Need {
	name, same := strings.CutSuffix(text, sameCopy)
	return Need{Group: name, Same: same}
}

// needs returns what a validated group has under needs.
func (g *Group) needs() []Need {
	var needs []Need
	for _, text := range g.Needs {
		needs = append(needs, parseNeed(text))
	}
	return needs
}

// checkSequence checks which groups start after which. Names are the groups by name.
func (c *groupCheck) checkSequence(groups []Group, names map[string]int) error {
	after := make([][]int, len(groups)) // by group: those that start before it
	for i := range groups {
		g := &groups[i]
		for j, text := range g.Needs {
			field := fmt.Sprintf("groups[%d].needs[%d]", i, j)
			need := parseNeed(text)
			other, err := another(names, i, field, text, need.Group)
			if err != nil {
				return err
			}
			if slices.ContainsFunc(g.Needs[:j], func(was string) bool { return parseNeed(was).Group == need.Group }) {
				return &Error{Field: field, Value: text, Problem: "stands here twice"}
			}
			if need.Same && !c.sameCopies(g, &groups[other]) {
				return &Error{Field: field, Value: text, Problem: need.Group + " has other copies than " + g.Name +
					": give both the same number of copies, or write " + need.Group + " to need all of its units"}
			}
			after[i] = append(after[i], other)
		}
		for j, name := range g.StartBefore {
			field := fmt.Sprintf("groups[%d].start_before[%d]", i, j)
			other, err := another(names, i, field, name, name)
			if err != nil {
				return err
			}
			if slices.Contains(g.StartBefore[:j], name) {
				return &Error{Field: field, Value: name, Problem: "stands here twice"}
			}
			after[other] = append(after[other], i)
		}
	}
	return checkCircles(groups, after)
}

// another looks up a group that the group number i names.
func another(names map[string]int, i int, field, text, name string) (int, error) {
	other, known := names[name]
	switch {
	case !known:
		return 0, &Error{Field: field, Value: text, Problem: "unknown group: it is not under groups"}
	case other == i:
		return 0, &Error{Field: field, Value: text, Problem: "is the group itself"}
	}
	return other, nil
}

// sameCopies says whether each unit of a group has one of the same copy in another.
func (c *groupCheck) sameCopies(g, other *Group) bool {
	if !g.Pinned || !other.Pinned {
		return g.Pinned == other.Pinned && g.Copies == other.Copies
	}
	for name := range c.open {
		runsOn := func(g *Group) bool { return len(g.On) == 0 || slices.Contains(slices.Concat(g.On...), name) }
		if runsOn(g) && !runsOn(other) {
			return false
		}
	}
	has := map[string]bool{}
	theirs, _ := c.tiers(other.On)
	for _, tier := range theirs {
		for _, name := range tier {
			has[name] = true
		}
	}
	ours, _ := c.tiers(g.On)
	return !slices.ContainsFunc(ours, func(tier Tier) bool {
		return slices.ContainsFunc(tier, func(name string) bool { return !has[name] })
	})
}

// checkCircles refuses groups that wait for each other, so that none of them would ever start.
func checkCircles(groups []Group, after [][]int) error {
	const (
		unseen = iota
		onPath
		done
	)
	state := make([]int, len(groups))
	var path []int
	var visit func(i int) error
	visit = func(i int) error {
		if state[i] == onPath {
			var names []string
			for _, at := range append(path[slices.Index(path, i):], i) {
				names = append(names, groups[at].Name)
			}
			return &Error{Field: fmt.Sprintf("groups[%d]", i), Value: groups[i].Name, Problem: "waits for itself by needs and start_before, and would never start: " +
				strings.Join(names, " after ")}
		}
		if state[i] == done {
			return nil
		}
		state[i], path = onPath, append(path, i)
		for _, other := range after[i] {
			if err := visit(other); err != nil {
				return err
			}
		}
		state[i], path = done, path[:len(path)-1]
		return nil
	}
	for i := range groups {
		if err := visit(i); err != nil {
			return err
		}
	}
	return nil
}

// startAfter returns, by group, the groups that have it under start_before.
func (s *Spec) startAfter() map[string][]string {
	after := map[string][]string{}
	for _, g := range s.Groups {
		for _, name := range g.StartBefore {
			after[name] = append(after[name], g.Name)
		}
	}
	return after
}

// checkReplacement checks how a lost standby is replaced, and how few places of a unit may be filled.
func (g *Group) checkReplacement() error {
	if g.ReplaceAfter == 0 && g.Floor == 0 {
		return nil
	}
	fillZero(&g.Floor, 1)
	if g.Floor < 1 || g.Floor > g.Standby {
		return &Error{Field: "floor", Value: strconv.Itoa(g.Floor), Problem: fmt.Sprintf("must be from 1 to standby (%d), or no place could ever be empty", g.Standby)}
	}
	if g.ReplaceAfter == 0 {
		return nil
	}
	return checkDuration("replace_after", g.ReplaceAfter)
}

// checkGate checks the limits of the whole cluster.
func (s *Spec) checkGate() error {
	if _, ok := parseShare(s.MoveBudget, 1); !ok && s.MoveBudget != "" {
		return &Error{Field: "move_budget", Value: s.MoveBudget, Problem: "neither a number from 1 on nor a part such as 10%"}
	}
	if s.MaxLost < 0 {
		return &Error{Field: "max_lost", Value: strconv.Itoa(s.MaxLost), Problem: "may not be negative"}
	}
	if s.MaxLost == 0 {
		return refuse("belongs to max_lost", clash{"resume_below", s.ResumeBelow != 0, "give that too"})
	}
	if s.ResumeBelow < 0 || s.ResumeBelow > s.MaxLost {
		return &Error{Field: "resume_below", Value: strconv.Itoa(s.ResumeBelow), Problem: fmt.Sprintf("must be from 1 to max_lost (%d)", s.MaxLost)}
	}
	return nil
}

// Moves returns the move budget for a cluster of so many units; 0 means no limit.
func (s *Spec) Moves(units int) int {
	most, _ := parseShare(s.MoveBudget, units)
	return most
}

// parseShare reads a number, or a part of a whole such as 10%, which is 1 at least.
func parseShare(text string, of int) (int, bool) {
	number, part := strings.CutSuffix(text, "%")
	n, err := strconv.Atoi(number)
	if err != nil || n < 1 || n > maxAmount || part && n > 100 {
		return 0, false
	}
	if part {
		return max(1, of*n/100), true
	}
	return n, true
}
