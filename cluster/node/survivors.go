package node

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/laststop"
	"github.com/gendac/gendac/cluster/model"
)

// survivors are the services that seem to have outlived their commands.
type survivors struct {
	mu       sync.Mutex
	ofFormer func() []osproc.Survivor  // finds the former process's survivors; nil if the member runs no commands
	all      []survivor                // this member's own
	heard    map[string]heardListeners // by the name of a member that is out of contact
}

// heardListeners are the latest report of a member's guard.
type heardListeners struct {
	all         []laststop.Listener
	since, seen time.Time
}

type survivor struct {
	osproc.Survivor
	since time.Time
}

func (s *survivors) add(found osproc.Survivor) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.note(found)
}

// note is add for a caller that holds the lock.
func (s *survivors) note(found osproc.Survivor) {
	if !slices.ContainsFunc(s.all, func(known survivor) bool { return known.Survivor == found }) { // an adopted command is found twice
		s.all = append(s.all, survivor{found, time.Now()})
	}
}

// look adds the survivors of the member's former process. One look is not enough: their commands may end after this process has begun.
// It needs the lock.
func (s *survivors) look() {
	if s.ofFormer == nil {
		return
	}
	for _, found := range s.ofFormer() {
		s.note(found)
	}
}

// hear replaces the report of a member's guard.
func (s *survivors) hear(member string, all []laststop.Listener, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(all) == 0 {
		delete(s.heard, member)
		return
	}
	if s.heard == nil {
		s.heard = map[string]heardListeners{}
	}
	s.heard[member] = heardListeners{all: all, since: cmp.Or(s.heard[member].since, now), seen: now}
}

// anyListens reports whether one of this member's own survivors still listens.
func (s *survivors) anyListens() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.look()
	return slices.ContainsFunc(s.all, survivor.Listens)
}

// alarms has one for each socket that still listens, and forgets the others.
func (s *survivors) alarms(now time.Time) (alarms []admin.Alarm) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.look()
	s.all = slices.DeleteFunc(s.all, func(found survivor) bool { return !found.Listens() })
	for _, found := range s.all {
		alarms = append(alarms, stillListening(found.Instance, found.Addr(), found.since))
	}
	maps.DeleteFunc(s.heard, func(_ string, h heardListeners) bool { return now.Sub(h.seen) > laststop.ListeningLasts })
	for _, member := range slices.Sorted(maps.Keys(s.heard)) {
		h := s.heard[member]
		for _, l := range h.all {
			alarms = append(alarms, stillListening(l.Instance+" on "+member, l.Addr, h.since))
		}
	}
	return alarms
}

func stillListening(service string, addr netip.AddrPort, since time.Time) admin.Alarm {
	text := fmt.Sprintf("%s: the command of %s has ended, but its service still listens at %v, and may be active twice",
		model.AlarmStillListening, service, addr)
	return admin.Alarm{Name: model.AlarmStillListening, Since: since, Text: text}.Declared()
}
