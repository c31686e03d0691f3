package pgstore

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"strings"
	"testing"

	"github.com/gendac/gendac/actors/entity/storage"
)

// An epochDatabase answers the statements of Open for one unit.
type epochDatabase struct {
	driver.Conn
	driver.Connector
	epoch       int64
	lacksGrants bool
	afterLook   func() // runs once, before the answer of a look arrives
}

func (d *epochDatabase) Connect(context.Context) (driver.Conn, error) { return d, nil }
func (*epochDatabase) Close() error                                   { return nil }

func (d *epochDatabase) QueryContext(_ context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	if strings.Contains(query, "gendac_entity_open_v1") {
		d.epoch = args[1].Value.(int64)
		return onlyRow{"store"}, nil
	}
	seen := onlyRow{"store", "public", nil, true, d.epoch, true, true, !d.lacksGrants}
	if after := d.afterLook; after != nil {
		d.afterLook = nil
		after()
	}
	return seen, nil
}

type onlyRow []driver.Value

func (r onlyRow) Columns() []string { return make([]string, len(r)) }
func (onlyRow) Close() error        { return nil }

func (r onlyRow) Next(into []driver.Value) error {
	copy(into, r)
	return nil
}

func TestOnlyTheFirstOpenNeedsTheGrantsToStoreState(t *testing.T) {
	database := &epochDatabase{epoch: 1}
	db := sql.OpenDB(database)
	defer db.Close() //nolint:errcheck // the test has ended
	store := New(db)
	for i, step := range []struct {
		lacksGrants bool
		want        error
	}{{true, errNoGrants}, {true, errNoGrants}, {false, nil}, {true, nil}} {
		database.lacksGrants = step.lacksGrants
		if _, err := store.Open(t.Context(), storage.Owner{Group: "tills", Unit: "tills/1", Epoch: 1}); !errors.Is(err, step.want) {
			t.Errorf("step %d: got %v, want %v", i, err, step.want)
		}
	}
}

func TestAnOpenThatIsOvertakenReportsNoLoss(t *testing.T) {
	database := &epochDatabase{epoch: 1}
	db := sql.OpenDB(database)
	defer db.Close() //nolint:errcheck // the test has ended
	store := New(db)
	open := func(want error) {
		if _, err := store.Open(t.Context(), storage.Owner{Group: "tills", Unit: "tills/1", Epoch: 2}); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
	database.afterLook = func() { open(nil) }
	open(nil)
	database.epoch = 1 // a restore
	open(storage.ErrWentBack)
}
