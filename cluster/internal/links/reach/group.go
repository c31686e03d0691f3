package reach

import (
	"cmp"
	"fmt"
	"time"

	"github.com/gendac/gendac/cluster/admin"
)

// Unlinked has the thin members that are up and have no link to the leader of a program's group, each with the time of the first look
// that found it so. The zero value has none.
type Unlinked map[string]time.Time

// After takes the members that a look has found.
func (u Unlinked) After(members []string, now time.Time) Unlinked {
	next := Unlinked{}
	for _, name := range members {
		next[name] = cmp.Or(u[name], now)
	}
	return next
}

// Alarms has one alarm if some members have been unlinked since before a time.
func (u Unlinked) Alarms(leader, group string, before time.Time) []admin.Alarm {
	var members []string
	first := before
	for name, since := range u {
		if since.Before(before) {
			members = append(members, name)
		}
		if since.Before(first) {
			first = since
		}
	}
	if len(members) == 0 {
		return nil
	}
	return []admin.Alarm{alarmOf(fmt.Sprintf("%s cannot reach %s, which leads the group %s", nameSome(members), leader, group), first)}
}
