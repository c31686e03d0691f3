package journal

import (
	"slices"
	"testing"
)

// TestFindingAJournalLeavesAWritersFencesAlone has an actor below the same Fence twice.
func TestFindingAJournalLeavesAWritersFencesAlone(t *testing.T) {
	outer, inner := &Fence{substitute: "top~2", own: "top"}, &Fence{substitute: "top~2/book~3", own: "top~2/book"}
	all := fences{outer, inner, inner}
	if name := all.journalOf("top~2/book~3"); name != "top/book" {
		t.Errorf("the journal is %s", name)
	}
	if !slices.Equal(all, fences{outer, inner, inner}) {
		t.Errorf("the fences have become %v", all)
	}
}
