package postgres

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

const (
	askWithin    = 10 * time.Second // for a question to a server
	starvedAfter = 10 * time.Second // without progress, a standby that the primary has no log for is cloned again
)

// A stall is since when a standby has been at one place.
type stall struct {
	at    lsn
	since time.Time
}

// join is the round of a standby: one step towards streaming from the active. A hook may end ctx, but not life.
func (k *keeper) join(ctx, life context.Context, f facts) (settled bool, err error) {
	if err := k.standBy(ctx); err != nil || !f.active.Elsewhere() {
		return true, err
	}
	if f = k.view(); k.server == nil {
		return false, k.clone(ctx, f.active)
	}
	quick, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	mine, err := k.look(quick)
	switch {
	case err != nil && (f.Copied || f.Restored) && f.Upstream != f.active.Host: // it needs log before it answers
		return false, k.reconfigure(f.active.Host, nobody)
	case err != nil:
		return false, nil // it still recovers, and the probe says so
	case !mine.recovering:
		return true, nil // the probe tells of it, and a demotion follows
	case mine.streams != 0 && f.Joined == f.active && !f.Restored && f.Upstream == f.active.Host:
		k.say("")
		err = errors.Join(k.catchUp(quick, f, mine), k.tend(quick, f, mine))
		return f.caughtUp, err
	case f.Upstream != f.active.Host && f.Upstream != "":
		return false, k.reconfigure("", nobody) // stand still for the comparison
	}
	theirs, err := k.lookAt(quick, f.active.Host)
	if err != nil {
		return false, fmt.Errorf("asking %s: %w", f.active.Member, err)
	}
	own, err := k.lineage(mine.system, mine.timeline, mine.replayed)
	if err != nil {
		return false, err
	}
	own.source = f.Source
	way := own.wayTo(theirs.lineage)
	if f.Strayed && (way == byStreaming || way == ahead) {
		return false, k.abandon("it was run as a primary by hand, on the active's timeline")
	}
	if way == byStreaming {
		return false, k.stream(f, mine, theirs)
	}
	if err := k.change(func(f *facts) { f.Joined = recipe.Activation{} }); err != nil {
		return false, err
	}
	switch way {
	case foreign:
		return false, fmt.Errorf("it is another database than that of %s. %s", f.active.Member, choice)
	case ahead:
		return false, fmt.Errorf("it has commits that %s has lost. %s", f.active.Member, choice)
	case byRewinding:
		if !theirs.rewindable {
			return false, nil
		}
	default:
	}
	// No hook may interrupt the copy: a server that has fetched the primary's history does not start again before it is rewound.
	if err := k.keepDiverged(life, mine, own, theirs.lineage); err != nil {
		return false, fmt.Errorf("keeping the commits that %s lacks: %w", f.active.Member, err)
	}
	if way == byCloning {
		return false, k.abandon("its timeline has the number of another")
	}
	return false, k.rewind(life, f.active)
}

// choice is what an operator can do about a standby with data that the primary lacks.
const choice = "Keep it with gendac move --force, or give it up with gendac reclone"

// catchUp notes when a standby that streams has all that its primary had at some time after the standby's start.
func (k *keeper) catchUp(ctx context.Context, f facts, mine state) error {
	if f.caughtUp {
		return nil
	}
	if k.goal == 0 {
		theirs, err := k.lookAt(ctx, f.active.Host)
		if err != nil {
			return fmt.Errorf("asking %s: %w", f.active.Member, err)
		}
		k.goal = theirs.end
	}
	return k.change(func(f *facts) { f.caughtUp = mine.flushed >= k.goal })
}

// dropSlotsQuery drops the replication slots that nobody uses. Their consumers have moved to the new primary.
const dropSlotsQuery = `select slot_name, pg_drop_replication_slot(slot_name) from pg_replication_slots where not active`

// tend looks after a standby that streams. It restarts the server when the primary's limits need other values than it runs with.
func (k *keeper) tend(ctx context.Context, f facts, mine state) error {
	if f.HasLed {
		rows, err := k.ask(ctx, dropSlotsQuery)
		if err != nil {
			return err
		}
		for _, row := range rows {
			logf("dropped the replication slot %s, which would keep all log on this standby", strings.Join(row, ""))
		}
		if err := k.change(func(f *facts) { f.HasLed = false }); err != nil {
			return err
		}
	}
	if !mine.paused && len(k.server.raised) == 0 {
		return nil
	}
	c, err := k.control(ctx)
	if err != nil || maps.Equal(c.limits, k.server.limits) {
		return err
	}
	logf("restarting, because the primary has changed a limit such as max_connections")
	k.stopServer()
	k.wakeUp()
	return nil
}

// stream connects a standby whose log is a beginning of the primary's. It has joined only when it receives the primary's timeline: until
// then it may still replay records of its own, past the fork. A copy must also catch up first, because the cluster may have on record
// what the data had that it replaces.
func (k *keeper) stream(f facts, mine state, theirs peer) error {
	if mine.replayed != k.starved.at || mine.replayed >= theirs.oldest {
		k.starved = stall{mine.replayed, time.Now()}
	}
	if k.goal == 0 || k.goal > theirs.end { // another primary may have less
		k.goal = theirs.end
	}
	switch {
	case f.Upstream == "":
		return k.reconfigure(f.active.Host, nobody)
	case time.Since(k.starved.since) > starvedAfter:
		return k.abandon("the primary no longer has the log that it needs (see wal_keep_size)")
	case mine.streams != theirs.timeline || mine.timeline != theirs.timeline:
		return nil
	case (f.Copied || f.Restored) && mine.flushed < k.goal:
		return nil
	case f.Restored:
		if err := k.seal(); err != nil {
			return err
		}
	}
	k.say("streaming from " + f.active.Member)
	return k.change(func(now *facts) { now.Joined, now.Source, now.Copied = f.active, f.active.Member, false })
}

// abandon gives whole data up. The next round clones.
func (k *keeper) abandon(why string) error {
	k.stopServer()
	return k.change(func(f *facts) { f.Broken, f.Intact = mustClone+why, true })
}

const mustClone = "it must be cloned again: "

// rewind takes back what the primary never got. An interrupted pg_rewind leaves garbage, so only the keeper's end interrupts it.
func (k *keeper) rewind(ctx context.Context, active recipe.Activation) error {
	k.say("rewinding to " + active.Member)
	k.stopServer()
	if err := k.change(func(f *facts) { f.Broken, f.Intact = "a rewind has not finished", false }); err != nil {
		return err
	}
	out, err := k.tool(ctx, "pg_rewind", "--progress", "--no-ensure-shutdown", "--target-pgdata", k.path("data"), "--source-server", k.conninfo(active.Host))
	switch {
	case err == nil && !strings.Contains(out, "no rewind required"):
		if err := recipe.Seal(k.path("data")); err != nil { // it has copied the primary's
			return err
		}
		return k.copiedFrom(active)
	case err == nil:
		return k.abandon("pg_rewind does not see that it has diverged")
	case strings.Contains(out, "need to copy"): // it has begun to write
		return errors.Join(err, k.change(func(f *facts) { f.Broken = mustClone + err.Error() }))
	case strings.Contains(out, "WAL record"): // it lacks log for ever
		return errors.Join(err, k.abandon(err.Error()))
	}
	return errors.Join(err, k.change(func(f *facts) { f.Broken = "" }))
}

// A peer is the primary, as a standby sees it.
type peer struct {
	lineage

	timeline   uint32
	oldest     lsn  // of the log that it still has
	rewindable bool // its control file has its timeline
}

const peerQuery = `with wal as (select pg_walfile_name(pg_current_wal_lsn()) as file)
select system_identifier, left(file, 8), pg_current_wal_lsn(), (select timeline_id from pg_control_checkpoint()),
	(select min(right(f, 16)) from pg_ls_dir('pg_wal', true, false) f where f ~ '^[0-9A-F]{24}$'),
	(select bytes_per_wal_segment from pg_control_init()),
	translate(encode(pg_read_binary_file('pg_wal/' || left(file, 8) || '.history', 0, 1048576, true), 'hex'), E'\n', '')
from wal, pg_control_system()`

// askPeer returns the one row of a query to the server of another member.
func (s site) askPeer(ctx context.Context, host, query string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	psql := func(conninfo string) (string, error) {
		return s.tool(ctx, "psql", "--no-psqlrc", "--no-password", "--no-align", "--tuples-only", "--dbname", conninfo, "--command", query)
	}
	out, err := psql(s.conninfo(host))
	if err != nil && ctx.Err() == nil { // clients may have all of max_connections
		if out, err := psql(s.conninfo(host) + " replication=database"); err == nil {
			return lastLine(out), nil
		}
	}
	return lastLine(out), err
}

// lookAt asks the server of another member. It fails unless that is a primary.
func (s site) lookAt(ctx context.Context, host string) (peer, error) {
	out, err := s.askPeer(ctx, host, peerQuery)
	if err != nil {
		return peer{}, err
	}
	row := strings.Split(out, "|")
	if len(row) != 7 || len(row[4]) != 16 {
		return peer{}, fmt.Errorf("unexpected answer %q", out)
	}
	timeline, err1 := strconv.ParseUint(row[1], 16, 32)
	end, err2 := parseLSN(row[2])
	segment, err3 := strconv.ParseUint(row[4], 16, 64)
	size, err4 := strconv.ParseUint(row[5], 10, 32)
	history, err5 := hex.DecodeString(row[6])
	forks, err6 := parseHistory(uint32(timeline), string(history))
	return peer{
		lineage: lineage{system: row[0], forks: forks, end: end}, timeline: uint32(timeline),
		oldest: lsn(segment>>32<<32 + uint64(uint32(segment))*size), rewindable: row[3] == strconv.FormatUint(timeline, 10),
	}, errors.Join(err1, err2, err3, err4, err5, err6)
}
