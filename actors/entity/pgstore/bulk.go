package pgstore

import (
	"context"
	"database/sql"
	"encoding/json"
	"strconv"
	"sync"

	"github.com/gendac/gendac/actors/entity/storage"
)

var _ storage.ReplyLister = (*Store)(nil)

// Keys implements storage.BulkStore.
func (s *Store) Keys(ctx context.Context, q storage.KeyQuery) (page []string, err error) {
	scan := func(rows *sql.Rows) (key string, err error) {
		err = rows.Scan(&key)
		return key, err
	}
	return query(ctx, s, scan, `SELECT key FROM (
			SELECT key FROM gendac_entity WHERE grp = $1 AND key >= $2 AND `+onPrimary+` ORDER BY key LIMIT $4
		) page WHERE substr(key, 1, length($3::bytea)) = $3::bytea ORDER BY key`,
		q.Group, bytesOf(max(q.From, q.Prefix)), bytesOf(q.Prefix), q.Limit)
}

const messageColumns = `key, due, ref, from_grp, from_key, name, body`

func scanMessage(rows *sql.Rows, group string) (storage.Message, error) {
	var due, ref int64
	m := storage.Message{To: storage.Address{Group: group}}
	err := rows.Scan(&m.To.Key, &due, &ref, &m.From.Group, &m.From.Key, &m.Name, &m.Body)
	m.Due, m.Ref = timeOf(due), strconv.FormatInt(ref, 10)
	return m, err
}

// Messages implements storage.BulkStore.
func (s *Store) Messages(ctx context.Context, q storage.MessageQuery) (page []storage.Message, err error) {
	afterKey, afterDue, afterRef := "", int64(-1), int64(0)
	if q.After != nil {
		afterKey, afterDue, afterRef = q.After.To.Key, microsOf(q.After.Due), numberOf(q.After.Ref)
	}
	scan := func(rows *sql.Rows) (storage.Message, error) { return scanMessage(rows, q.Group) }
	return query(ctx, s, scan, `SELECT `+messageColumns+` FROM gendac_entity_message
		WHERE grp = $1 AND (key, due, ref) > ($2, $3, $4) AND `+onPrimary+` ORDER BY key, due, ref LIMIT $5`,
		q.Group, bytesOf(afterKey), afterDue, afterRef, q.Limit)
}

// Replies implements storage.ReplyLister.
func (s *Store) Replies(ctx context.Context, q storage.ReplyQuery) (page []storage.Item, err error) {
	afterAt, afterKey, afterID := int64(-1), "", ""
	if q.After != nil {
		afterAt, afterKey, afterID = microsOf(q.After.Reply.At), q.After.Of.Key, q.After.Reply.ID
	}
	scan := func(rows *sql.Rows) (storage.Item, error) {
		var at int64
		item := storage.Item{Of: storage.Address{Group: q.Group}, Kind: storage.ReplyItem}
		err := rows.Scan(&at, &item.Of.Key, &item.Reply.ID)
		item.Reply.At = timeOf(at)
		return item, err
	}
	return query(ctx, s, scan, `SELECT at, key, id FROM gendac_entity_reply
		WHERE grp = $1 AND at >= $2 AND at < $3 AND (at, key, id) > ($4, $5, $6) AND `+onPrimary+` ORDER BY at, key, id LIMIT $7`,
		q.Group, max(microsOf(q.From), afterAt), microsOf(q.Before), afterAt, bytesOf(afterKey), bytesOf(afterID), q.Limit)
}

// Export implements storage.BulkStore. It reads in one transaction, which takes no lock of a row.
func (s *Store) Export(ctx context.Context, groups []string, yield func(storage.Item) error) error {
	var (
		yielding    sync.Mutex
		hasReturned bool
	)
	defer func() {
		yielding.Lock()
		defer yielding.Unlock()
		hasReturned = true
	}()
	untilReturn := func(item storage.Item) error { // a statement that was given up may still get rows
		yielding.Lock()
		defer yielding.Unlock()
		if hasReturned {
			return context.Cause(ctx)
		}
		return yield(item)
	}
	return harmless(s.use(ctx, func(conn *sql.Conn) error {
		tx, err := conn.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelRepeatableRead, ReadOnly: true})
		if err != nil {
			return err
		}
		defer func() { _ = tx.Rollback() }() // it has written nothing
		if _, err := tx.ExecContext(ctx, `SELECT WHERE `+onPrimary); err != nil {
			return err
		}
		for _, group := range groups {
			e := export{tx: tx, group: group, yield: untilReturn}
			for _, part := range []func(context.Context) error{e.records, e.replies, e.inboxes} {
				if err := part(ctx); err != nil {
					return err
				}
			}
		}
		return nil
	}))
}

// An export reads the items of one group.
type export struct {
	tx    *sql.Tx
	group string
	yield func(storage.Item) error
}

func (e export) each(ctx context.Context, query string, row func(*sql.Rows) error) error {
	rows, err := e.tx.QueryContext(ctx, query, e.group)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }() // Err has its error
	for rows.Next() {
		if err := row(rows); err != nil {
			return err
		}
	}
	return rows.Err()
}

func (e export) records(ctx context.Context) error {
	return e.each(ctx, `SELECT key, state, machine, version FROM gendac_entity WHERE grp = $1`, func(rows *sql.Rows) error {
		item := storage.Item{Of: storage.Address{Group: e.group}, Kind: storage.RecordItem}
		if err := rows.Scan(&item.Of.Key, &item.Record.State, &item.Record.Machine, &item.Record.Version); err != nil {
			return err
		}
		return e.yield(item)
	})
}

func (e export) replies(ctx context.Context) error {
	return e.each(ctx, `SELECT key, id, value, at FROM gendac_entity_reply WHERE grp = $1`, func(rows *sql.Rows) error {
		var at int64
		item := storage.Item{Of: storage.Address{Group: e.group}, Kind: storage.ReplyItem}
		if err := rows.Scan(&item.Of.Key, &item.Reply.ID, &item.Reply.Value, &at); err != nil {
			return err
		}
		item.Reply.At = timeOf(at)
		return e.yield(item)
	})
}

func (e export) inboxes(ctx context.Context) error {
	var item storage.Item
	end := func() error {
		if len(item.Inbox) == 0 {
			return nil
		}
		return e.yield(item)
	}
	err := e.each(ctx, `SELECT `+messageColumns+` FROM gendac_entity_message WHERE grp = $1 ORDER BY key, due, ref`, func(rows *sql.Rows) error {
		m, err := scanMessage(rows, e.group)
		if err == nil && m.To != item.Of {
			err = end()
			item = storage.Item{Of: m.To, Kind: storage.InboxItem}
		}
		item.Inbox = append(item.Inbox, m)
		return err
	})
	if err != nil {
		return err
	}
	return end()
}

// fenced is a condition that fails unless the unit $1 has the epoch $2. It commits a change of nothing, and so takes the lock of a commit.
const fenced = `(SELECT gendac_entity_commit_v1($1, $2, '/', '', 0, false, '', '', '[]')) = 0 AND ` + durably

// given makes rows of the JSON in $3.
const given = `(SELECT n, r->>'group' AS grp, decode(r->>'key', 'base64') AS key, r->>'fromGroup' AS from_grp,
		decode(r->>'fromKey', 'base64') AS from_key, decode(r->>'name', 'base64') AS name, decode(r->>'body', 'base64') AS body,
		decode(r->>'machine', 'base64') AS machine, (r->>'at')::bigint AS at
	FROM jsonb_array_elements($3::text::jsonb) WITH ORDINALITY AS given (r, n)) g`

// The statements of an import, in their order.
const (
	eraseRecords = iota
	putRecords
	eraseReplies
	putReplies
	eraseInboxes
	putMessages
)

var importStatements = [...]string{
	eraseRecords: `DELETE FROM gendac_entity e USING ` + given + ` WHERE e.grp = g.grp AND e.key = g.key AND ` + fenced,
	putRecords: `INSERT INTO gendac_entity SELECT grp, key, body, machine, nextval('gendac_entity_number') FROM ` + given + ` WHERE ` + fenced + `
		ON CONFLICT (grp, key) DO UPDATE SET state = excluded.state, machine = excluded.machine, version = excluded.version`,
	eraseReplies: `DELETE FROM gendac_entity_reply e USING ` + given + ` WHERE e.grp = g.grp AND e.key = g.key AND e.id = g.name AND ` + fenced,
	putReplies: `INSERT INTO gendac_entity_reply SELECT grp, key, name, body, at FROM ` + given + ` WHERE ` + fenced + `
		ON CONFLICT (grp, key, id) DO UPDATE SET value = excluded.value, at = excluded.at`,
	eraseInboxes: `DELETE FROM gendac_entity_message e USING ` + given + ` WHERE e.grp = g.grp AND e.key = g.key AND ` + fenced,
	putMessages: `INSERT INTO gendac_entity_message SELECT grp, key, at, nextval('gendac_entity_number'), from_grp, from_key, name, body
		FROM ` + given + ` WHERE ` + fenced + ` ORDER BY n`,
}

// An importRow is a row of given.
type importRow struct {
	Group     string `json:"group"`
	Key       []byte `json:"key"`
	FromGroup string `json:"fromGroup"`
	FromKey   []byte `json:"fromKey"`
	Name      []byte `json:"name"` // or the id of a reply
	Body      []byte `json:"body"` // or the state, or the value of a reply
	Machine   []byte `json:"machine"`
	At        int64  `json:"at"`
}

// rowsOf returns the rows for each statement.
func rowsOf(items []storage.Item) (rows [len(importStatements)][]importRow) {
	for _, item := range items {
		row, statement := importRow{Group: item.Of.Group, Key: bytesOf(item.Of.Key)}, eraseInboxes
		switch item.Kind {
		case storage.RecordItem:
			row.Body, row.Machine, statement = bytesOf(item.Record.State), bytesOf(item.Record.Machine), putRecords
			if len(row.Body) == 0 && len(row.Machine) == 0 {
				statement = eraseRecords
			}
		case storage.ReplyItem:
			row.Name, row.Body, row.At, statement = bytesOf(item.Reply.ID), item.Reply.Value, microsOf(item.Reply.At), putReplies
			if len(row.Body) == 0 {
				statement = eraseReplies
			}
		case storage.InboxItem:
			for _, m := range item.Inbox {
				rows[putMessages] = append(rows[putMessages], importRow{
					Group: row.Group, Key: row.Key, FromGroup: m.From.Group, FromKey: bytesOf(m.From.Key),
					Name: bytesOf(m.Name), Body: bytesOf(m.Body), At: microsOf(m.Due),
				})
			}
		}
		rows[statement] = append(rows[statement], row)
	}
	return rows
}

// Import implements storage.BulkStore.
func (s *Store) Import(ctx context.Context, owner storage.Owner, items []storage.Item) error {
	for statement, rows := range rowsOf(items) {
		if len(rows) == 0 {
			continue
		}
		text, err := json.Marshal(rows)
		if err != nil {
			return harmless(err)
		}
		if _, err := s.execFenced(ctx, owner, importStatements[statement], string(text)); err != nil {
			return err
		}
	}
	return nil
}

// purgeAtOnce bounds the rows that one statement erases.
const purgeAtOnce = 10_000

// Purge implements storage.BulkStore.
func (s *Store) Purge(ctx context.Context, owner storage.Owner, group string) error {
	for _, table := range []string{"gendac_entity_message", "gendac_entity_reply", "gendac_entity"} {
		statement := `DELETE FROM ` + table + ` WHERE ctid = ANY (ARRAY(SELECT ctid FROM ` + table + ` WHERE grp = $3 LIMIT $4)) AND ` + fenced
		for erased := int64(1); erased > 0; {
			var err error
			if erased, err = s.execFenced(ctx, owner, statement, group, purgeAtOnce); err != nil {
				return err
			}
		}
	}
	return nil
}

// execFenced runs a statement that has the condition fenced. Its further arguments begin with $3.
func (s *Store) execFenced(ctx context.Context, owner storage.Owner, statement string, args ...any) (int64, error) {
	var rows int64
	err := s.use(ctx, func(conn *sql.Conn) error {
		done, err := conn.ExecContext(ctx, statement, append([]any{owner.Unit, int64(owner.Epoch)}, args...)...)
		if err == nil {
			rows, err = done.RowsAffected()
		}
		return err
	})
	if err != nil {
		return 0, harmless(err)
	}
	return rows, nil
}
