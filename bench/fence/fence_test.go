// Package fence tests actors/app/fence against databases. It has its own module, because the drivers would raise the versions
// of what they share with gendac for everybody who uses gendac.
package fence

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"testing"

	_ "modernc.org/sqlite"

	"github.com/gendac/gendac/actors/app/fence"
	"github.com/gendac/gendac/bench/rig/fencetest"
)

// openSQLite returns a new database in a file.
func openSQLite(t testing.TB) fence.SQL {
	t.Helper()
	return prepare(t, fence.SQLite, "sqlite", "file:"+filepath.Join(t.TempDir(), "db")+"?_pragma=busy_timeout(60000)&_pragma=journal_mode(wal)&_pragma=synchronous(off)")
}

func prepare(t testing.TB, dialect fence.Dialect, driver, source string) fence.SQL {
	t.Helper()
	db, err := sql.Open(driver, source)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	for _, statement := range []string{
		`DROP TABLE IF EXISTS gendac_fence`, `DROP TABLE IF EXISTS act`, fence.Table, fence.Table,
		`CREATE TABLE act (n BIGINT NOT NULL, epoch BIGINT NOT NULL)`,
	} {
		if _, err := db.ExecContext(t.Context(), statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
	return fence.SQL{DB: db, Dialect: dialect}
}

func TestSQLite(t *testing.T) { testDatabase(t, openSQLite) }

func testDatabase(t *testing.T, open func(testing.TB) fence.SQL) {
	t.Run("epochs", func(t *testing.T) {
		fencetest.Test(t, func(t testing.TB) fence.Epochs { return open(t) })
	})
	t.Run("two actives at once", func(t *testing.T) { twoActives(t, open(t)) })
	t.Run("failures", func(t *testing.T) { failures(t, open(t)) })
}

// twoActives has a former active and its successor write at the same time, each from several goroutines. Every act takes the number after the
// last one that it sees, so an act that does not see its predecessor shows.
func twoActives(t *testing.T, s fence.SQL) {
	const workers, acts = 3, 20
	act := func(epoch int64) error {
		return s.Tx(t.Context(), "billing/3", uint64(epoch), func(tx *sql.Tx) error {
			var last int64
			if err := tx.QueryRowContext(t.Context(), `SELECT COALESCE(MAX(n), 0) FROM act`).Scan(&last); err != nil {
				return err
			}
			_, err := tx.ExecContext(t.Context(), fmt.Sprintf(`INSERT INTO act (n, epoch) VALUES (%d, %d)`, last+1, epoch))
			return err
		})
	}
	var former, successor atomic.Int64 // acts that were done
	done := make(chan error)
	for range workers {
		go func() {
			for {
				late := successor.Load() > 0
				err := act(7)
				if err == nil && late {
					err = errors.New("epoch 7 has acted after epoch 8")
				}
				if err != nil {
					done <- err
					return
				}
				former.Add(1)
			}
		}()
	}
	for range 10 {
		if err := act(7); err != nil {
			t.Fatal(err)
		}
		former.Add(1)
	}
	for range workers {
		go func() {
			for range acts {
				if err := act(8); err != nil {
					done <- err
					return
				}
				successor.Add(1)
			}
			done <- nil
		}()
	}
	for range 2 * workers {
		if err := <-done; err != nil && !errors.Is(err, fence.ErrStale) {
			t.Error(err)
		}
	}
	rows, err := s.DB.QueryContext(t.Context(), `SELECT n, epoch FROM act ORDER BY n, epoch`)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = rows.Close() }()
	var n, newest int64
	for want := int64(1); rows.Next(); want++ {
		var epoch int64
		if err := rows.Scan(&n, &epoch); err != nil {
			t.Fatal(err)
		}
		if n != want || epoch < newest {
			t.Fatalf("act %d is of epoch %d; wanted act %d, and no epoch below %d", n, epoch, want, newest)
		}
		newest = epoch
	}
	if err := rows.Err(); err != nil || n != former.Load()+workers*acts || successor.Load() != workers*acts {
		t.Errorf("%d acts, %d and %d were acknowledged; %v", n, former.Load(), successor.Load(), err)
	}
}

// failures looks at transactions that are not committed.
func failures(t *testing.T, s fence.SQL) {
	own := errors.New("no money left")
	if err := s.Tx(t.Context(), "billing", 9, func(*sql.Tx) error { return own }); !errors.Is(err, own) {
		t.Errorf("the error of the function became %v", err)
	}
	if err := s.Admit(t.Context(), "billing", 8); err != nil {
		t.Errorf("a transaction that was rolled back counts: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	err := s.Tx(ctx, "billing", 9, func(*sql.Tx) error { cancel(); return nil })
	if err == nil {
		t.Error("a transaction was committed after its context had ended")
	}
	if err := s.Admit(t.Context(), "billing", 8); err != nil {
		t.Errorf("a transaction that was cancelled counts: %v", err)
	}
	if err := (fence.SQL{DB: s.DB}).Admit(t.Context(), "billing", 8); err == nil {
		t.Error("no dialect was needed")
	}
	if _, err := s.DB.ExecContext(t.Context(), `DROP TABLE gendac_fence`); err != nil {
		t.Fatal(err)
	}
	if err := s.Admit(t.Context(), "billing", 8); err == nil || errors.Is(err, fence.ErrStale) {
		t.Errorf("without a table: %v", err)
	}
}
