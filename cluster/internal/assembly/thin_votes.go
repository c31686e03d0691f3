package assembly

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/store"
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
		return !hasThinType(s, name) || s.Admissions.ByName[name].Thin
	})
}

func hasThinType(s *store.Specification, name string) bool {
	m := s.Spec.Members[name]
	return m.Admitted && s.Spec.MemberTypes[m.Type].Thin
}

// awaitsServers reports whether all voters are of thin types, and one of them is of openType.
func awaitsServers(s *store.Specification, voters []genleader.Member, openType string) bool {
	lasts := func(m genleader.Member) bool {
		_, listed := s.Spec.Members[m.Name]
		return listed && !hasThinType(s, m.Name)
	}
	isOfType := func(m genleader.Member) bool { return s.Spec.Members[m.Name].Type == openType }
	return !slices.ContainsFunc(voters, lasts) && slices.ContainsFunc(voters, isOfType)
}

// readyWithoutReplica returns an error while this member is thin, and its type awaitsServers.
func (n *Member) readyWithoutReplica() error {
	if n.thin == nil || !awaitsServers(n.Specification(), n.group.View().Voters, n.cfg.Open.Type) {
		return nil
	}
	return fmt.Errorf("%w: only members of the thin type %s vote, and this one cannot replace them: start the servers", errNotReady, n.cfg.Open.Type)
}

// thinVoterAlarms has one if a member votes although its type is thin.
func thinVoterAlarms(s *store.Specification, voters []genleader.Member, name string) []admin.Alarm {
	if !named(voters, name) || !hasThinType(s, name) {
		return nil
	}
	return []admin.Alarm{admin.Alarm{
		Name: model.AlarmThinVoter,
		Text: fmt.Sprintf("%s: %s is of the thin type %s, and keeps its replica because no server has taken its vote", model.AlarmThinVoter, name, s.Spec.Members[name].Type),
	}.Declared()}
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
