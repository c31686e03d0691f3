package assembly

import (
	"maps"
	"slices"
	"sync"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/assembly/admission"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

// sightings are the latest addresses of admitted members with a replica, as heard without a leader: see admission.Sighting.
type sightings struct {
	mu     sync.Mutex
	byName map[string]admission.Sighting
}

// note keeps the sightings of admitted members, and reports whether an address has changed. openType is Member.OpenType.
func (s *sightings) note(heard []admission.Sighting, openType func(name string) string) (moved bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byName == nil {
		s.byName = map[string]admission.Sighting{}
	}
	maps.DeleteFunc(s.byName, func(name string, _ admission.Sighting) bool { return openType(name) == "" })
	for _, next := range heard {
		name := next.Member.Name
		if was := s.byName[name]; openType(name) != "" && next.Outdates(was.Member) {
			s.byName[name] = next
			moved = moved || next.Addr != was.Addr
		}
	}
	return moved
}

func (s *sightings) all() []admission.Sighting {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Collect(maps.Values(s.byName))
}

// sight takes the word of a process, this one or another, on where it is, if it has a replica of this cluster.
func (n *Member) sight(request admission.Request) {
	hasState := !request.Bootstrapped.IsZero() && request.Bootstrapped.Equal(n.group.View().Bootstrapped)
	if hasState && !request.Thin && n.OpenType(request.Member.Name) == request.Type {
		n.hearOfMoves([]admission.Sighting{{Member: request.Member, Addr: request.Addr}})
	}
}

func (n *Member) hearOfMoves(heard []admission.Sighting) {
	if len(heard) > 0 && n.group.View().Leader.Name == "" && n.roster.sightings.note(heard, n.OpenType) {
		n.meet()
	}
}

// moved returns the sightings that count instead of the admissions. With a leader there are none.
func (s *sightings) moved(view genleader.View, admitted store.Admissions) []admission.Sighting {
	if view.Leader.Name != "" {
		return nil
	}
	return slices.DeleteFunc(s.all(), func(seen admission.Sighting) bool { return !seen.Outdates(admitted.ByName[seen.Member.Name].Member) })
}

// movedTo returns the addresses of moved, by name.
func (s *sightings) movedTo(view genleader.View, admitted store.Admissions) map[string]string {
	addrs := map[string]string{}
	for _, seen := range s.moved(view, admitted) {
		addrs[seen.Member.Name] = seen.Addr
	}
	return addrs
}
