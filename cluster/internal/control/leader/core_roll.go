package leader

import (
	"time"

	"github.com/gendac/gendac/cluster/internal/control/planner"
	"github.com/gendac/gendac/cluster/model"
)

// A rollCall is who has answered this leader at the beginning of its term. Until a member has, it looks silent however well it is.
type rollCall struct {
	until    time.Time
	answered map[model.Member]bool
}

// expect adds to the facts until when the first answer of a member is waited for.
func (c *rollCall) expect(members []planner.MemberFacts, now time.Time) {
	if !now.Before(c.until) {
		return
	}
	for i, m := range members {
		if m.State == model.Up {
			c.answered[m.Member] = true
		} else if !c.answered[m.Member] {
			members[i].Expected = c.until
		}
	}
}
