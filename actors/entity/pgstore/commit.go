package pgstore

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gendac/gendac/actors/entity/storage"
)

// A step is a part of a change beside its record, as the schema's functions read it.
type step struct {
	Turn      int    `json:"turn"` // from 1
	Do        string `json:"do"`
	Group     string `json:"group"`
	Key       []byte `json:"key"`
	FromGroup string `json:"fromGroup"`
	FromKey   []byte `json:"fromKey"`
	Name      []byte `json:"name"` // or the id of a reply
	Body      []byte `json:"body"`
	At        int64  `json:"at"`
	Ref       int64  `json:"ref"`
	Again     int64  `json:"again"`
}

func stepOf(do string, m storage.Message) step {
	return step{
		Do: do, Group: m.To.Group, Key: bytesOf(m.To.Key), FromGroup: m.From.Group, FromKey: bytesOf(m.From.Key), Name: bytesOf(m.Name),
		At: microsOf(m.Due), Ref: numberOf(m.Ref),
	}
}

func stepsOf(group string, c storage.Change) []step {
	steps := []step{}
	for _, r := range c.Replies {
		steps = append(steps, step{Do: "remember", Group: group, Key: bytesOf(c.Key), Name: bytesOf(r.ID), Body: bytesOf(r.Value), At: microsOf(r.At)})
	}
	for _, done := range c.Done {
		s := stepOf("erase", done.Message)
		if !done.Again.IsZero() {
			s.Do, s.Again = "move", microsOf(done.Again)
		}
		steps = append(steps, s)
	}
	for _, m := range c.Cancel {
		steps = append(steps, stepOf("cancel", m))
	}
	for _, m := range c.Put {
		s := stepOf("put", m)
		s.Body = bytesOf(m.Body)
		steps = append(steps, s)
	}
	return steps
}

// durably is a condition that always holds. It makes its transaction wait for the disk and for a synchronous standby, whatever the
// database's or the role's default is.
const durably = `CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') THEN set_config('synchronous_commit', 'on', true) <> '' ELSE true END`

// Commit implements storage.Store.
func (s *Store) Commit(ctx context.Context, owner storage.Owner, c storage.Change) (version uint64, err error) {
	if !c.Write {
		c.Record.State, c.Record.Machine = nil, nil
	}
	t := &turn{owner: owner, change: c}
	err = s.commits.do(ctx, t, t.size())
	err = s.locks.retry(ctx, err, func() error {
		t.hasMetLock = true
		return s.commits.alone(ctx, t)
	})
	switch {
	case errors.Is(err, errNotSent) || isRolledBack(sqlState(err)):
		return 0, harmless(err)
	case err != nil:
		return 0, fmt.Errorf("pgstore: PostgreSQL has not answered the commit: %w", err)
	case t.version == isFenced:
		return 0, fmt.Errorf("%w: PostgreSQL: %s does not have the epoch %d", storage.ErrConflict, owner.Unit, owner.Epoch)
	case t.version < 0:
		return 0, fmt.Errorf("%w: PostgreSQL: the record no longer has the version %d", storage.ErrConflict, c.Record.Version)
	}
	return uint64(t.version), nil
}

// Codes of SQLSTATE.
const (
	conflict             = "GD001" // raised by the functions of the schema
	serializationFailure = "40001"
	completionUnknown    = "40003"
	deadlock             = "40P01"
	undefinedTable       = "42P01"
	divisionByZero       = "22012"
	readOnlyTransaction  = "25006"
	limitExceeded        = "54000"
	lockNotAvailable     = "55P03"
)

// refusals are the classes of SQLSTATE with which a server refuses a statement. Others, such as a shutdown, may come after its commit.
var refusals = []string{"22", "23", "25", "28", "3F", "40", "42", "53", "54", "55", "GD"}

func isRolledBack(state string) bool {
	return len(state) == len(conflict) && state != completionUnknown && slices.Contains(refusals, state[:2])
}

func sqlState(err error) string {
	var coded interface{ SQLState() string }
	if errors.As(err, &coded) {
		return coded.SQLState()
	}
	return ""
}

// harmless gives the sentinel of storage.Store to an error that has changed no record.
func harmless(err error) error {
	switch state := sqlState(err); {
	case err == nil:
		return nil
	case state == conflict:
		return fmt.Errorf("%w: PostgreSQL: %w", storage.ErrConflict, err)
	case state == limitExceeded:
		return fmt.Errorf("%w: PostgreSQL: %w", storage.ErrTooLarge, err)
	}
	return fmt.Errorf("%w: PostgreSQL: %w", storage.ErrUnavailable, err)
}
