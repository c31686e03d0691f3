package planner

import (
	"fmt"
	"time"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/spec"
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

// behind says why a unit that runs does not move to a standby yet; empty if that is no reason.
func (t *turn) behind(member model.Member) string {
	if t.forces(member) || member == (model.Member{}) {
		return ""
	}
	if why := t.unpromotable(member, t.choice.LacksActive()); why != "" {
		return why + ". " + t.forceCommand(member.Name)
	}
	if lag, most := t.lag(member), t.rules.MaxLag.Std(); most > 0 && lag > most {
		return fmt.Sprintf("%s is %v behind, and max_lag is %v", member.Name, spec.Duration(lag), t.rules.MaxLag)
	}
	return ""
}

func first(is bool) int {
	if is {
		return 1
	}
	return 0
}
