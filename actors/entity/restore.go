package entity

import (
	"iter"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/gdict"
)

// Restored is for "gendac restore", which gives every entry of a dictionary the revision rev. It yields the entries in a form in which
// failing and parked messages keep their attempts, and each group asks its Store whether it has moved since.
// Entries must ascend by key, and are read twice.
func Restored(entries iter.Seq2[gdict.Entry, error], rev uint64) iter.Seq2[gdict.Entry, error] {
	return dictstore.WithStoreChecks(delivery.RenameNotes(entries, rev))
}
