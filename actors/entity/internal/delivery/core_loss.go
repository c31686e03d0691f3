package delivery

import (
	"hash/crc32"
	"time"
)

const (
	lossesCountFor = 10 * time.Minute // an earlier loss is put down to chance
	lossPause      = 5 * time.Second  // the least pause of a message that is suspected; the longest is three times that
)

// A Loss says that members were lost while they had a call of a message's handler. That call may be what ends them.
type Loss struct {
	Members int
	Last    string // names the activation that was lost last, so that it counts once; empty if that is not known
}

// Lost adds a loss to the history of an attempt that has failed, and returns the least pause before the next one. Suspects get different
// pauses, so that innocent ones pass between the culprit's attempts.
func (h History) Lost(id ID, loss Loss, now time.Time) (History, time.Duration) {
	if loss.Members == 0 || (loss.Last != "" && loss.Last == h.LastLost) {
		return h, 0
	}
	if now.Sub(h.LostAt) > lossesCountFor {
		h.Losses = 0
	}
	h.Losses += loss.Members
	h.LastLost, h.LostAt = loss.Last, now
	if h.Losses >= MaxDeaths {
		h.Deaths, h.Why = MaxDeaths, "members keep dying while they handle a call of its handler: "+h.Why
	}
	if h.Losses == 1 {
		return h, 0
	}
	spread := time.Duration(crc32.ChecksumIEEE([]byte(id))) * time.Millisecond
	return h, lossPause + spread%(2*lossPause)
}
