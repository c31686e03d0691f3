package active

// Copies is what a member knows of all units of one group. A Source may implement it. Its methods ask nobody and do not block.
type Copies interface {
	// Count returns the copies of the group, 0 if the specification has no such group with numbered copies. The channel is closed when that
	// may have changed.
	Count() (copies int, changed <-chan struct{})
	// MayAct says whether the cluster may still have a unit act under an epoch, also a unit that the specification has no more. It judges
	// by this member's dictionary at this instant. For an epoch that has written to that dictionary, false is final.
	MayAct(unit string, epoch uint64) bool
}

// ClusterFacts are what the Source of a cluster's member knows beyond Copies. For a Source without a cluster, as in a test, all are false.
type ClusterFacts interface {
	// IsLeaderless reports whether this member has no leader, so that the activation which it knows may be old.
	IsLeaderless() bool
	// IsDown reports whether a unit has no active that could answer.
	IsDown(unit string) bool
	// IsLost reports whether the activation of an epoch has failed over from a member to which this one still has a link. A call that is under
	// way there will get no answer. Without a link the call was never sent, and its own error says so.
	IsLost(epoch uint64) bool
	// IsPausedByRestore reports whether the pause of a restore still holds.
	IsPausedByRestore() bool
}

// Copies returns what this member knows of the target's group; nil if its Source does not implement that.
func (t *Target) Copies() Copies {
	copies, _ := t.source.(Copies)
	return copies
}

// Activation returns the current activation, which Follow would yield first.
func (t *Target) Activation() Activation { return t.source.Activation() }
