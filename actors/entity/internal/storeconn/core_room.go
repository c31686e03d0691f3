package storeconn

import (
	"encoding/json"
	"time"

	"github.com/gendac/gendac/actors/entity/internal/dictstore"
)

// A Room is the stored record of the space that a group's replies take in the dictionary.
type Room struct {
	Bytes    int64     `json:"bytes"`
	Cutoff   time.Time `json:"cutoff,omitzero"`    // the replies before this time were erased for lack of room
	FirstCut time.Time `json:"first_cut,omitzero"` // when the present shortage has begun
	LastCut  time.Time `json:"last_cut,omitzero"`
}

// shortageLasts is the time after the latest cut at which a shortage is over.
const shortageLasts = 15 * time.Minute

// parseRoom returns the zero Room for a missing or damaged record.
func parseRoom(value []byte) (r Room) {
	if json.Unmarshal(value, &r) != nil {
		return Room{}
	}
	return r
}

func (r Room) isShort(now time.Time) bool {
	return !r.LastCut.IsZero() && now.Sub(r.LastCut) < shortageLasts
}

// A Space is what one group sees of the dictionary, in bytes.
type Space struct {
	Used, Limit int64
	Others      []int64 // Room.Bytes of the other groups that have that record
}

// quarter is the space for the replies of all groups, and also what is left free for other writes.
func (s Space) quarter() int64 { return s.Limit / 4 }

// excess returns how many of a group's bytes have to go. The group may use what the others leave, and an equal part in any case.
func (s Space) excess(own int64) int64 {
	left, all := s.quarter(), own
	for _, bytes := range s.Others {
		left -= bytes
		all += bytes
	}
	beyondShare := own - max(left, s.quarter()/int64(len(s.Others)+1))
	crowding := float64(s.Used-(s.Limit-s.quarter())) * float64(own) / float64(max(all, 1)) // each group makes room in proportion
	negligible := s.quarter() / 32 / int64(len(s.Others)+1)                                 // to erase so little would cost ids, and gain no room
	return max(beyondShare, min(int64(crowding), own-negligible))
}

// Cut returns the record after the oldest replies have made room. Samples are the group's replies, the oldest first. Those before
// expired go anyway, and those from needed on stay in any case.
func (r Room) Cut(s Space, samples []dictstore.Sample, expired, needed, now time.Time) Room {
	r.Bytes = 0
	for _, sample := range samples {
		r.Bytes += sample.Bytes
	}
	excess := s.excess(r.Bytes)
	for _, sample := range samples {
		isExpired := sample.At.Before(expired)
		if !isExpired && (excess <= 0 || !sample.At.Before(needed)) {
			break
		}
		excess -= sample.Bytes
		r.Bytes -= sample.Bytes
		if isExpired {
			continue
		}
		if !r.isShort(now) {
			r.FirstCut = now.UTC()
		}
		r.Cutoff, r.LastCut = sample.At.Add(time.Microsecond).UTC(), now.UTC()
	}
	return r
}
