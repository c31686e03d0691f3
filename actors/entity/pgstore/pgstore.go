// Package pgstore keeps the state, the remembered replies and the durable messages of entities in PostgreSQL. Give the result of
// [New] to every group that is to use it, on all members:
//
//	db, err := sql.Open("pgx", source)
//	...
//	entity.App(props, entity.Config{Store: pgstore.New(db)})
//
// Bring your own driver of database/sql. Its errors need the method SQLState, as those of pgx and lib/pq have. The tables are made in the
// first schema of the search path. A schema belongs to the first cluster that opens it, and refuses others. With several hosts, set
// target_session_attrs=read-write and connect_timeout=2. The store refuses a standby, and drops its connections to one.
//
// A commit is one statement, which calls a function in the database. So it takes one round trip, and a paused member holds no lock. The
// function takes a shared lock of its unit and then compares the epoch. Open takes that lock exclusively to raise the epoch: it waits
// for the commits under way, and every later one sees the new epoch.
package pgstore

import (
	"context"
	"database/sql"
	_ "embed"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gendac/gendac/actors/entity"
)

//go:embed schema.sql
var schema string

// Schema returns the statement that creates the tables and functions. A Store runs it if they are missing. Run it with your own
// migrations if the members' database role may not.
func Schema() string { return schema }

// defaultConnections bounds a pool without a bound of its own, which would open a connection for each busy entity.
const defaultConnections = 16

// A Store is an entity.Store in one PostgreSQL database.
type Store struct {
	db    *sql.DB
	slots chan struct{} // one for each connection that is in use or being dialled

	opened                       *sync.Map // the int64 epoch of each unit's latest Open, by its name
	isDiallingLong, isInspecting atomic.Bool
}

var _ entity.Redactor = (*Store)(nil)

// New returns a store that uses as many connections of db at once as SetMaxOpenConns has allowed, or else 16. Let as many be idle, with
// SetMaxIdleConns. New sends nothing, so the database need not be up. It panics if db is nil.
func New(db *sql.DB) *Store {
	if db == nil {
		panic("pgstore: New(nil): give the result of sql.Open")
	}
	connections := db.Stats().MaxOpenConnections
	if connections == 0 {
		connections = defaultConnections
	}
	return &Store{db: db, slots: make(chan struct{}, connections), opened: &sync.Map{}}
}

// Load implements entity.Store.
func (s *Store) Load(ctx context.Context, of entity.Address) (r entity.Record, err error) {
	err = s.query(ctx, func(rows *sql.Rows) error { return rows.Scan(&r.State, &r.Machine, &r.Version) },
		`SELECT state, machine, version FROM gendac_entity WHERE grp = $1 AND key = $2 AND `+onPrimary, of.Group, bytesOf(of.Key))
	return r, err
}

// Reply implements entity.Store.
func (s *Store) Reply(ctx context.Context, of entity.Address, id string) (value []byte, err error) {
	err = s.query(ctx, func(rows *sql.Rows) error { return rows.Scan(&value) },
		`SELECT value FROM gendac_entity_reply WHERE grp = $1 AND key = $2 AND id = $3 AND `+onPrimary, of.Group, bytesOf(of.Key), bytesOf(id))
	return value, err
}

// Inbox implements entity.Store.
func (s *Store) Inbox(ctx context.Context, q entity.InboxQuery) (page []entity.Message, err error) {
	afterDue, afterRef := int64(-1), int64(0)
	if q.After != nil {
		afterDue, afterRef = microsOf(q.After.Due), numberOf(q.After.Ref)
	}
	scan := func(rows *sql.Rows) error {
		var due, ref int64
		m := entity.Message{To: q.To}
		err := rows.Scan(&due, &ref, &m.From.Group, &m.From.Key, &m.Name, &m.Body)
		m.Due, m.Ref = timeOf(due), strconv.FormatInt(ref, 10)
		page = append(page, m)
		return err
	}
	err = s.query(ctx, scan, `SELECT due, ref, from_grp, from_key, name, body FROM gendac_entity_message
		WHERE grp = $1 AND key = $2 AND due <= $3 AND (due, ref) > ($4, $5) AND `+onPrimary+` ORDER BY due, ref LIMIT $6`,
		q.To.Group, bytesOf(q.To.Key), microsOf(q.Until), afterDue, afterRef, q.Limit)
	return page, err
}

// Due implements entity.Store.
func (s *Store) Due(ctx context.Context, q entity.DueQuery) (page []entity.Wake, err error) {
	afterDue, afterKey := int64(-1), ""
	if q.After != nil {
		afterDue, afterKey = microsOf(q.After.Due), q.After.Key
	}
	scan := func(rows *sql.Rows) error {
		var (
			due int64
			key string
		)
		err := rows.Scan(&due, &key)
		page = append(page, entity.Wake{Due: timeOf(due), Key: key})
		return err
	}
	err = s.query(ctx, scan, `SELECT DISTINCT due, key FROM gendac_entity_message
		WHERE grp = $1 AND due <= $2 AND (due, key) > ($3, $4) AND `+onPrimary+` ORDER BY due, key LIMIT $5`,
		q.Group, microsOf(q.Until), afterDue, bytesOf(afterKey), q.Limit)
	return page, err
}

// forgetAtOnce bounds the replies that one statement erases.
const forgetAtOnce = 1000

// Forget implements entity.Store.
func (s *Store) Forget(ctx context.Context, owner entity.Owner, before time.Time) error {
	for erased := int64(forgetAtOnce); erased == forgetAtOnce; {
		err := s.use(ctx, func(conn *sql.Conn) error {
			done, err := conn.ExecContext(ctx, `DELETE FROM gendac_entity_reply WHERE ctid = ANY (ARRAY(
				SELECT ctid FROM gendac_entity_reply WHERE grp = $1 AND at < $2 ORDER BY at LIMIT $3 FOR UPDATE SKIP LOCKED))`,
				owner.Group, microsOf(before), forgetAtOnce)
			if err == nil {
				erased, err = done.RowsAffected()
			}
			return err
		})
		if err != nil {
			return harmless(err)
		}
	}
	return nil
}

// Redact implements entity.Redactor.
func (s *Store) Redact(ctx context.Context, owner entity.Owner, key string, value []byte) error {
	return harmless(s.use(ctx, func(conn *sql.Conn) error {
		_, err := conn.ExecContext(ctx, `UPDATE gendac_entity_reply SET value = $3 WHERE grp = $1 AND key = $2
			AND EXISTS (SELECT FROM gendac_entity_unit WHERE unit = $4 AND epoch = $5 FOR SHARE)`,
			owner.Group, bytesOf(key), value, owner.Unit, int64(owner.Epoch))
		return err
	}))
}

func (s *Store) query(ctx context.Context, scan func(*sql.Rows) error, query string, args ...any) error {
	return harmless(s.use(ctx, func(conn *sql.Conn) error {
		rows, err := conn.QueryContext(ctx, query, args...)
		if err != nil {
			return err
		}
		defer func() { _ = rows.Close() }() // Err has its error
		for rows.Next() {
			if err := scan(rows); err != nil {
				return fmt.Errorf("a row cannot be read: %w", err)
			}
		}
		return rows.Err()
	}))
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
