package redis

import (
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// A position is how far the data has come. Redis forgets that when it restarts, and counts from zero in a new history when it is promoted
// after that. So the probe keeps a position that the append-only file is known to have.
type position struct {
	Run     string // the id of the server process that reported it
	History string // the replication id; empty: an earlier release has noted the offset
	Offset  uint64
	Forks   []recipe.Fork
	Log     logEnd
	// QuietFrom is an offset after which the log has not grown, although pings raise Offset; zero if none is known.
	QuietFrom uint64 `json:",omitempty"`
}

// A logEnd is the size of the latest append-only file, and its number.
type logEnd struct{ Number, Size int64 }

// before says whether a log lacks something of another. A rewrite begins a file with a higher number.
func (l logEnd) before(other logEnd) bool {
	return l.Number < other.Number || (l.Number == other.Number && l.Size < other.Size)
}

// maxForks is how many earlier histories are kept.
const maxForks = 4

// next returns the position that a server reports. Its forks go on from those of p unless a primary's data has replaced its own.
func (p position) next(i info) position {
	next := position{Run: i["run_id"], History: i["master_replid"], Offset: i.number("master_repl_offset")}
	parent := forkOf(i)
	restarted := p.Run != next.Run
	switch {
	case next.History == p.History:
		next.Forks = p.Forks
	case parent.History == p.History:
		next.Forks = slices.Concat([]recipe.Fork{parent}, p.Forks)
	case i["role"] == "master" && p.History != "" && (restarted || p.Offset == 0): // see settleHistory
		next.Forks = slices.Concat([]recipe.Fork{{History: p.History, Position: p.Offset}}, p.Forks)
	case strings.Trim(parent.History, "0") != "":
		next.Forks = []recipe.Fork{parent}
	}
	next.Forks = next.Forks[:min(len(next.Forks), maxForks)]
	return next
}

// forkOf returns where a server has left its former history.
func forkOf(i info) recipe.Fork {
	return recipe.Fork{History: i["master_replid2"], Position: max(i.number("second_repl_offset"), 1) - 1}
}

func (p position) tell(report *recipe.Report) {
	report.History, report.Forks, report.Position = p.History, p.Forks, &p.Offset
}
