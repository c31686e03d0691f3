package planner

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/pacing"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

// losses are what the planner keeps to find out that many members are lost together.
type losses struct {
	pause model.Wish // the latest that is known of it, whether it holds or not
	stale bool       // members or wishes have changed since the latest count
	next  time.Time  // on the monotonic clock: when one more member may count as lost; zero: that changes nothing
}

// watchLosses pauses the cluster when more members are lost than may be, and ends that when few enough are.
func (p *Planner) watchLosses() {
	l := &p.losses
	watches := p.spec.MaxLost > 0 || l.pause.What == model.Pause
	due := l.stale || (!l.next.IsZero() && !p.clock.Before(l.next))
	if !watches || !due {
		return
	}
	lost, silent, next := p.lostMembers()
	l.next = time.Time{}
	count := pacing.Losses{Lost: len(lost), Silent: silent, MaxLost: p.spec.MaxLost, ResumeBelow: p.spec.ResumeBelow}
	switch pacing.Respond(count, l.pause) {
	case pacing.Unpause:
		w := l.pause
		w.State, w.Until, w.Reason = model.Withdrawn, p.now, fmt.Sprintf("%s lost now (resume_below: %d)", plural.Either(len(lost)+silent, "member is", "members are"), p.spec.ResumeBelow)
		if p.spec.MaxLost == 0 {
			w.Reason = "the specification has no max_lost any more"
		}
		p.further(w)
	case pacing.Pause:
		p.further(model.Wish{ID: model.OwnPause, What: model.Pause, By: "the cluster", Why: tooMany(lost, p.spec.MaxLost), At: p.now, State: model.Done})
	case pacing.Watch:
		l.next = next
	case pacing.Stay:
	}
	l.stale = false // the cluster's own wish is no news
}

func tooMany(lost []string, most int) string {
	names := strings.Join(lost[:min(len(lost), maxWhys)], ", ")
	if more := len(lost) - maxWhys; more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	return fmt.Sprintf("%s are lost (max_lost: %d)", names, most)
}

// lostMembers returns the members that cannot act any more and have not left in order: their process is gone, or their lease is over for
// certain. It returns also how many are silent and may soon be lost, and when the first of them is. Who is blocked is not counted.
func (p *Planner) lostMembers() (lost []string, silent int, next time.Time) {
	latest := make([]model.Member, len(p.roster.Seats))
	for member := range p.members {
		if s := p.roster.Seat(member.Name); s != nil && member.Incarnation >= latest[s.Index].Incarnation {
			latest[s.Index] = member
		}
	}
	for i := range p.roster.Seats {
		s, m := &p.roster.Seats[i], p.members[latest[i]]
		if !s.Listed || s.Away() || s.Spec.Witness || p.roster.Leavers[latest[i]] || s.Up != (model.Member{}) {
			continue
		}
		switch {
		case m.State == model.Dead || m.State == model.Suspect && !m.SafeAt.IsZero() && !p.clock.Before(m.SafeAt):
			lost = append(lost, s.Name)
		case m.State == model.Suspect:
			if silent++; !m.SafeAt.IsZero() && (next.IsZero() || m.SafeAt.Before(next)) {
				next = m.SafeAt
			}
		}
	}
	slices.Sort(lost)
	return lost, silent, next
}
