package spec

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
)

// Candidates are the members that may vote, by rank for leadership: in the order of their names. They are the members of the
// VotingTypes, or the named members if there is no such type.
func (s *Spec) Candidates() []string {
	voting := s.VotingTypes()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.Members)), func(name string) bool {
		if len(voting) == 0 {
			return s.Members[name].Admitted
		}
		return !slices.Contains(voting, s.Members[name].Type)
	})
}

// Voters returns the number of voters when all members are present.
func (s *Spec) Voters() int {
	if len(s.VotingTypes()) > 0 {
		return s.Electorate.Seats(len(s.Candidates()))
	}
	return min(len(s.Candidates()), s.Electorate.MaxVoters)
}

// Seats returns how many of so many admitted candidates vote: MaxVoters, or else an odd number.
func (e Electorate) Seats(candidates int) int {
	if candidates < e.MaxVoters && candidates%2 == 0 {
		return max(0, candidates-1)
	}
	return min(candidates, e.MaxVoters)
}

func (s *Spec) checkElectorate() error {
	e := s.Electorate
	witnesses := 0
	for _, m := range s.Members {
		if m.Witness {
			witnesses++
		}
	}
	switch {
	case s.Nameless() && e.Expect != 0:
		return &Error{Field: "electorate.expect", Value: strconv.Itoa(e.Expect), Problem: "counts named members, and there are none: leave it out"}
	case !s.Nameless() && (e.Expect < 1 || e.Expect > len(s.Members)):
		return &Error{Field: "electorate.expect", Value: strconv.Itoa(e.Expect), Problem: fmt.Sprintf("must be from 1 to the number of members (%d)", len(s.Members))}
	case e.MaxVoters < 1:
		return &Error{Field: "electorate.max_voters", Value: strconv.Itoa(e.MaxVoters), Problem: "must be at least 1"}
	case witnesses > 0 && witnesses >= s.Voters():
		return &Error{Field: "electorate.max_voters", Value: strconv.Itoa(e.MaxVoters), Problem: fmt.Sprintf(
			"leaves no vote to anybody but the witnesses (%d), and somebody else has to lead", witnesses)}
	case e.ForgetAfter < 4*s.Timing.Election:
		return &Error{Field: "electorate.forget_after", Value: e.ForgetAfter.String(), Problem: fmt.Sprintf(
			"must be at least four times timing.election, so %s", 4*s.Timing.Election)}
	}
	return checkDuration("electorate.forget_after", e.ForgetAfter)
}

// validateFile is Validate, and refuses what no member could be started with. A stored specification may have such an expect: it was filled in
// before members were added.
func (s *Spec) validateFile() error {
	if err := s.Validate(); err != nil {
		return err
	}
	if !s.Nameless() && 2*s.Electorate.Expect <= len(s.Members) {
		return &Error{Field: "electorate.expect", Value: strconv.Itoa(s.Electorate.Expect), Problem: fmt.Sprintf(
			"must be more than half of the %d members, or two parts of them could begin two clusters", len(s.Members))}
	}
	return nil
}

// lintElectorate says when a member less would bear as many losses.
func (s *Spec) lintElectorate() []string {
	n := s.Voters()
	if s.Nameless() {
		n = s.Electorate.MaxVoters
	}
	switch {
	case len(s.Members) == 1:
		return []string{"members: 1 member: when it is lost, everything is"}
	case n == 1:
		return []string{"electorate.max_voters: 1: when that voter is lost, everything is"}
	case n%2 == 1:
		return nil
	case n < len(s.Members) || s.Nameless():
		return []string{fmt.Sprintf("electorate.max_voters: %d: only %d of them may be lost at once, no more than with %d", n, (n-1)/2, n-1)}
	default:
		return []string{fmt.Sprintf("members: %d members, all of which vote: only %d may be lost, no more than with %d; add a witness", n, (n-1)/2, n-1)}
	}
}
