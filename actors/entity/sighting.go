package entity

import (
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/plumbing/entityhost"
)

// sightingLasts is for how long a trouble is reported that shows only when a key is used.
const sightingLasts = 10 * time.Minute

// A sighting is the latest occurrence of such a trouble. Its methods are for any goroutine.
type sighting struct{ latest atomic.Pointer[seenTrouble] }

type seenTrouble struct {
	entityhost.Trouble
	at time.Time
}

func (s *sighting) note(key, why string) (isNew bool) {
	seen := &seenTrouble{entityhost.Trouble{Key: key, Since: s.trouble().Since, Why: why}, time.Now()}
	isNew = seen.Since.IsZero()
	if isNew {
		seen.Since = seen.at
	}
	s.latest.Store(seen)
	return isNew
}

func (s *sighting) trouble() entityhost.Trouble {
	if seen := s.latest.Load(); seen != nil && time.Since(seen.at) < sightingLasts {
		return seen.Trouble
	}
	return entityhost.Trouble{}
}
