package rollout

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/model"
)

// SilentFor is for how long a suspect member counts as running. A leader cannot tell one that died under its predecessor from one that is
// cut off, so it stays suspect until it is forgotten, and must not hold up a file for so long.
const SilentFor = 10 * time.Second

// Silences say since when members have been suspect at every look.
type Silences struct {
	looked time.Time
	since  map[model.Member]time.Time
}

// Look takes the states of the members, and returns those that do not count as silent. Looks that are too far apart prove nothing.
func (s Silences) Look(members []record.MemberStatus, now time.Time) (next Silences, running []record.MemberStatus) {
	if now.Sub(s.looked) > SilentFor/2 {
		s.since = nil
	}
	next = Silences{looked: now, since: map[model.Member]time.Time{}}
	for _, m := range members {
		since, was := s.since[m.Member]
		if !was {
			since = now
		}
		if m.State == model.Suspect {
			next.since[m.Member] = since
		}
		if m.State != model.Suspect || now.Sub(since) < SilentFor {
			running = append(running, m)
		}
	}
	return next, running
}
