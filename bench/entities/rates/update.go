package main

import (
	"context"
	"database/sql"
	"os"
)

// The systems without entities.
const (
	plainUpdate   = "one UPDATE each"
	batchedUpdate = "UPDATEs batched"
)

func updateCells(pg *postgres) (all table, err error) {
	db, err := sql.Open("pgx", pg.source)
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(16)
	db.SetMaxIdleConns(16)
	if err := pg.execute("CREATE TABLE account (key text PRIMARY KEY, balance bigint NOT NULL)"); err != nil {
		return nil, err
	}
	plain := func(key string) error {
		var balance int64
		return db.QueryRowContext(context.Background(), "UPDATE account SET balance = balance + 1 WHERE key = $1 RETURNING balance", key).Scan(&balance)
	}
	waiting := make(chan update, 1024)
	go updateInBatches(db, waiting)
	batched := func(key string) error {
		done := make(chan error, 1)
		waiting <- update{key, done}
		return <-done
	}
	for _, m := range callOrders() {
		m.order.Shares = 1
		cellOf := func(system string, call func(string) error) *cell {
			return &cell{measure: m.name, system: system, rounds: *rounds, run: func() (sample, error) {
				end := pg.startMeter(os.Getpid())
				r := m.order.carryOut(call)
				s := end(r.Done)
				s.failure = r.Err
				return s, nil
			}}
		}
		all = append(all, cellOf(plainUpdate, plain), cellOf(batchedUpdate, batched))
	}
	if err := pg.execute("INSERT INTO account SELECT n::text, 0 FROM generate_series(0, $1::int - 1) n", keys); err != nil {
		return nil, err
	}
	return all, pg.execute("ANALYZE account")
}

type update struct {
	key  string
	done chan<- error
}

// updateInBatches makes one statement of all updates that wait.
func updateInBatches(db *sql.DB, waiting <-chan update) {
	const statement = `UPDATE account a SET balance = balance + given.n
		FROM (SELECT key, count(*) AS n FROM unnest($1::text[]) key GROUP BY key) given WHERE a.key = given.key`
	for first := range waiting {
		batch, changed := []update{first}, []string{first.key}
		for range len(waiting) {
			next := <-waiting
			batch, changed = append(batch, next), append(changed, next.key)
		}
		_, err := db.ExecContext(context.Background(), statement, changed)
		for _, u := range batch {
			u.done <- err
		}
	}
}
