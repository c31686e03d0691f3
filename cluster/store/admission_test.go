package store

import "testing"

func TestAClaimToAGroupIsWonOnlyByAWrite(t *testing.T) {
	dict, _ := open(t)
	var rev uint64
	for range 2 {
		won, err := ClaimGroup(t.Context(), dict, "stock", a1)
		held, _ := dict.Find(founderKeys + "stock")
		if !won || err != nil || held.Rev <= rev {
			t.Fatalf("won: %v, %v; the revision went from %d to %d", won, err, rev, held.Rev)
		}
		rev = held.Rev
	}
	if won, err := ClaimGroup(t.Context(), dict, "stock", b1); won || err != nil {
		t.Errorf("a second process has won: %v, %v", won, err)
	}
}
