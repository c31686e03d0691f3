package pgstore

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/gendac/gendac/actors/entity/storage"
)

// A turn is one call of Commit.
type turn struct {
	owner   storage.Owner
	change  storage.Change
	version int64 // the result; negative if a condition does not hold

	hasMetLock bool // and is being repeated for that
}

// isFenced is the version of a turn whose owner does not have its unit's epoch.
const isFenced = -1

// size estimates the bytes of a turn in a statement.
func (t *turn) size() int {
	const ofRow = 200
	c := &t.change
	size := ofRow*(1+len(c.Replies)+len(c.Done)+len(c.Cancel)+len(c.Put)) + len(c.Record.State) + len(c.Record.Machine)
	for _, r := range c.Replies {
		size += len(r.Value)
	}
	for _, m := range c.Put {
		size += len(m.Body)
	}
	for _, done := range c.Done {
		size += len(done.Message.Proof)
	}
	return size
}

// A turnRow is a turn as gendac_entity_commit_v2 reads it.
type turnRow struct {
	Unit    string `json:"unit"`
	Epoch   int64  `json:"epoch"`
	Group   string `json:"group"`
	Key     []byte `json:"key"`
	Version int64  `json:"version"`
	Write   bool   `json:"write"`
	At      int    `json:"at"`    // where its state begins among the records, from 1
	State   int    `json:"state"` // its length
	Machine int    `json:"machine"`
	Steps   []step `json:"steps,omitempty"` // only for the first schema
}

// impatiently is a condition that always holds. If $4 is true, it keeps the transaction from waiting long for a lock: one turn
// must not hold up the others.
const impatiently = `CASE WHEN $4::boolean THEN set_config('lock_timeout', '100ms', true) <> '' ELSE true END`

const (
	commitTurns = `SELECT gendac_entity_commit_v2($1::text::json, $2, nullif($3::text, 'null')::json) WHERE ` + durably + ` AND ` + impatiently +
		` AND ` + sameMessages

	// commitFormerTurns is for the first schema. Any condition that does not hold raises an error.
	commitFormerTurns = `SELECT string_agg(gendac_entity_commit_v1(unit, epoch, "group", decode(key, 'base64'), version, write,
			substr($2::bytea, at, state), substr($2::bytea, at + state, machine), coalesce(steps, '[]'))::text, ',')
		FROM json_to_recordset($1::text::json)
			AS given (unit text, epoch bigint, "group" text, key text, version bigint, write boolean, at int, state int, machine int, steps jsonb)
		WHERE $3::text = 'null' AND (SELECT ` + durably + ` AND ` + impatiently + ` AND ` + sameFormerMessages + `)`
)

// commitAll stores turns in one transaction. All statements take the locks of units, records and named messages in one order, so that
// they do not deadlock.
func (s *Store) commitAll(ctx context.Context, conn *sql.Conn, turns []*turn) error {
	slices.SortStableFunc(turns, func(a, b *turn) int {
		return cmp.Or(strings.Compare(a.owner.Unit, b.owner.Unit), strings.Compare(a.change.Key, b.change.Key))
	})
	rows, records := rowsOfTurns(turns)
	statement, steps := commitFormerTurns, []step(nil)
	if s.isCurrent.Load() {
		statement, steps = commitTurns, takeSteps(rows)
	}
	rowsText, _ := json.Marshal(rows) // texts, bytes and numbers cannot fail
	stepsText, _ := json.Marshal(steps)
	isPatient, end := s.locks.admit(turns)
	defer end()
	handled, bodies := handledBy(turns)
	var versions sql.Null[string]
	err := conn.QueryRowContext(ctx, statement, string(rowsText), records, string(stepsText), !isPatient, handled, bodies).Scan(&versions)
	switch {
	case err != nil && !errors.Is(err, sql.ErrNoRows):
		return err
	case !versions.Valid:
		return otherMessageError{}
	}
	return noteVersions(turns, strings.Split(versions.V, ","))
}

func rowsOfTurns(turns []*turn) (rows []turnRow, records []byte) {
	rows, records = make([]turnRow, len(turns)), []byte{}
	for i, t := range turns {
		c := t.change
		rows[i] = turnRow{
			Unit: t.owner.Unit, Epoch: int64(t.owner.Epoch), Group: t.owner.Group, Key: bytesOf(c.Key), Version: int64(c.Record.Version),
			Write: c.Write, At: len(records) + 1, State: len(c.Record.State), Machine: len(c.Record.Machine), Steps: stepsOf(t.owner.Group, c),
		}
		records = append(append(records, c.Record.State...), c.Record.Machine...)
	}
	return rows, records
}

// takeSteps moves the steps of all turns into one list. The steps of one receiver, sender and name keep their order.
func takeSteps(rows []turnRow) (steps []step) {
	for i := range rows {
		for _, s := range rows[i].Steps {
			s.Turn = i + 1
			steps = append(steps, s)
		}
		rows[i].Steps = nil
	}
	slices.SortStableFunc(steps, func(a, b step) int {
		return cmp.Or(strings.Compare(a.Group, b.Group), bytes.Compare(a.Key, b.Key),
			strings.Compare(a.FromGroup, b.FromGroup), bytes.Compare(a.FromKey, b.FromKey), bytes.Compare(a.Name, b.Name))
	})
	return steps
}

func noteVersions(turns []*turn, versions []string) (err error) {
	if len(versions) != len(turns) {
		return fmt.Errorf("%d versions have come for %d turns", len(versions), len(turns))
	}
	for i, t := range turns {
		if t.version, err = strconv.ParseInt(versions[i], 10, 64); err != nil {
			return err
		}
	}
	return nil
}
