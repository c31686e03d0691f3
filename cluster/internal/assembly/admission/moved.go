package admission

import "github.com/gendac/gendac/cluster/model"

// Only a leader stores a new address, and voters that have all moved elect none until they find each other. So members without a leader
// tell each other, in their requests and answers, where they have met whom.

// A Sighting says where a process with the state of the cluster listens.
type Sighting struct {
	Member model.Member `json:"member"`
	Addr   string       `json:"addr"`
}

// Outdates reports whether a sighting counts instead of what is known of a process of its name.
func (s Sighting) Outdates(known model.Member) bool {
	return isHostPort(s.Addr) && s.Member.Incarnation >= known.Incarnation
}
