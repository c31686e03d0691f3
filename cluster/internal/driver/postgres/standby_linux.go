package postgres

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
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
	if err := k.startServer(); err != nil || !f.active.Elsewhere() {
		return true, err
	}
	if k.server == nil {
		return false, k.clone(ctx, f.active)
	}
	quick, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	mine, err := k.look(quick)
	switch {
	case err != nil && f.Copied && f.Upstream != f.active.Host: // it needs log before it answers
		return false, k.reconfigure(f.active.Host, nobody)
	case err != nil:
		return false, nil // it still recovers, and the probe says so
	case !mine.recovering:
		return true, nil // the probe tells of it, and a demotion follows
	case mine.streams != 0 && f.Joined == f.active && f.Upstream == f.active.Host:
		k.say("")
		return true, nil
	case f.Upstream != f.active.Host && f.Upstream != "":
		return false, k.reconfigure("", nobody) // stand still for the comparison
	}
	theirs, err := k.lookAt(quick, f.active.Host)
	if err != nil {
		return false, fmt.Errorf("asking %s: %w", f.active.Member, err)
	}
	own, err := k.lineage(mine)
	if err != nil {
		return false, err
	}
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
		return false, fmt.Errorf("%s is another database than that of %s: move it away and restart this standby", k.path("data"), f.active.Member)
	case ahead:
		return false, fmt.Errorf("%s has log that %s should have too: make this member active, or move the directory away", k.path("data"), f.active.Member)
	case byCloning:
		return false, k.abandon("its timeline has the number of another")
	default:
		if !theirs.rewindable {
			return false, nil
		}
		return false, k.rewind(life, f.active)
	}
}

// stream connects a standby whose log is a beginning of the primary's. It has joined only when it receives the primary's timeline: until
// then it may still replay records of its own, past the fork.
func (k *keeper) stream(f facts, mine state, theirs peer) error {
	if mine.replayed != k.starved.at || mine.replayed >= theirs.oldest {
		k.starved = stall{mine.replayed, time.Now()}
	}
	switch {
	case f.Upstream == "":
		return k.reconfigure(f.active.Host, nobody)
	case time.Since(k.starved.since) > starvedAfter:
		return k.abandon("the primary no longer has the log that it needs (see wal_keep_size)")
	case mine.streams == theirs.timeline && mine.timeline == theirs.timeline:
		k.say("streaming from " + f.active.Member)
		return k.change(func(now *facts) { now.Joined, now.Copied = f.active, false })
	}
	return nil
}

// abandon gives the data up. The next round clones.
func (k *keeper) abandon(why string) error {
	k.stopServer()
	return k.change(func(f *facts) { f.Broken = "it must be cloned again: " + why })
}

// rewind takes back what the primary never got. An interrupted pg_rewind leaves garbage, so only the keeper's end interrupts it.
func (k *keeper) rewind(ctx context.Context, active recipe.Activation) error {
	k.say("rewinding to " + active.Member)
	k.stopServer()
	if err := k.change(func(f *facts) { f.Broken, f.final = "a rewind has not finished", nil }); err != nil {
		return err
	}
	out, err := k.tool(ctx, "pg_rewind", "--progress", "--no-ensure-shutdown", "--target-pgdata", k.path("data"), "--source-server", k.conninfo(active.Host))
	switch {
	case err == nil && !strings.Contains(out, "no rewind required"):
		return k.change(func(f *facts) { f.memory = memory{Heard: f.Heard, Upstream: active.Host, Copied: true} })
	case err == nil:
		return k.abandon("pg_rewind does not see that it has diverged")
	case strings.Contains(out, "need to copy"), strings.Contains(out, "WAL record"): // it has begun to write, or lacks log for ever
		return errors.Join(err, k.abandon(err.Error()))
	}
	return errors.Join(err, k.change(func(f *facts) { f.Broken = "" }))
}

// clone copies the primary. Data that is here becomes data.old, of which there is only one.
func (k *keeper) clone(ctx context.Context, active recipe.Activation) error {
	if k.hasData() && recipe.Exists(k.path("data.old")) {
		return fmt.Errorf("remove %s, so that the present data can take its place", k.path("data.old"))
	}
	quick, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	if _, err := k.lookAt(quick, active.Host); err != nil {
		return fmt.Errorf("asking %s: %w", active.Member, err)
	}
	k.say("cloning " + active.Member)
	if err := k.create(ctx, "pg_basebackup", "--checkpoint=fast", "--wal-method=stream", "--no-password", "--no-manifest", "--dbname", k.conninfo(active.Host)); err != nil {
		return err
	}
	return k.change(func(f *facts) { f.memory = memory{Heard: f.Heard, Upstream: active.Host, Copied: true} })
}

// create has a tool make a data directory, which gets its name when it is whole.
func (s site) create(ctx context.Context, tool string, args ...string) error {
	if entries, _ := os.ReadDir(s.path("data")); len(entries) > 0 && !s.hasData() {
		return fmt.Errorf("%s is neither empty nor a data directory", s.path("data"))
	}
	if err := os.RemoveAll(s.path("data.new")); err != nil { // no server has ever run on it
		return err
	}
	if _, err := s.tool(ctx, tool, append(args, "--pgdata", s.path("data.new"))...); err != nil {
		return err
	}
	if s.hasData() {
		if err := recipe.Rename(s.path("data"), s.path("data.old")); err != nil {
			return err
		}
	} else if err := os.Remove(s.path("data")); err != nil && !errors.Is(err, fs.ErrNotExist) { // only if it is empty
		return err
	}
	return recipe.Rename(s.path("data.new"), s.path("data"))
}

func (s site) historyFile(timeline uint32) string {
	return s.path("data", "pg_wal", fmt.Sprintf("%08X.history", timeline))
}

func (s site) lineage(at state) (lineage, error) {
	text, err := os.ReadFile(s.historyFile(at.timeline))
	if err != nil && at.timeline > 1 {
		return lineage{}, err
	}
	forks, err := parseHistory(at.timeline, string(text))
	return lineage{at.system, forks, at.replayed}, err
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

// lookAt asks the server of another member. It fails unless that is a primary.
func (s site) lookAt(ctx context.Context, host string) (peer, error) {
	out, err := s.tool(ctx, "psql", "--no-psqlrc", "--no-password", "--no-align", "--tuples-only", "--dbname", s.conninfo(host), "--command", peerQuery)
	if err != nil {
		return peer{}, err
	}
	out = strings.TrimSpace(out)
	row := strings.Split(out[strings.LastIndexByte(out, '\n')+1:], "|") // warnings come first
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
		lineage: lineage{row[0], forks, end}, timeline: uint32(timeline),
		oldest: lsn(segment>>32<<32 + uint64(uint32(segment))*size), rewindable: row[3] == strconv.FormatUint(timeline, 10),
	}, errors.Join(err1, err2, err3, err4, err5, err6)
}
