package ranking

import (
	"fmt"

	"github.com/gendac/gendac/cluster/placement"
)

// Ask returns the answer of a function that may be wrong: one that panics, or names nobody who was asked about, or somebody twice, is an
// error.
func Ask(f placement.Func, r placement.Request) (names []string, err error) {
	defer func() {
		switch why := recover(); why {
		case nil:
		case errHangs: // the very value with which Bounded panics
			names, err = nil, errHangs
		default:
			names, err = nil, fmt.Errorf("it panicked: %v", why)
		}
	}()
	open := make(map[string]bool, len(r.Candidates))
	for _, c := range r.Candidates {
		open[c.Name] = true
	}
	names = f(r)
	for _, name := range names {
		if !open[name] {
			return nil, fmt.Errorf("it named %q, which is not a candidate or was named before", name)
		}
		open[name] = false
	}
	return names, nil
}
