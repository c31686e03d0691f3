package selection

import (
	"maps"
	"math"
	"slices"

	"github.com/gendac/gendac/cluster/spec"
)

// A Place is a role in a unit that needs a member.
type Place uint8

// The places.
const (
	Active Place = iota
	Standby
)

// Tiers are the candidates for a place, as indexes of seats.
type Tiers struct {
	Seats [][]int // best tier first
	Of    []int16 // by seat: its tier, counted from 1; 0: it is no candidate
}

// Set replaces the candidates.
func (t *Tiers) Set(seats [][]int) {
	t.Seats = seats
	clear(t.Of)
	for i, tier := range seats {
		for _, seat := range tier {
			t.Of[seat] = int16(min(i+1, math.MaxInt16))
		}
	}
}

// A Pool is the rules of a group with its candidates as seats.
type Pool struct {
	*spec.Rules
	ForActive, ForStandby Tiers
	Units                 int // how many follow these rules

	Counts  bool  // loads count the group's places. It must be set before any order is accounted
	Limited bool  // what other units hold can decide whether a member gets a place
	SpareOf *Pool // the group whose places keep this one from a member: see Rules.AtSpares

	dimensions []string // of Uses, sorted
}

// Pool seats the candidates of a group. One that follows another group's standbys has none until they are Set.
func (r *Roster) Pool(rules *spec.Rules) Pool {
	p := Pool{Rules: rules, Counts: rules.Exclusive || rules.OneRole || rules.Spares.Max > 0, dimensions: slices.Sorted(maps.Keys(rules.Uses))}
	p.Limited = p.Counts || len(rules.Uses) > 0 || rules.Placement != "" || rules.StandbyOn != nil
	p.Counts = p.Counts || rules.Spread != "" || rules.StandbyOn != nil
	if rules.AtStandby == "" {
		p.ForActive = r.tiers(rules.Tiers)
	} else {
		p.ForActive = r.tiers(nil)
	}
	p.ForStandby = p.ForActive
	if rules.StandbyOn != nil {
		p.ForStandby = r.tiers(rules.StandbyOn)
	}
	return p
}

func (r *Roster) tiers(named []spec.Tier) Tiers {
	seats := make([][]int, len(named))
	for i, tier := range named {
		for _, name := range tier {
			if s := r.Seat(name); s != nil && !s.Spec.Witness {
				seats[i] = append(seats[i], s.Index)
			}
		}
	}
	t := Tiers{Of: make([]int16, len(r.Seats))}
	t.Set(seats)
	return t
}

func (p *Pool) tiers(place Place) *Tiers {
	if place == Standby {
		return &p.ForStandby
	}
	return &p.ForActive
}

// short returns the first dimension of which a member has too little for an active place beside what is used.
func (p *Pool) short(capacity, used map[string]int) (dimension string, is bool) {
	for _, dimension := range p.dimensions {
		if used[dimension]+p.Uses[dimension] > capacity[dimension] {
			return dimension, true
		}
	}
	return "", false
}

// Taken reports whether a member has a place that keeps this group from it.
func (p *Pool) Taken(s *Seat) bool {
	return p.SpareOf != nil && s.Load != nil && s.Load.has(p.SpareOf)
}
