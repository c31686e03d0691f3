package entity

import (
	"net/url"
	"slices"
	"strings"

	"github.com/gendac/gendac/behaviours/plumbing/journal"
)

// writingKeys returns the keys at or below which an abandoned actor of Proto.Actor's persistence has a write in flight.
func (u *unit) writingKeys() (keys []string) {
	for _, write := range journal.LateWrites(u.system) {
		below, isOfGroup := strings.CutPrefix(write.Journal, string(u.keys))
		escaped, _, _ := strings.Cut(below, "/")
		if key, err := url.PathUnescape(escaped); isOfGroup && err == nil {
			keys = append(keys, key)
		}
	}
	return keys
}

// addWriting adds a closed slot for each key that leaves with a write in flight, and is not among stuck. Its actor was abandoned earlier.
func (u *unit) addWriting(stuck []*slot, leaves func(key string) bool) []*slot {
	for _, key := range u.writingKeys() {
		isListed := slices.ContainsFunc(stuck, func(s *slot) bool { return s.key == key })
		if !isListed && u.claims.Covers(key) && leaves(key) {
			stuck = append(stuck, &slot{unit: u, key: key, closed: true})
		}
	}
	return stuck
}
