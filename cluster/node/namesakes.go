package node

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/remoting"
	"github.com/gendac/gendac/cluster/model"
)

// namesakeFor is for how long after its last hello a second process under a member's name is an alarm. It greets every few seconds.
const namesakeFor = 10 * time.Second

// namesakes are the processes that were refused lately because a linked member has their name.
type namesakes struct {
	mu     sync.Mutex
	byName map[string]namesake
}

type namesake struct {
	addr        string
	since, seen time.Time
}

func (all *namesakes) note(ev remoting.Namesake, now time.Time) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if all.byName == nil {
		all.byName = map[string]namesake{}
	}
	was, known := all.byName[ev.Name]
	if !known {
		was.since = now
	}
	all.byName[ev.Name] = namesake{addr: ev.Addr, since: was.since, seen: now}
}

func (all *namesakes) alarms(now time.Time) (alarms []admin.Alarm) {
	all.mu.Lock()
	defer all.mu.Unlock()
	maps.DeleteFunc(all.byName, func(_ string, n namesake) bool { return now.Sub(n.seen).Abs() > namesakeFor })
	for _, name := range slices.Sorted(maps.Keys(all.byName)) {
		n := all.byName[name]
		text := fmt.Sprintf("%s: a second process at %q calls itself %s, and is refused", model.AlarmNamesake, n.addr, name)
		alarms = append(alarms, admin.Alarm{Name: model.AlarmNamesake, Since: n.since, Text: text}.Declared())
	}
	return alarms
}
