package node

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

// survivors are the services of this member that seem to have outlived their commands.
type survivors struct {
	mu  sync.Mutex
	all []survivor
}

type survivor struct {
	osproc.Survivor
	since time.Time
}

func (s *survivors) add(found osproc.Survivor) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = append(s.all, survivor{found, time.Now()})
}

// alarms has one for each socket that still listens, and forgets the others.
func (s *survivors) alarms() (alarms []admin.Alarm) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.all = slices.DeleteFunc(s.all, func(found survivor) bool { return !found.Listens() })
	for _, found := range s.all {
		text := fmt.Sprintf("%s: the command of %s has ended, but its service still listens at %v, and may be active twice",
			model.AlarmStillListening, found.Instance, found.Addr())
		alarms = append(alarms, admin.Alarm{Name: model.AlarmStillListening, Since: found.since, Text: text}.Declared())
	}
	return alarms
}
