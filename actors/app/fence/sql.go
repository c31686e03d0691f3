package fence

import (
	"context"
	"database/sql"
	"fmt"
	"time"
)

// Table is the statement that creates the table of epochs, in every dialect. Run it with your other migrations, or call SQL.CreateTable.
const Table = `CREATE TABLE IF NOT EXISTS gendac_fence (unit TEXT PRIMARY KEY, epoch BIGINT NOT NULL)`

// A Dialect is the language of a database.
type Dialect int

const (
	Postgres Dialect = iota + 1 // 9.6 and later
	SQLite                      // 3.24 and later
)

// DefaultIdleTimeout is SQL.IdleTimeout if that is zero.
const DefaultIdleTimeout = 5 * time.Second

// SQL keeps epochs in the table gendac_fence of a database, beside the data that they protect.
type SQL struct {
	DB      *sql.DB
	Dialect Dialect
	// IdleTimeout is how long PostgreSQL waits for the next statement of a transaction before it ends it. It is also how long
	// a successor waits before it terminates the sessions of older epochs, for which it needs their database role or pg_signal_backend.
	// With SQLite nothing ends the transaction of a paused process, except the end of that process.
	IdleTimeout time.Duration
}

var _ Epochs = SQL{}

// Tx runs f in a transaction in which the epoch was admitted, and commits it if f returns nil. No transaction of an older
// epoch commits after that. If f fails, everything is rolled back, and the epoch counts no more than before.
//
// The first statement locks the row of the unit until the transaction ends. So the transactions of one unit run one after
// another, and a newer epoch waits for the older one's last transaction and sees what it did. The transaction has
// the default isolation level of the connection. SQLite has one writer at a time; set its busy timeout, or it fails instead of waiting.
//
// When ctx ends, the transaction is rolled back. Any other error than a *StaleError, or that of f, can come from the commit,
// and leaves open whether the transaction was done.
func (s SQL) Tx(ctx context.Context, unit string, epoch uint64, f func(*sql.Tx) error) error {
	if err := check(unit, epoch); err != nil {
		return err
	}
	if s.Dialect != Postgres && s.Dialect != SQLite {
		return fmt.Errorf("fence: SQL.Dialect is %d; it must be Postgres or SQLite", s.Dialect)
	}
	var tx *sql.Tx
	var err error
	if s.Dialect == Postgres {
		tx, err = s.beginPostgres(ctx, unit, int64(epoch))
	} else {
		tx, err = s.begin(ctx, ctx, unit, int64(epoch))
	}
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // does nothing after a commit
	if err := f(tx); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return fmt.Errorf("fence: %s: %w", unit, err)
	}
	return nil
}

// begin returns a transaction in which the epoch was admitted. The transaction ends with ctx, and the wait for the unit's row with wait.
func (s SQL) begin(ctx, wait context.Context, unit string, epoch int64) (*sql.Tx, error) {
	tx, err := s.DB.BeginTx(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("fence: %s: %w", unit, err)
	}
	if err := s.admit(wait, tx, unit, epoch); err != nil {
		_ = tx.Rollback() // the connection may be closed already
		return nil, err
	}
	return tx, nil
}

// CreateTable creates the table of epochs unless it exists. Unlike the statement Table, it may run on several connections at once.
func (s SQL) CreateTable(ctx context.Context) error {
	if _, err := s.DB.ExecContext(ctx, Table); err == nil {
		return nil
	}
	// PostgreSQL fails the losers of a race when the winner has committed, so the table exists now.
	if _, err := s.DB.ExecContext(ctx, Table); err != nil {
		return fmt.Errorf("fence: cannot create the table gendac_fence: %w", err)
	}
	return nil
}

// Admit implements Epochs.
func (s SQL) Admit(ctx context.Context, unit string, epoch uint64) error {
	return s.Tx(ctx, unit, epoch, func(*sql.Tx) error { return nil })
}

const (
	upsert = ` ON CONFLICT (unit) DO UPDATE SET epoch = excluded.epoch WHERE gendac_fence.epoch <= excluded.epoch`

	raiseSQLite = `INSERT INTO gendac_fence (unit, epoch) VALUES (?1, ?2)` + upsert

	newestPostgres = `SELECT epoch FROM gendac_fence WHERE unit = $1`
	newestSQLite   = `SELECT epoch FROM gendac_fence WHERE unit = ?1`
)

// admit locks the row of the unit, and raises its epoch unless that is higher.
func (s SQL) admit(ctx context.Context, tx *sql.Tx, unit string, epoch int64) error {
	raise, newest, args := raiseSQLite, newestSQLite, []any{unit, epoch}
	if s.Dialect == Postgres {
		high, low := lockKeys(unit)
		raise, newest = raisePostgres, newestPostgres
		args = append(args, fmt.Sprintf("%dms", max(1, s.idleTimeout().Milliseconds())), high, low)
	}
	done, err := tx.ExecContext(ctx, raise, args...)
	if err != nil {
		return fmt.Errorf("fence: %s: the epoch was not admitted; does the database have the table of fence.Table? %w", unit, err)
	}
	if rows, err := done.RowsAffected(); err != nil || rows > 0 {
		return err
	}
	stale := StaleError{Unit: unit, Epoch: uint64(epoch)}
	if err := tx.QueryRowContext(ctx, newest, unit).Scan(&stale.Newest); err != nil {
		return fmt.Errorf("fence: %s: %w", unit, err)
	}
	return &stale
}
