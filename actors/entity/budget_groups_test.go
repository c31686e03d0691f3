package entity

import (
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/timing"
)

// twoGroups returns a unit of each, on one member whose slots never run.
func twoGroups() (a, b *unit) {
	m := &member{groups: map[string]*localGroup{}}
	unitOf := func(group string) *unit {
		u := &unit{member: m, uptime: timing.Uptime{Start: time.Now().Add(-time.Hour)}}
		u.local = &localGroup{units: map[int]*unit{1: u}}
		m.groups[group] = u.local
		return u
	}
	a, b = unitOf("a"), unitOf("b")
	m.listGroups()
	return a, b
}

func TestAGroupIsNotRefusedForAnothersRequests(t *testing.T) {
	flooded, other := twoGroups()
	flooded.member.budget.workLimit.Store(800)
	flooded.local.work.Store(750)
	other.local.work.Store(100)
	if flooded.checkRoom(nil) == nil || other.checkRoom(nil) != nil {
		t.Errorf("the flooded group: %v; the other: %v", flooded.checkRoom(nil), other.checkRoom(nil))
	}
}

func TestTheOldestEntitiesOfAnyGroupAreEvicted(t *testing.T) {
	a, b := twoGroups()
	add := func(u *unit, minute time.Duration) *slot {
		s := &slot{unit: u, at: minute * time.Minute, weight: 100, closed: true}
		u.use(s)
		return s
	}
	slots := []*slot{add(a, 10), add(b, 20), add(a, 30), add(b, 40), add(a, 50), add(b, 59)}
	budget := &a.member.budget
	budget.liveLimit.Store(350)
	budget.trim()
	for i, s := range slots {
		if s.evicted != (i < 3) {
			t.Errorf("the entity of minute %v is evicted: %v", s.at.Minutes(), s.evicted)
		}
	}
}
