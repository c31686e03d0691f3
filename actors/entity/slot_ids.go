package entity

import (
	"time"

	"github.com/gendac/gendac/actors/entity/internal/knownids"
)

// requestIDs are the ids that a key has in a remote store. They save the read before a call with a new id.
//
//  1. The slot adds each id before its write, and lists only while no batch waits. So they lack only what another has written.
//  2. They do not count if the store may have changed behind the unit's back since their listing, and they end with the actor.
//  3. Should they still lack an id, the store refuses the second reply together with its turn. That raises a doubt, so the next attempt reads.
type requestIDs struct {
	knownids.Set
	listedAt time.Duration // on the unit's clock
}

func (ids *requestIDs) add(r Reply) {
	if ids != nil {
		ids.Add(r.ID)
	}
}

// storedReply is loadReply, unless the id is known to be new.
func (s *slot) storedReply(id string) ([]byte, error) {
	conn := s.unit.conn
	if !conn.ListsIDs() || conn.Doubts(s.unit.clock()) {
		return s.loadReply(id)
	}
	if s.ids == nil || conn.Doubts(s.ids.listedAt) {
		s.ids = &requestIDs{listedAt: s.unit.clock()}
	}
	if limit := s.ids.Wants(); limit > 0 && s.batch == nil {
		if err := s.listIDs(limit); err != nil {
			return nil, err
		}
	}
	if s.ids.Lacks(id) {
		return nil, nil
	}
	return s.loadReply(id)
}

func (s *slot) listIDs(limit int) error {
	s.stopClock()
	defer s.startClock()
	defer s.usedStore(s.storeClock())
	ids, isAll, err := s.unit.conn.ReplyIDs(s.storeContext(), s.address(), limit)
	if err == nil {
		s.ids.Listed(ids, isAll)
	}
	return err
}
