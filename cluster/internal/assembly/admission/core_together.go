package admission

import (
	"maps"
	"time"

	"github.com/gendac/gendac/cluster/internal/control/store"
	"github.com/gendac/gendac/cluster/model"
)

const (
	mostTogether   = 64 // admissions in one write
	fewReplicas    = 7  // so many members with a replica are admitted without waiting for each other
	arrivingAtOnce = 3  // so many further ones may be admitted and not yet up

	calmHeartbeats = 2 // after a sign of strain, no newcomer is admitted for so many heartbeats
	strainLeases   = 5 // and they come one by one for so many leases
)

// A Load says how well the members keep up with the newcomers.
type Load struct {
	SinceStrain   time.Duration // the time since most members have answered the leader late
	SinceNewcomer time.Duration // the time since the leader has admitted a new member with a replica
}

// Together returns what one write stores: an admission that has been granted, and those of the waiting requests that can be granted with it. It
// returns nothing if the granted one has to wait for earlier newcomers.
//
// A new member with a replica links to all others and fetches the dictionary, and many at once would delay the heartbeats of those that run. Thin
// members and members that return do not wait.
func Together(s *store.Specification, granted store.Admission, waiting []store.Admission, presences map[string]Presence, load Load) []store.Admission {
	after, room := *s, roomForReplicas(s, presences, load)
	after.Admissions.ByName = map[string]store.Admission{}
	maps.Copy(after.Admissions.ByName, s.Admissions.ByName)
	var all []store.Admission
	add := func(a store.Admission) (fits bool) {
		if IsNewReplica(s, a) {
			if room == 0 {
				return false
			}
			room--
		}
		after.Admissions.ByName[a.Member.Name], all = a, append(all, a)
		return true
	}
	if !add(granted) {
		return nil
	}
	for _, asked := range waiting {
		if len(all) == mostTogether {
			break
		}
		name := asked.Member.Name
		isPending := name != granted.Member.Name && s.Admissions.ByName[name].Member != asked.Member
		isJudgedThin := !asked.Thin || (granted.Thin && asked.Type == granted.Type) // see JudgeThin
		isKept := presences[name].State == model.Left && presences[name].IsWished   // see Counted
		isPending = isPending && !isKept
		if isPending && isJudgedThin && Judge(&after, asked, presences[name]).Code == Admitted {
			add(asked)
		}
	}
	return all
}

// IsNewReplica reports whether a process would be a further member with a replica.
func IsNewReplica(s *store.Specification, a store.Admission) bool {
	_, returns := s.Admissions.ByName[a.Member.Name]
	return !returns && !a.Thin
}

// roomForReplicas returns how many new members with a replica can be admitted now. Neither a newcomer that does not come up nor a lasting strain
// holds the others back for more than two election times: further members may be the cure.
func roomForReplicas(s *store.Specification, presences map[string]Presence, load Load) int {
	timing := s.Spec.Timing
	patience := 2 * timing.Election.Std()
	replicas, arriving := 0, 0
	for name, a := range s.Admissions.ByName {
		if a.Thin {
			continue
		}
		replicas++
		p := presences[name]
		mayCome := p.State == model.Unknown || p.State == model.Suspect
		if mayCome && p.LostFor < patience {
			arriving++
		}
	}
	atOnce := arrivingAtOnce
	switch {
	case load.SinceStrain < calmHeartbeats*timing.Heartbeat.Std() && load.SinceNewcomer < patience:
		atOnce = 0
	case load.SinceStrain < strainLeases*timing.Lease.Std():
		atOnce = 1
	}
	return max(0, fewReplicas-replicas, atOnce-arriving)
}
