package entity

import (
	"iter"

	"github.com/gendac/gendac/actors/entity/internal/delivery"
	"github.com/gendac/gendac/actors/entity/internal/dictstore"
	"github.com/gendac/gendac/gdict"
)

// restored is entityhost.Restored.
func restored(entries iter.Seq2[gdict.Entry, error], rev uint64) iter.Seq2[gdict.Entry, error] {
	return dictstore.WithStoreChecks(delivery.RenameNotes(entries, rev))
}
