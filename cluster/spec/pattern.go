package spec

import (
	"regexp"
	"sync"
)

// lazyPattern compiles a large expression at its first use. Otherwise every process of a member would at its start: also the guard, and
// each action of a driver.
func lazyPattern(expr string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
}
