package postgres

import (
	"context"
	"fmt"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// keepDiverged stops a standby whose log has left the primary's, and keeps a copy of its data if it may have commits that the primary lacks.
// Without room for a copy it keeps only the log from the fork on, because a full disk or a pair without a standby would risk more.
func (k *keeper) keepDiverged(ctx context.Context, mine state, own, primary lineage) error {
	at, isOnOneTimeline := own.forkFrom(primary)
	hasReadAll := mine.flushed == mine.replayed && (mine.idle || mine.asked || k.view().readAll)
	if isOnOneTimeline && hasReadAll && !k.mayHaveCommits(ctx, mine.timeline, at, mine.replayed) {
		return nil
	}
	k.say("keeping a copy, because it has commits after " + at.text() + " that the primary lacks")
	k.stopServer()
	c, err := k.control(ctx)
	if err != nil {
		return err
	}
	home, label := k.home(), fmt.Sprintf("%d-%X-%X", mine.timeline, at, mine.replayed)
	if recipe.IsKept(home, label) || recipe.IsKept(home, label+logOnly) { // a rewind has failed, and is tried again
		return nil
	}
	switch hasRoom, err := recipe.HasRoomForCopy(ctx, home); {
	case err != nil:
		return err
	case hasRoom:
		return recipe.Keep(home, label, func(target string) error { return recipe.CopyTree(ctx, home, target, recipe.CopyFile) })
	}
	return recipe.Keep(home, label+logOnly, func(target string) error {
		return recipe.CopyTree(ctx, k.path("data", "pg_wal"), target, func(from, to string) error {
			if start, isSegment := segmentStart(filepath.Base(from), c.segmentSize); isSegment {
				isBefore, isAfter := start+lsn(c.segmentSize) <= at, hasReadAll && start > mine.flushed
				if isBefore || isAfter {
					return nil
				}
			}
			return recipe.CopyFile(from, to)
		})
	})
}

const logOnly = "-log-only"

// segmentStart returns where the segment of the log that has a name begins.
func segmentStart(name string, size uint64) (_ lsn, isSegment bool) {
	if len(name) != 24 {
		return 0, false
	}
	number, err := strconv.ParseUint(name[8:], 16, 64)
	return lsn(number>>32<<32 + uint64(uint32(number))*size), err == nil
}

// mayHaveCommits is false only if it has read a stretch of the log, and found no transaction that has committed or is prepared.
func (s site) mayHaveCommits(ctx context.Context, timeline uint32, from, to lsn) bool {
	const mostRecords = 1000
	out, err := s.tool(ctx, "pg_waldump", "--path", s.path("data", "pg_wal"), "--timeline", fmt.Sprint(timeline),
		"--start", from.text(), "--end", to.text(), "--rmgr", "Transaction", "--limit", strconv.Itoa(mostRecords))
	return err != nil || strings.Count(out, "\n") >= mostRecords || strings.Contains(out, "desc: COMMIT") || strings.Contains(out, "desc: PREPARE")
}
