package ranking_test

import (
	"cmp"
	"testing"

	"github.com/gendac/gendac/cluster/internal/control/ranking"
)

// TestWhatCountsFirst: each row is better than the next one for its place, though everything of lower rank speaks against it.
func TestWhatCountsFirst(t *testing.T) {
	type candidate = ranking.Candidate
	for place, rows := range map[string][]candidate{
		"active": {
			{Tier: 0, Near: 9, Actives: 9, Standbys: 9, Name: 9},
			{Tier: 1, Near: 0, Actives: 9, Standbys: 9, Name: 9},
			{Tier: 1, Near: 1, Actives: 0, Standbys: 9, Name: 9},
			{Tier: 1, Near: 1, Actives: 1, Standbys: 0, Name: 9},
			{Tier: 1, Near: 1, Actives: 1, Standbys: 1, Name: 0},
			{Tier: 1, Near: 1, Actives: 1, Standbys: 1, Name: 1},
		},
		"standby": {
			{Tier: 0, Near: 9, Together: 9, Standbys: 9, Actives: 9, Ring: 9},
			{Tier: 1, Near: 0, Together: 9, Standbys: 9, Actives: 9, Ring: 9},
			{Tier: 1, Near: 1, Together: 0, Standbys: 9, Actives: 9, Ring: 9},
			{Tier: 1, Near: 1, Together: 1, Standbys: 0, Actives: 9, Ring: 9},
			{Tier: 1, Near: 1, Together: 1, Standbys: 1, Actives: 0, Ring: 9},
			{Tier: 1, Near: 1, Together: 1, Standbys: 1, Actives: 1, Ring: 0},
			{Tier: 1, Near: 1, Together: 1, Standbys: 1, Actives: 1, Ring: 1},
		},
	} {
		compare := ranking.CompareActive
		if place == "standby" {
			compare = ranking.CompareStandby
		}
		for i, a := range rows {
			for j, b := range rows {
				if got := cmp.Compare(compare(&a, &b), 0); got != cmp.Compare(i, j) {
					t.Errorf("%s: %+v beside %+v: %d", place, a, b, got)
				}
			}
		}
	}
}
