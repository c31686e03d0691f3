package pgstore

import (
	"context"
	"database/sql"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/gendac/gendac/actors/entity/storage"
)

// A read is a request as gendac_entity_read_v1 reads it, and its result.
type read struct {
	Number int    `json:"n"`
	Of     string `json:"of"`
	Group  string `json:"group"`
	Key    []byte `json:"key"`
	ID     []byte `json:"id"`
	Until  int64  `json:"until"`
	Due    int64  `json:"due"` // with Ref or Key, the end of the previous page
	Ref    int64  `json:"ref"`
	Limit  int    `json:"limit"`

	rows []row
}

// A row has the columns of a message. A record has its version in ref, its machine in name and its state in body. A reply has its value in
// body, and a storage.Wake its key in fromKey.
type row struct {
	due, ref           int64
	fromGroup, fromKey string
	name, body         []byte
}

func (r *row) scan(rows *sql.Rows) (number int, err error) {
	err = rows.Scan(&number, &r.due, &r.ref, &r.fromGroup, &r.fromKey, &r.name, &r.body)
	return number, err
}

// Load implements storage.Store.
func (s *Store) Load(ctx context.Context, of storage.Address) (storage.Record, error) {
	rows, err := s.read(ctx, &read{Of: "record", Group: of.Group, Key: bytesOf(of.Key)})
	if len(rows) == 0 {
		return storage.Record{}, err
	}
	return storage.Record{State: rows[0].body, Machine: rows[0].name, Version: uint64(rows[0].ref)}, nil
}

// Reply implements storage.Store.
func (s *Store) Reply(ctx context.Context, of storage.Address, id string) ([]byte, error) {
	rows, err := s.read(ctx, &read{Of: "reply", Group: of.Group, Key: bytesOf(of.Key), ID: bytesOf(id)})
	if len(rows) == 0 {
		return nil, err
	}
	return rows[0].body, nil
}

// ReplyIDs implements storage.IDLister. In a schema without the function for that, it lists nothing, until Schema has been run again.
func (s *Store) ReplyIDs(ctx context.Context, of storage.Address, limit int) (ids []string, isAll bool, err error) {
	if !s.listsIDs.Load() {
		return nil, false, nil
	}
	const usualID = 32 // bytes
	r := &read{Group: of.Group, Key: bytesOf(of.Key), Limit: limit + 1}
	if err := s.listings.do(ctx, r, len(r.Key)+limit*usualID); err != nil {
		return nil, false, harmless(err)
	}
	if len(r.rows) == 0 {
		return nil, true, nil
	}
	for rest := r.rows[0].body; len(rest) > 0; {
		end := lengthBytes + int(binary.BigEndian.Uint32(rest))
		ids, rest = append(ids, string(rest[lengthBytes:end])), rest[end:]
	}
	return ids, len(ids) <= limit, nil
}

// Inbox implements storage.Store.
func (s *Store) Inbox(ctx context.Context, q storage.InboxQuery) (page []storage.Message, err error) {
	r := &read{Of: "inbox", Group: q.To.Group, Key: bytesOf(q.To.Key), Until: microsOf(q.Until), Due: -1, Limit: q.Limit}
	if q.After != nil {
		r.Due, r.Ref = microsOf(q.After.Due), numberOf(q.After.Ref)
	}
	rows, err := s.read(ctx, r)
	for _, m := range rows {
		page = append(page, storage.Message{
			From: storage.Address{Group: m.fromGroup, Key: m.fromKey}, To: q.To, Name: string(m.name),
			Due: timeOf(m.due), Body: m.body, Ref: strconv.FormatInt(m.ref, 10), Proof: string(m.body),
		})
	}
	return page, err
}

// Due implements storage.Store.
func (s *Store) Due(ctx context.Context, q storage.DueQuery) (page []storage.Wake, err error) {
	r := &read{Of: "due", Group: q.Group, Key: []byte{}, Until: microsOf(q.Until), Due: -1, Limit: q.Limit}
	if q.After != nil {
		r.Due, r.Key = microsOf(q.After.Due), bytesOf(q.After.Key)
	}
	rows, err := s.read(ctx, r)
	for _, wake := range rows {
		page = append(page, storage.Wake{Due: timeOf(wake.due), Key: wake.fromKey})
	}
	return page, err
}

func (s *Store) read(ctx context.Context, r *read) ([]row, error) {
	if !s.isCurrent.Load() {
		return s.readFormer(ctx, r)
	}
	if err := s.reads.do(ctx, r, len(r.Key)+len(r.ID)); err != nil {
		return nil, harmless(err)
	}
	return r.rows, nil
}

func readAll(ctx context.Context, conn *sql.Conn, reads []*read) error {
	return answerAll(ctx, conn, `SELECT * FROM gendac_entity_read_v1($1::text::json) WHERE `+onPrimary, reads)
}

// lengthBytes is the size of what int4send makes.
const lengthBytes = 4

// listAll gives a key one row, whose body has each id behind its length. A row for each id would cost more than the call that it serves.
func listAll(ctx context.Context, conn *sql.Conn, reads []*read) error {
	return answerAll(ctx, conn, `SELECT o_read, 0, 0, '', '', '', string_agg(int4send(length(o_name)) || o_name, '')
		FROM gendac_entity_ids_v1($1::text::json) WHERE `+onPrimary+` GROUP BY o_read`, reads)
}

func answerAll(ctx context.Context, conn *sql.Conn, statement string, reads []*read) error {
	for i, r := range reads {
		r.Number, r.rows = i, nil
	}
	text, _ := json.Marshal(reads) // texts, bytes and numbers cannot fail
	rows, err := conn.QueryContext(ctx, statement, string(text))
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }() // Err has its error
	for rows.Next() {
		var found row
		number, err := found.scan(rows)
		if err != nil {
			return fmt.Errorf("a row cannot be read: %w", err)
		}
		reads[number].rows = append(reads[number].rows, found)
	}
	return rows.Err()
}

// readFormer is for the first schema, where each read is a statement.
func (s *Store) readFormer(ctx context.Context, r *read) ([]row, error) {
	statement, args := r.formerQuery()
	scan := func(rows *sql.Rows) (found row, err error) {
		_, err = found.scan(rows)
		return found, err
	}
	return query(ctx, s, scan, statement, append([]any{r.Group, r.Key}, args...)...)
}

// formerQuery returns a query whose first arguments are the group and the key, and its other arguments.
func (r *read) formerQuery() (query string, args []any) {
	switch r.Of {
	case "record":
		return `SELECT 0, 0, version, '', '', machine, state FROM gendac_entity WHERE grp = $1 AND key = $2 AND ` + onPrimary, nil
	case "reply":
		return `SELECT 0, 0, 0, '', '', '', value FROM gendac_entity_reply WHERE grp = $1 AND key = $2 AND id = $3 AND ` + onPrimary, []any{r.ID}
	case "inbox":
		return `SELECT 0, due, ref, from_grp, from_key, name, body FROM gendac_entity_message
			WHERE grp = $1 AND key = $2 AND due <= $3 AND (due, ref) > ($4, $5) AND ` + onPrimary + ` ORDER BY due, ref LIMIT $6`,
			[]any{r.Until, r.Due, r.Ref, r.Limit}
	}
	return `SELECT DISTINCT ON (due, key) 0, due, 0, '', key, '', '' FROM gendac_entity_message
		WHERE grp = $1 AND due <= $3 AND (due, key) > ($4, $2) AND ` + onPrimary + ` ORDER BY due, key LIMIT $5`, []any{r.Until, r.Due, r.Limit}
}
