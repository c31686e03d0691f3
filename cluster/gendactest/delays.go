package gendactest

import (
	"slices"
	"time"

	"github.com/gendac/gendac/behaviours/genleader"
)

// longestStall is longer than a lease and a start_after.
const longestStall = 2 * time.Second

// stall holds its actor up between two things that it reads, one time in so many, while the member is slow.
func (m *Member) stall(where uint64, rarely int) {
	if m.slow.Load() == 0 {
		return
	}
	d := chance(m.run.seed, m.self.Incarnation, where, uint64(m.run.now()))
	if d.roll(rarely) == 0 {
		time.Sleep(d.between(0, longestStall, time.Microsecond))
	}
}

// suspended is where the group and the controllers of instances read whether the machine was asleep. It never was.
func (m *Member) suspended() time.Duration {
	m.stall(1, 400)
	return 0
}

// lateView reads the group's view for the leader, and sometimes holds it up: then the view is old when it is used. That matters most while a
// member is silent, because its lease may end or be renewed meanwhile.
func (m *Member) lateView() genleader.View {
	view := m.view()
	if slices.ContainsFunc(view.Members, func(s genleader.MemberStatus) bool { return s.State == genleader.Suspect }) {
		m.stall(2, 2)
	} else {
		m.stall(3, 20)
	}
	return view
}

// pausable holds back the end of a lease during a pause: until that is over, only asking whether it is Active keeps an application from acting.
func (m *Member) pausable(tell func(genleader.Event)) func(genleader.Event) {
	return func(e genleader.Event) {
		if _, ended := e.(genleader.LeaseEnded); !ended || !m.paused.Load() {
			tell(e)
			return
		}
		go func() {
			for m.paused.Load() && !m.dead.Load() {
				time.Sleep(5 * time.Millisecond)
			}
			tell(e)
		}()
	}
}
