package assembly

import (
	"maps"
	"slices"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/control/store"
)

// A type may be made thin while its members still have all votes. Until other members vote:
//
//  1. Those of its members that still have a replica pass the votes among themselves.
//  2. A process whose directory has a vote starts with its replica, whatever its file says.
//  3. Its thin members work, and are not ready, so that a platform does not replace the last members that have the state.

// candidatesOf returns the members that may vote.
func candidatesOf(s *store.Specification) []string {
	if candidates := s.Spec.Candidates(); len(candidates) > 0 {
		return candidates
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s.Spec.Members)), func(name string) bool {
		return !fitness.HasThinType(s, name) || s.Admissions.ByName[name].Thin
	})
}

// keepReplicaIfVoting looks into the directory of a process that is to be thin.
func (n *Member) keepReplicaIfVoting() error {
	if !n.cfg.isThin() {
		return nil
	}
	log := n.store.Log()
	stored, err := log.Load()
	if err != nil {
		return err
	}
	if n.cfg.keepsReplica = stored.MayVote(log.ID()); n.cfg.keepsReplica {
		n.cfg.Logger.Warn("this member is not thin until its next start: its directory has a vote")
		n.store = reloading{n.store, &loadedLog{log, stored}}
	}
	return nil
}

// reloading is a Storage whose log has been loaded before the group is made.
type reloading struct {
	Storage
	log *loadedLog
}

func (r reloading) Log() genleader.Storage { return r.log }

type loadedLog struct {
	genleader.Storage
	stored *genleader.Stored
}

func (l *loadedLog) Load() (stored *genleader.Stored, _ error) {
	stored, l.stored = l.stored, nil
	return stored, nil
}
