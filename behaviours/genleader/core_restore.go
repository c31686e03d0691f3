package genleader

import (
	"fmt"
	"strings"
)

// seedIndex is the index of the snapshot that Seed writes. At index 1, joiners would take the state for empty.
const seedIndex = 2

// seeded says that the log is as Seed wrote it for several members: the group has never had a leader.
func (c *core) seeded() bool {
	return c.store.logEnd == seedIndex && len(c.members.conf.GetVoters()) == 1 && c.members.whole > 1
}

// restoreWait says why a seeded group must not elect a leader yet. It is empty for any other group.
func (c *core) restoreWait() string {
	if !c.seeded() {
		return ""
	}
	present, missing := 1, []string(nil)
	for _, name := range c.candidates {
		if fresh := c.peers.joining[name]; fresh != nil && c.peers.links[name] == fresh.incarnation && !c.peers.isStranger(Member{name, fresh.incarnation}) {
			present++
		} else if name != c.self.Name {
			missing = append(missing, name)
		}
	}
	if present >= c.members.whole {
		return ""
	}
	return fmt.Sprintf("restored, and waits for %d members: start %s with an empty data directory", c.members.whole, strings.Join(missing, ", "))
}
