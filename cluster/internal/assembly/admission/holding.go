package admission

import (
	"slices"

	"github.com/gendac/gendac/cluster/internal/control/store"
)

// A Holding is what a member says that it has of a user's group. The zero value is that of a member which has not answered.
type Holding struct {
	Member string `json:"member"`
	Open   bool   `json:"open,omitempty"`
	State  bool   `json:"state,omitempty"` // it has state of the group, or is about to found it
	Disk   bool   `json:"disk,omitempty"`  // it has a data directory
}

// Obstacle returns why a member stands in the way of bootstrapping a claimed group anew; nothing if it does not.
func Obstacle(claim store.GroupClaim, name string, h Holding) string {
	mayHaveStored := slices.Contains(claim.Voters, name) && (claim.Kept || h.Disk)
	switch {
	case h.Member != name:
		return name + " may have the group's state, and does not answer"
	case h.State:
		return name + " has the group's state"
	case !h.Open && mayHaveStored:
		return name + " may have the group's state on disk, and has not opened the group"
	default:
		return ""
	}
}
