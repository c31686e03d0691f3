package postgres

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"
)

// An lsn is a location in the write-ahead log.
type lsn uint64

func parseLSN(text string) (lsn, error) {
	high, low, _ := strings.Cut(text, "/")
	h, highErr := strconv.ParseUint(high, 16, 32)
	l, lowErr := strconv.ParseUint(low, 16, 32)
	if highErr != nil || lowErr != nil {
		return 0, fmt.Errorf("%q is no WAL location", text)
	}
	return lsn(h<<32 | l), nil
}

func (l lsn) text() string { return fmt.Sprintf("%X/%X", uint32(l>>32), uint32(l)) }

// markPrefix begins the comment that a promotion leaves in the history of the new timeline.
const markPrefix = "# gendac "

// A fork is the beginning of a timeline.
type fork struct {
	timeline uint32
	at       lsn
	mark     string // two servers that do not know of each other can begin the same number at the same place
}

// firstHistory names timeline 1, which no fork begins.
const firstHistory = "1"

// history names the timeline that a fork begins, for the cluster.
func (f fork) history() string {
	return fmt.Sprintf("%d-%08x", f.timeline, crc32.ChecksumIEEE(fmt.Append(nil, f.at, f.mark)))
}

// forcedMark ends the mark of a promotion that an operator has forced.
const forcedMark = " forced"

func (f fork) forced() bool { return strings.HasSuffix(f.mark, forcedMark) }

func (f fork) begunBy(member string) bool { return strings.HasPrefix(f.mark, member+" ") }

// A lineage is where a server's log comes from, and where it ends.
type lineage struct {
	system string
	forks  []fork // oldest first; timeline 1 has none
	end    lsn
	source string // of a standby: the member that has sent the end of its log, if that is known
}

// parseHistory reads the history file of a timeline. Each of its lines names a parent, and where that was left.
func parseHistory(timeline uint32, text string) ([]fork, error) {
	var forks []fork
	mark := ""
	for line := range strings.Lines(text) {
		if rest, ours := strings.CutPrefix(line, markPrefix); ours {
			mark = strings.TrimSpace(rest)
		}
		fields := strings.Fields(line)
		if len(fields) == 0 || fields[0][0] == '#' {
			continue
		}
		parent, err := strconv.ParseUint(fields[0], 10, 32)
		if err != nil || len(fields) < 2 {
			return nil, fmt.Errorf("the history of timeline %d has the line %q", timeline, line)
		}
		at, err := parseLSN(fields[1])
		if err != nil {
			return nil, fmt.Errorf("the history of timeline %d: %w", timeline, err)
		}
		if len(forks) > 0 {
			forks[len(forks)-1].timeline = uint32(parent)
		}
		forks, mark = append(forks, fork{timeline, at, mark}), ""
	}
	if timeline > 1 && len(forks) == 0 {
		return nil, fmt.Errorf("timeline %d has no history", timeline)
	}
	return forks, nil
}

// A way is how a standby gets onto the primary's history.
type way int

const (
	byStreaming way = iota // its log is a beginning of the primary's
	byRewinding            // it has records that the primary has not
	byCloning              // and pg_rewind would take two timelines of one number for the same
	foreign                // it is another database
	ahead                  // the primary has lost records that it once had
)

// ownForks returns the forks of two lineages after those that they share.
func (l lineage) ownForks(other lineage) (mine, theirs []fork) {
	mine, theirs = l.forks, other.forks
	for len(mine) > 0 && len(theirs) > 0 && mine[0] == theirs[0] {
		mine, theirs = mine[1:], theirs[1:]
	}
	return mine, theirs
}

// forkFrom returns where a log has left the primary's, and whether all of it from there is on its latest timeline.
func (l lineage) forkFrom(primary lineage) (at lsn, isOnOneTimeline bool) {
	mine, theirs := l.ownForks(primary)
	at = l.end
	for _, f := range slices.Concat(mine, theirs) {
		at = min(at, f.at)
	}
	return at, len(mine) == 0 || (len(mine) == 1 && mine[0].at == at)
}

// wayTo compares a standby with the primary, which must have been asked later.
func (l lineage) wayTo(primary lineage) way {
	if l.system != primary.system {
		return foreign
	}
	mine, theirs := l.ownForks(primary)
	clashes := func(m fork) bool {
		return slices.ContainsFunc(theirs, func(t fork) bool { return t.timeline == m.timeline })
	}
	switch {
	case len(mine)+len(theirs) == 0 && l.end > primary.end:
		return ahead
	case len(mine) == 0 && (len(theirs) == 0 || l.end <= theirs[0].at):
		return byStreaming
	case len(theirs) > 0 && theirs[0].begunBy(l.source) && !slices.ContainsFunc(theirs, fork.forced):
		return ahead
	case slices.ContainsFunc(mine, clashes):
		return byCloning
	}
	return byRewinding
}
