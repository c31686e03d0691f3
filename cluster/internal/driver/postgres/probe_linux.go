package postgres

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// A state is what the server of this machine says of itself.
type state struct {
	recovering bool
	system     string
	timeline   uint32
	flushed    lsn            // what its disk has, and a promotion would replay
	replayed   lsn            // of a standby
	streams    uint32         // the timeline that it receives; zero: none
	lag        *time.Duration // while it streams
}

// stateQuery counts silence as lag only beyond the time within which an idle primary answers a ping.
const stateQuery = `select pg_is_in_recovery(), coalesce(pg_last_wal_replay_lsn(), '0/0'), coalesce(received_tli, 0), (1000 * extract(epoch from greatest(interval '0',
	now() - last_msg_receipt_time - current_setting('wal_receiver_timeout')::interval / 2,
	case when pg_last_wal_replay_lsn() < latest_end_lsn then now() - pg_last_xact_replay_timestamp() end)))::bigint
from (select) one left join pg_stat_wal_receiver on status = 'streaming'`

// look asks a server. The timeline is read after the replayed location, so that it is never older.
func (s site) look(ctx context.Context) (state, error) {
	rows, err := s.ask(ctx, stateQuery, "IDENTIFY_SYSTEM")
	if err == nil {
		err = shaped(rows, 4, 3)
	}
	if err != nil {
		return state{}, err
	}
	replayed, err1 := parseLSN(rows[0][1])
	streams, err2 := strconv.ParseUint(rows[0][2], 10, 32)
	lag, err3 := time.ParseDuration(rows[0][3] + "ms")
	timeline, err4 := strconv.ParseUint(rows[1][1], 10, 32)
	flushed, err5 := parseLSN(rows[1][2])
	at := state{recovering: rows[0][0] == "t", system: rows[1][0], timeline: uint32(timeline), flushed: flushed, replayed: replayed, streams: uint32(streams)}
	if streams != 0 {
		at.lag = &lag
	}
	return at, errors.Join(err1, err2, err3, err4, err5)
}

// probe answers from the server's present state, and takes note of the claim that the cluster has stored.
func (k *keeper) probe(ctx context.Context, stored string) (recipe.Report, error) {
	k.mu.Lock()
	if stored != "" && stored != k.recorded { // not every probe is told
		k.recorded = stored
		k.wakeUp()
	}
	k.mu.Unlock()
	at, err := k.look(ctx)
	f := k.view()
	report := recipe.Report{Role: recipe.Standby, Unfit: f.unfit()}
	switch {
	case err == nil && !at.recovering:
		report = recipe.Report{Role: recipe.Primary, Position: new(uint64(at.flushed))}
		if k.Synchronous {
			report.Sync = cmp.Or(f.Sync.Claimed, nobody)
		}
	case f.primary:
		return report, cmp.Or(err, errors.New("the server is being promoted"))
	case report.Unfit != "" && f.doing != "":
		report.Unfit += ": " + f.doing
	case report.Unfit != "", !k.hasData():
	case err == nil:
		report.Position, report.Lag = new(uint64(at.flushed)), at.lag
	case f.final != nil:
		report.Position = f.final
	default:
		report.Unfit = "it does not answer yet: " + err.Error()
	}
	return report, nil
}

// probeUnkept answers where no keeper runs. Somebody may have started the server by hand.
func (s site) probeUnkept(ctx context.Context) (recipe.Report, error) {
	m, err := s.recall()
	m.Strayed = m.Strayed || s.strayed(m)
	report := recipe.Report{Role: recipe.Stopped, Unfit: m.unfit()}
	if pid := s.running(); pid != 0 && !recipe.Exists(s.path("data", "standby.signal")) {
		return recipe.Report{Role: recipe.Primary}, nil
	}
	if err == nil && report.Unfit == "" && s.hasData() {
		var clean bool
		if report.Position, clean, err = s.stored(ctx); !clean && m.Heard.Member != "" { // a bound still wins over an empty directory at the first start
			report.Position = nil
		}
	}
	return report, err
}
