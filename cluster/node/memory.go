package node

import (
	"cmp"
	"fmt"

	"github.com/gendac/gendac/behaviours/plumbing/memory"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/gdict"
)

const leastDictionary = 8 << 20

// dictionaryLimit is how many bytes a dictionary may have. Each member holds all of it, with what the garbage collector
// has not taken back yet, and while a snapshot replaces it for a moment twice. So it gets a quarter of the memory at most.
func dictionaryLimit(given int, of memory.Size) int {
	return cmp.Or(given, int(min(max(of.Dictionary(), leastDictionary), gdict.DefaultMaxTotal)))
}

// budgets says what this member's memory is used for.
func (n *Node) budgets() admin.Memory {
	of := memory.Limit()
	return admin.Memory{
		Bytes: uint64(of.Bytes), Source: of.Source, Dictionary: uint64(dictionaryLimit(n.cfg.MaxDictionary, of)),
		Entities: uint64(of.Entities()), Waiting: uint64(of.Waiting()), State: uint64(of.State()),
	}
}

// memoryAlarms warn a member whose leader has more memory, and lets the dictionary grow beyond this member's own limit.
func (n *Node) memoryAlarms() []admin.Alarm {
	if g := n.core.Group(); g == nil || g.Config().Thin {
		return nil
	}
	used, limit := n.Dict().View().Bytes()
	return fitness.OutgrownAlarms(used, limit, n.budgets().Dictionary)
}

func checkDictionary(n int) error {
	if n != 0 && n < leastDictionary {
		return &Error{"MaxDictionary", fmt.Sprint(n), fmt.Sprintf("must be at least %d: the cluster keeps its own state there", leastDictionary)}
	}
	return nil
}
