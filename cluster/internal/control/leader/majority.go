package leader

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
)

// A Majority is the voters of a cluster, and those of them that count now, by name.
type Majority struct{ Voters, Up []string }

// MajorityOf returns the voters as a member knows them. With next it estimates who would vote by that specification. It has no voters
// if they are not known.
func MajorityOf(s *store.Specification, view genleader.View, records store.Changes, next *store.Specification) (m Majority) {
	facts := lookAt(time.Time{}, view, records).facts
	if view.Phase != genleader.Leading {
		facts = published(records.Membership, facts)
	}
	up := map[string]bool{}
	for _, f := range facts.Members {
		if f.State == model.Up && !slices.Contains(view.Stalled, f.Member.Name) {
			up[f.Member.Name] = true
		}
	}
	for _, voter := range view.Voters {
		m.Voters = append(m.Voters, voter.Name)
	}
	if candidates := s.Spec.Candidates(); len(m.Voters) == 0 && len(candidates) == s.Spec.Voters() { // all vote
		m.Voters = candidates
	}
	if next != nil && len(m.Voters) > 0 && !sameElectorate(s.Spec, next.Spec) {
		m.Voters = seat(next.Spec, m.Voters, up)
	}
	m.Voters = slices.Compact(slices.Sorted(slices.Values(m.Voters)))
	m.Up = slices.DeleteFunc(slices.Clone(m.Voters), func(name string) bool { return !up[name] })
	return m
}

func sameElectorate(a, b *spec.Spec) bool {
	same := func(x, y spec.Member) bool { return x.Witness == y.Witness && maps.Equal(x.Labels, y.Labels) }
	return a.Voters() == b.Voters() && slices.Equal(a.FailureDomains(), b.FailureDomains()) && maps.EqualFunc(a.Members, b.Members, same)
}

// seat estimates the voters of a specification by the rules of package genleader: witnesses first, then one by one from the failure
// domains with the fewest, and of equals a present voter. A member that neither votes nor is up gets no vote.
func seat(s *spec.Spec, present []string, up map[string]bool) (voters []string) {
	waiting := slices.DeleteFunc(s.Candidates(), func(name string) bool { return !up[name] && !slices.Contains(present, name) })
	labels := s.FailureDomains()
	rank := func(name string) []int {
		r := make([]int, len(labels)+2)
		if !s.Members[name].Witness {
			r[0] = 1
		}
		for i, label := range labels {
			for _, voter := range voters {
				if s.Members[voter].Labels[label] == s.Members[name].Labels[label] {
					r[1+i]++
				}
			}
		}
		if !slices.Contains(present, name) {
			r[len(r)-1] = 1
		}
		return r
	}
	for len(waiting) > 0 && len(voters) < s.Voters() {
		best := slices.MinFunc(waiting, func(a, b string) int { return slices.Compare(rank(a), rank(b)) })
		voters = append(voters, best)
		waiting = slices.DeleteFunc(waiting, func(name string) bool { return name == best })
	}
	return voters
}

// Without returns the majority after the loss of some members.
func (m Majority) Without(lost []string) Majority {
	m.Up = slices.DeleteFunc(slices.Clone(m.Up), func(name string) bool { return slices.Contains(lost, name) })
	return m
}

// Lost reports whether the voters are known, and too few of them are up to have a leader.
func (m Majority) Lost() bool { return len(m.Voters) > 0 && 2*len(m.Up) <= len(m.Voters) }

// String says how many of which voters are up.
func (m Majority) String() string {
	return fmt.Sprintf("%d of %d voters would be left (voters: %s)", len(m.Up), len(m.Voters), strings.Join(m.Voters, ", "))
}

// outlook is what becomes of a cluster without a leader: no lease is renewed, so every unit stops.
func (m Majority) outlook(units *spec.Units) planner.Outlook {
	o := planner.Outlook{Rest: true, Alarms: []model.Alarm{{Name: model.AlarmNoLeader, Why: m.String()}}}
	for _, u := range units.All {
		o.Alarms = append(o.Alarms, model.Alarm{Unit: u.Name, Name: model.AlarmNotActive, Why: "there is no majority, so no member has a lease"})
	}
	return o
}
