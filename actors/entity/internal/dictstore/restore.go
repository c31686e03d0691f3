package dictstore

import (
	"iter"

	"github.com/gendac/gendac/gdict"
)

// WithStoreChecks yields the ascending entries of a dictionary that is being restored, with an empty key StoreCheck for each group.
func WithStoreChecks(entries iter.Seq2[gdict.Entry, error]) iter.Seq2[gdict.Entry, error] {
	return func(yield func(gdict.Entry, error) bool) {
		var pending string
		for e, err := range entries {
			if pending != "" && e.Key >= pending {
				isReplaced := e.Key == pending
				if !yield(gdict.Entry{Key: pending}, nil) {
					return
				}
				pending = ""
				if isReplaced {
					continue
				}
			}
			if !yield(e, err) {
				return
			}
			if keys := PrefixOf(GroupOf(e.Key)); e.Key == keys.Store() {
				pending = keys.StoreCheck()
			}
		}
		if pending != "" {
			yield(gdict.Entry{Key: pending}, nil)
		}
	}
}
