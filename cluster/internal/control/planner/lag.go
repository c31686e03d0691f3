package planner

import (
	"time"

	"github.com/gendac/gendac/cluster/model"
)

// lag is how far a standby is behind, by the application that is furthest.
func (u *unit) lag(member model.Member) (most time.Duration) {
	for _, name := range u.rules.Standby {
		if r, ok := u.report(member, name, 0); ok {
			most = max(most, r.Lag)
		}
	}
	return most
}

// behind says whether a standby's data or lag keeps a running unit from moving there yet.
func (cs *copies) behind(member model.Member) bool {
	if cs.forces(member) || member == (model.Member{}) {
		return false
	}
	most := cs.of.rules.MaxLag.Std()
	return !cs.qualifies(member, cs.choice.LacksActive()) || (most > 0 && cs.of.lag(member) > most)
}

func first(is bool) int {
	if is {
		return 1
	}
	return 0
}

// usable reports whether a standby could take over now.
func (cs *copies) usable(member model.Member) bool {
	return !cs.who.gone(member) && cs.ready(member) && !cs.behind(member)
}
