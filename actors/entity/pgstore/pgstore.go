// Package pgstore keeps the state, the remembered replies and the durable messages of entities in PostgreSQL. Give the result of
// [New] to every group that is to use it, on all members:
//
//	db, err := sql.Open("pgx", source)
//	...
//	wallets.Config.Store = pgstore.New(db) // in Program.Setup; wallets is from entity.Of
//
// Bring your own driver of database/sql. Its errors need the method SQLState, as those of pgx and lib/pq have. The tables are made in the
// first schema of the search path. A schema belongs to the first cluster that opens it, and refuses others. With several hosts, set
// target_session_attrs=read-write and connect_timeout=2. The store refuses a standby, and drops its connections to one.
//
// The commits that wait at the same time are one statement, which calls a function in the database. So they take one round trip, and a
// paused member holds no lock. Each has its own conditions and outcome. Reads share a statement likewise.
//
// For each commit the function takes a shared lock of its unit and then compares the epoch. Open takes that lock exclusively to raise the
// epoch: it waits for the commits under way, and every later one sees the new epoch.
package pgstore

import (
	"cmp"
	"context"
	"database/sql"
	_ "embed"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity/storage"
)

//go:embed schema.sql
var schema string

// Schema returns the statement that creates the tables and functions. A Store runs it if they are missing. Run it with your own
// migrations if the members' database role may not.
func Schema() string { return schema }

// maxConnections is how many connections a Store uses at once.
const maxConnections = 4

// A Store is a storage.Store in one PostgreSQL database.
type Store struct {
	db    *sql.DB
	slots chan struct{} // one for each connection that is in use or being dialled
	held  *heldConns

	commits  *batcher[*turn]
	reads    *batcher[*read]
	listings *batcher[*read] // the requests of ReplyIDs
	locks    *lockWaits

	opened                       *sync.Map   // the int64 epoch of each unit's latest Open, by its name
	isCurrent                    atomic.Bool // the latest Open has found the functions that the first schema lacks
	listsIDs                     atomic.Bool // the latest Open has found the function for ReplyIDs
	hasOpened                    atomic.Bool // an Open has succeeded
	isDiallingLong, isInspecting atomic.Bool
}

var (
	_ storage.Redactor = (*Store)(nil)
	_ storage.IDLister = (*Store)(nil)
)

// New returns a store that uses four connections of db, or fewer if SetMaxOpenConns says so. It holds them while it is busy, so db needs
// no settings. New sends nothing, so the database need not be up. It panics if db is nil.
func New(db *sql.DB) *Store {
	if db == nil {
		panic("pgstore: New(nil): give the result of sql.Open")
	}
	connections := min(maxConnections, cmp.Or(db.Stats().MaxOpenConnections, maxConnections))
	s := &Store{db: db, slots: make(chan struct{}, connections), held: &heldConns{}, locks: newLockWaits(), opened: &sync.Map{}}
	s.commits, s.reads = newBatcher(s.use, s.commitAll), newBatcher(s.use, readAll)
	s.listings = newBatcher(s.use, listAll)
	return s
}

// forgetAtOnce bounds the replies that one statement erases.
const forgetAtOnce = 1000

// forgetWithin bounds one such statement. The context of Forget lasts minutes, for which a silent server would hold a connection.
const forgetWithin = 5 * time.Second

// Forget implements storage.Store.
func (s *Store) Forget(ctx context.Context, owner storage.Owner, before time.Time) error {
	for erased := int64(forgetAtOnce); erased == forgetAtOnce; {
		ctx, cancel := context.WithTimeout(ctx, forgetWithin)
		err := s.use(ctx, func(conn *sql.Conn) error {
			done, err := conn.ExecContext(ctx, `DELETE FROM gendac_entity_reply WHERE ctid = ANY (ARRAY(
				SELECT ctid FROM gendac_entity_reply WHERE grp = $1 AND at < $2 ORDER BY at LIMIT $3 FOR UPDATE SKIP LOCKED))`,
				owner.Group, microsOf(before), forgetAtOnce)
			if err == nil {
				erased, err = done.RowsAffected()
			}
			return err
		})
		cancel()
		if err != nil {
			return harmless(err)
		}
	}
	return nil
}

// Redact implements storage.Redactor.
func (s *Store) Redact(ctx context.Context, owner storage.Owner, key string, value []byte) error {
	return harmless(s.use(ctx, func(conn *sql.Conn) error {
		_, err := conn.ExecContext(ctx, `UPDATE gendac_entity_reply SET value = $3 WHERE grp = $1 AND key = $2
			AND EXISTS (SELECT FROM gendac_entity_unit WHERE unit = $4 AND epoch = $5 FOR SHARE)`,
			owner.Group, bytesOf(key), value, owner.Unit, int64(owner.Epoch))
		return err
	}))
}

// query returns what scan makes of each row.
func query[T any](ctx context.Context, s *Store, scan func(*sql.Rows) (T, error), statement string, args ...any) ([]T, error) {
	var page []T
	err := s.use(ctx, func(conn *sql.Conn) error {
		rows, err := conn.QueryContext(ctx, statement, args...)
		if err != nil {
			return err
		}
		defer func() { _ = rows.Close() }() // Err has its error
		for page = nil; rows.Next(); {
			found, err := scan(rows)
			if err != nil {
				return fmt.Errorf("a row cannot be read: %w", err)
			}
			page = append(page, found)
		}
		return rows.Err()
	})
	if err != nil {
		return nil, harmless(err)
	}
	return page, nil
}

// bytesOf is never nil, which would be NULL.
func bytesOf[T string | []byte](text T) []byte {
	if len(text) == 0 {
		return []byte{}
	}
	return []byte(text)
}

// microsOf returns 0 for the zero time only. Times before 1970 are as overdue as that year.
func microsOf(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return max(1, t.UnixMicro())
}

func timeOf(micros int64) time.Time {
	if micros == 0 {
		return time.Time{}
	}
	return time.UnixMicro(micros)
}

// numberOf returns 0, which no message has, for a reference of another store.
func numberOf(ref string) int64 {
	n, _ := strconv.ParseInt(ref, 10, 64)
	return n
}
