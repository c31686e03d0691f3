package admission

import (
	"maps"

	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/store"
)

const (
	mostTogether   = 64 // admissions in one write
	fewReplicas    = 7  // so many members with a replica are admitted without waiting for each other
	arrivingAtOnce = 3  // so many further ones may be admitted and not yet up
)

// Together returns what one write stores: an admission that has been granted, and those of the waiting requests that can be granted with it. It
// returns nothing if the granted one has to wait for earlier newcomers.
//
// A new member with a replica links to all others and fetches the dictionary, and many at once would delay the heartbeats of those that run. Thin
// members and members that return do not wait.
func Together(s *store.Specification, granted store.Admission, waiting []store.Admission, presences map[string]Presence) []store.Admission {
	after, room := *s, roomForReplicas(s, presences)
	after.Admissions.ByName = map[string]store.Admission{}
	maps.Copy(after.Admissions.ByName, s.Admissions.ByName)
	var all []store.Admission
	add := func(a store.Admission) (fits bool) {
		if _, returns := s.Admissions.ByName[a.Member.Name]; !returns && !a.Thin {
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
		if isPending && isJudgedThin && Judge(&after, asked, presences[name]).Code == Admitted {
			add(asked)
		}
	}
	return all
}

// roomForReplicas returns how many new members with a replica can be admitted now. One that does not come up holds the others back for at most
// two election times.
func roomForReplicas(s *store.Specification, presences map[string]Presence) int {
	replicas, arriving := 0, 0
	for name, a := range s.Admissions.ByName {
		if a.Thin {
			continue
		}
		replicas++
		p := presences[name]
		mayCome := p.State == model.Unknown || p.State == model.Suspect
		if mayCome && p.LostFor < 2*s.Spec.Timing.Election.Std() {
			arriving++
		}
	}
	return max(0, fewReplicas-replicas, arrivingAtOnce-arriving)
}
