//go:build process && linux

package fence

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/app/fence"
	"github.com/gendac/gendac/bench/rig"
)

// The lower half of this epoch is negative as a 32-bit key, and the next epoch differs in both halves.
const highEpoch = 1<<62 | 1<<32 - 1

// hold runs a query in a transaction and reads none of its rows. The result of the transaction comes after finish.
func hold(t *testing.T, s fence.SQL, unit string, epoch uint64, query string) (finish func() error) {
	t.Helper()
	s.IdleTimeout = time.Hour
	begun, goOn, ended := make(chan bool), make(chan bool), make(chan error, 1)
	go func() {
		ended <- s.Tx(t.Context(), unit, epoch, func(tx *sql.Tx) error {
			close(begun)
			rows, err := tx.QueryContext(t.Context(), query)
			if err != nil {
				return err
			}
			<-goOn
			return rows.Close()
		})
	}()
	select {
	case <-begun:
	case err := <-ended:
		t.Fatal(err)
	}
	return func() error { close(goOn); return <-ended }
}

func admitWithin(t *testing.T, s fence.SQL, limit time.Duration, epoch uint64) error {
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	return s.Admit(ctx, "billing", epoch)
}

// busy has a former active whose session is never idle. The server runs a long statement to its end even if the client was killed.
func busy(t *testing.T, s fence.SQL, query string) {
	former, otherUnit := hold(t, s, "billing", highEpoch, query), hold(t, s, "shipping", 1, `SELECT 1`)
	s.IdleTimeout = 2 * time.Second // it also bounds the pause before the successor's own commit
	rig.Check(t, admitWithin(t, s, 30*time.Second, highEpoch+1))
	if former() == nil {
		t.Error("the former active has committed")
	}
	if err := otherUnit(); err != nil {
		t.Errorf("another unit was disturbed: %v", err)
	}
}

func onlyOlderEpochsAreTerminated(t *testing.T, s fence.SQL) {
	active := hold(t, s, "billing", highEpoch, `SELECT 1`)
	s.IdleTimeout = 300 * time.Millisecond
	for _, epoch := range []uint64{highEpoch - 1, highEpoch} {
		if err := admitWithin(t, s, 700*time.Millisecond, epoch); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("epoch %d did not wait: %v", epoch, err)
		}
	}
	wantError(t, active(), nil, "")
}

func createAtOnce(t *testing.T, s fence.SQL) {
	for range 20 {
		execute(t, s.DB, `DROP TABLE gendac_fence`)
		atOnce(3, func(int) { wantError(t, s.CreateTable(t.Context()), nil, "") })
	}
}

func serializable(t *testing.T, source string) {
	s := prepare(t, fence.Postgres, "pgx", source+" default_transaction_isolation=serializable")
	var level string
	err := s.Tx(t.Context(), "billing", 1, func(tx *sql.Tx) error {
		return tx.QueryRowContext(t.Context(), `SHOW transaction_isolation`).Scan(&level)
	})
	if err != nil || level != "serializable" {
		t.Errorf("the isolation level is %q; %v", level, err)
	}
	s.IdleTimeout = time.Hour // the former active must not be terminated on a slow machine
	twoActives(t, s)
}
