package entity

import (
	"iter"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/gdict"
)

// Restored is for "gendac restore", which gives every entry of a dictionary the revision rev. It yields the entries in a form in which
// failing and parked messages keep their attempts. Entries must ascend by key, and are read twice.
func Restored(entries iter.Seq2[gdict.Entry, error], rev uint64) iter.Seq2[gdict.Entry, error] {
	return delivery.RenameNotes(entries, rev)
}
