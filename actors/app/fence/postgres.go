package fence

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"
	"time"
)

// A transaction shows its unit and epoch to other sessions as two shared advisory locks, which block nobody. The first key of each is a hash of
// the table and the unit. The second keys are the halves of the epoch.
const (
	ofTable = ` # 'gendac_fence'::regclass::oid::int`

	raisePostgres = `INSERT INTO gendac_fence (unit, epoch) SELECT $1::text, $2::bigint` +
		` FROM set_config('idle_in_transaction_session_timeout', $3::text, true),` +
		` pg_try_advisory_xact_lock_shared($4::int` + ofTable + `, ($2::bigint >> 32)::int) AS high,` +
		` pg_try_advisory_xact_lock_shared($5::int` + ofTable + `, $2::bigint::bit(32)::int) AS low` + upsert

	terminateOlder = `WITH mark AS (SELECT pid, classid::int AS hash, objid::bigint AS half FROM pg_locks WHERE locktype = 'advisory' AND objsubid = 2` +
		` AND database = (SELECT oid FROM pg_database WHERE datname = current_database()))` +
		` SELECT pg_terminate_backend(pid) FROM mark high JOIN mark low USING (pid)` +
		` WHERE high.hash = $2::int` + ofTable + ` AND low.hash = $3::int` + ofTable + ` AND (high.half << 32 | low.half) < $1::bigint`

	serializationFailure = "40001"
)

// lockKeys returns two different hashes of a unit.
func lockKeys(unit string) (high, low int32) {
	sum := sha256.Sum256([]byte(unit))
	return int32(binary.BigEndian.Uint32(sum[:]) | 1), int32(binary.BigEndian.Uint32(sum[4:]) &^ 1)
}

func (s SQL) idleTimeout() time.Duration {
	if s.IdleTimeout <= 0 {
		return DefaultIdleTimeout
	}
	return s.IdleTimeout
}

// beginPostgres is begin, but terminates the sessions of older epochs that keep it waiting. No timeout of the server covers a session that
// runs a long statement, or sends rows to a paused client, without also limiting the healthy active.
func (s SQL) beginPostgres(ctx context.Context, unit string, epoch int64) (*sql.Tx, error) {
	var refused error // without the right to terminate, waiting may still succeed
	for patience := s.idleTimeout(); ; patience *= 2 {
		deadline := time.Now().Add(patience)
		wait, cancel := context.WithDeadline(ctx, deadline)
		tx, err := s.begin(ctx, wait, unit, epoch)
		for sqlState(err) == serializationFailure { // its snapshot was older than the transaction that it waited for
			tx, err = s.begin(ctx, wait, unit, epoch)
		}
		cancel()
		if err == nil || errors.Is(err, ErrStale) {
			return tx, err
		}
		if ctx.Err() != nil || time.Now().Before(deadline) {
			return nil, errors.Join(err, refused)
		}
		high, low := lockKeys(unit)
		if _, err := s.DB.ExecContext(ctx, terminateOlder, epoch, high, low); err != nil {
			refused = fmt.Errorf("fence: %s: cannot terminate the sessions of older epochs: %w", unit, err)
		}
	}
}

// sqlState returns the code of a server's error, as pgx and lib/pq give it.
func sqlState(err error) string {
	var coded interface{ SQLState() string }
	if errors.As(err, &coded) {
		return coded.SQLState()
	}
	return ""
}
