package knownids

import (
	"slices"
	"sync"
)

// FindAbsent begins to read the replies of all ids at once. The result waits for the reads, and returns the ids that have no reply. An id
// whose read has failed is left out.
func FindAbsent(ids []string, read func(id string) ([]byte, error)) (wait func() []string) {
	absent := make([]string, len(ids))
	var reads sync.WaitGroup
	for i, id := range ids {
		reads.Go(func() {
			if reply, err := read(id); reply == nil && err == nil {
				absent[i] = id
			}
		})
	}
	return func() []string {
		reads.Wait()
		return slices.DeleteFunc(absent, func(id string) bool { return id == "" })
	}
}
