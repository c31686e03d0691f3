package store

import (
	"slices"
	"testing"
)

func TestAClaimToAGroupIsReadInBothForms(t *testing.T) {
	dict, _ := open(t)
	if _, err := dict.Store(t.Context(), founderKeys+"stock", []byte(encode(a1))); err != nil {
		t.Fatal(err)
	}
	first, err := FindGroupClaim(dict, "stock")
	if err != nil || !slices.Equal(first.Voters, []string{a1.Name}) || first.EndsWith(a1) {
		t.Fatalf("the first form reads as %+v, %v", first, err)
	}
	next := GroupClaim{Group: "stock", Voters: []string{b1.Name}, Writer: b1, Rev: first.Rev}
	for _, stored := range []bool{true, false} {
		if err := Write(t.Context(), dict, []Record{next.Record()})[0].Err; (err == nil) != stored {
			t.Errorf("a write over revision %d: %v", next.Rev, err)
		}
	}
	if all := GroupClaims(dict); len(all) != 1 || all[0].Group != "stock" || !all[0].EndsWith(b1) || all[0].EndsWith(a1) {
		t.Errorf("the claims are %+v", all)
	}
}
