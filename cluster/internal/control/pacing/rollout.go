package pacing

// A Renewal is how far a group is with its changed definition. Its standbys start anew first, then its actives.
type Renewal struct {
	Units        int
	Underway     bool // one of its units is moving, or has yet to run
	Refuted      bool // the definition has failed in one of its units
	StandbyTrial bool // its first renewed standby has yet to prove healthy
	ActiveTrial  bool // the same for its first renewed active
	Rearming     int  // units whose renewed standby does not stand by yet
	Incomplete   bool // nothing is known yet of one of its units
}

// standbyPart is one in how many units of a group may have a standby that starts anew.
const standbyPart = 10

// StandbyRoom returns how many more units may begin to renew a standby now.
func (r Renewal) StandbyRoom() int {
	if r.isInDoubt() {
		return 0
	}
	return max(1, r.Units/standbyPart) - r.Rearming
}

// MayRenewActive reports whether the next active may start by the changed definition. One of a group does at a time.
func (r Renewal) MayRenewActive() bool { return !r.isInDoubt() && !r.Underway && !r.ActiveTrial }

// StandbysHold reports whether all standbys that were renewed stand by, and have passed their trial.
func (r Renewal) StandbysHold() bool { return !r.isInDoubt() && r.Rearming == 0 }

// isInDoubt reports whether the definition has failed, or may yet fail in the group's first standby.
func (r Renewal) isInDoubt() bool { return r.Incomplete || r.Refuted || r.StandbyTrial }
