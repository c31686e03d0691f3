package entity

import (
	"slices"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/knownids"
	"github.com/gendac/gendac/actors/entity/storage"
)

// requestIDs are the ids that a key has in a remote store. They save the read before a call with a new id.
//
//  1. The slot adds each id before its write, and lists only while no batch waits. So they lack only what another has written.
//  2. They do not count if the store may have changed behind the unit's back since their listing, and they end with the actor.
//  3. Should they still lack an id, the store refuses the second reply together with its turn. That raises a doubt, so the next attempt reads.
//  4. The first call only reads its own reply, so old replies do not slow an activation.
//  5. A key with too many ids for a listing reads those of its queued calls together. It leaves out the ids that wait in a batch.
type requestIDs struct {
	knownids.Set
	listedAt time.Duration // on the unit's clock
	absent   []string      // the ids that the latest lookAhead has not found
}

func (ids *requestIDs) add(r storage.Reply) {
	if ids != nil {
		ids.Add(r.ID)
		ids.absent = slices.DeleteFunc(ids.absent, func(id string) bool { return id == r.ID })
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
		return s.lookAhead(id)
	}
	if limit := s.ids.Wants(); limit > 0 && s.batch == nil {
		if err := s.listIDs(limit); err != nil {
			return nil, err
		}
	}
	if s.ids.Lacks(id) || slices.Contains(s.ids.absent, id) {
		return nil, nil
	}
	return s.lookAhead(id)
}

// mostAhead is how many queued calls lookAhead covers.
const mostAhead = 63

// lookAhead reads the reply of one id, and at the same time those of the queued calls, so that they share a round trip to the store.
func (s *slot) lookAhead(id string) ([]byte, error) {
	ctx, queued := s.storeContext(), s.queuedIDs()
	if len(queued) == 0 {
		return s.loadReply(id)
	}
	absent := knownids.FindAbsent(queued, func(id string) ([]byte, error) { return s.unit.conn.Reply(ctx, s.address(), id) })
	value, err := s.loadReply(id)
	s.stopClock()
	defer s.startClock()
	s.ids.absent = absent()
	return value, err
}

// queuedIDs returns the ids of the next calls, or none while calls of an earlier lookAhead are among them.
func (s *slot) queuedIDs() (ids []string) {
	s.unit.mu.Lock()
	defer s.unit.mu.Unlock()
	for _, j := range s.queue[:min(len(s.queue), mostAhead)] {
		if j.isReadAhead {
			return nil
		}
		if j.id != "" && !s.followsBatch(j) {
			j.isReadAhead = true
			ids = append(ids, j.id)
		}
	}
	return ids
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
