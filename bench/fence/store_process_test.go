//go:build process && linux

package fence

import (
	"crypto/rand"
	"database/sql"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/pgstore"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/bench/rig"
)

// newSchema returns a pool whose connections use an empty schema.
func newSchema(t *testing.T, source string) *sql.DB {
	t.Helper()
	name := "s" + strings.ToLower(rand.Text())
	db := connect(t, source+" search_path="+name)
	db.SetMaxIdleConns(16)
	execute(t, db, "CREATE SCHEMA "+name)
	return db
}

func TestPostgresIsAStoreOfEntities(t *testing.T) {
	source, crash := startCrashablePostgres(t)
	for name, options := range map[string]string{"read committed": "", "serializable": " default_transaction_isolation=serializable"} {
		t.Run(name, func(t *testing.T) {
			storetest.Test(t, func(t *testing.T) entity.Store { return pgstore.New(newSchema(t, source+options)) })
		})
	}
	t.Run("members create the tables at once", func(t *testing.T) { openAtOnce(t, source) })
	t.Run("Open waits for a commit under way", func(t *testing.T) { openWaits(t, newSchema(t, source)) })

	store, owner, ann := pgstore.New(newSchema(t, source)), storage.Owner{Group: "g", Unit: "g", Epoch: 1}, entity.Address{Group: "g", Key: "ann"}
	_, opened := store.Open(t.Context(), owner)
	version, err := store.Commit(t.Context(), owner, storage.Change{Key: ann.Key, Write: true, Record: storage.Record{State: []byte("1")}})
	rig.Check(t, errors.Join(opened, err))
	crash(func() {
		if _, err := store.Load(t.Context(), ann); !errors.Is(err, entity.ErrUnavailable) {
			t.Errorf("a read while the server is down: %v", err)
		}
		_, err := store.Commit(t.Context(), owner, storage.Change{Key: ann.Key, Write: true, Record: storage.Record{Version: version}})
		if !errors.Is(err, entity.ErrUnavailable) {
			t.Errorf("a commit while the server is down: %v", err)
		}
	})
	if r, err := store.Load(t.Context(), ann); err != nil || r.Version != version {
		t.Errorf("after the crash: %+v, %v", r, err)
	}
}

func openAtOnce(t *testing.T, source string) {
	db := newSchema(t, source)
	var names [6]string
	atOnce(len(names), func(i int) {
		name, err := pgstore.New(db).Open(t.Context(), storage.Owner{Group: "g", Unit: "g", Epoch: 1})
		wantError(t, err, nil, "")
		names[i] = name
	})
	other, err := pgstore.New(newSchema(t, source)).Open(t.Context(), storage.Owner{Group: "g", Unit: "g", Epoch: 1})
	for _, name := range names {
		if name != names[0] || name == other || err != nil {
			t.Fatalf("one store is called %q, another %q, %v", names, other, err)
		}
	}
}

// openWaits holds a commit up after it has checked its epoch. The successor must not get in before it.
func openWaits(t *testing.T, db *sql.DB) {
	former, successor := storage.Owner{Group: "g", Unit: "g", Epoch: 1}, storage.Owner{Group: "g", Unit: "g", Epoch: 2}
	store := openedBy(t, db, former)
	obstacle := begin(t, db, "LOCK gendac_entity")
	committed := make(chan error)
	go func() { committed <- put(t.Context(), store, former, "ann") }()
	rig.Patience{Within: time.Minute, Every: time.Millisecond}.Until(t, "the commit waits", func() bool {
		return numberFrom(t, db, "SELECT count(*) FROM pg_locks WHERE NOT granted") > 0
	})
	if err := openWithin(t, 300*time.Millisecond, store, successor); !errors.Is(err, entity.ErrUnavailable) {
		t.Errorf("the successor opens before the commit has ended: %v", err)
	}
	wantError(t, errors.Join(obstacle.Rollback(), <-committed), nil, "")
}

func TestTheSchemaIsRunAgainWithoutWaiting(t *testing.T) {
	t.Parallel()
	db := newSchema(t, startPostgres(t))
	execute(t, db, pgstore.Schema())
	others := begin(t, db, "SELECT FROM gendac_entity_states, gendac_entity_messages; "+
		"LOCK gendac_entity, gendac_entity_unit, gendac_entity_reply, gendac_entity_message IN ROW EXCLUSIVE MODE")
	execute(t, db, "SET lock_timeout = '1s'; "+pgstore.Schema())
	rig.Check(t, others.Rollback())
}

func TestViewsShowKeysAndStateAsText(t *testing.T) {
	t.Parallel()
	db := newSchema(t, startPostgres(t))
	store, owner := pgstore.New(db), storage.Owner{Group: "wallets", Unit: "wallets", Epoch: 1}
	_, err := store.Open(t.Context(), owner)
	for key, state := range map[string]string{"ann": `{"Cents":5,"Note":"\u0000\u0000\\u0000"}`, "bø": "\x00v2\n[1]", "c\xff": "\x08\x01"} {
		reminder := storage.Message{To: entity.Address{Group: "orders", Key: key}, Name: "n", Due: time.Unix(1e9, 0)}
		_, committed := store.Commit(t.Context(), owner, storage.Change{Key: key, Write: true, Record: storage.Record{State: []byte(state)}, Put: []storage.Message{reminder}})
		err = errors.Join(err, committed)
	}
	wantError(t, err, nil, "")
	execute(t, db, "DROP VIEW gendac_entity_states", pgstore.Schema())
	for query, want := range map[string]string{
		`SELECT string_agg(concat(key, '=', state), ' ' ORDER BY key_bytes) FROM gendac_entity_states`:        `ann={"Cents":5,"Note":"\ufffd\ufffd\\u0000"} bø=[1] c\377=`,
		`SELECT state->>'Cents' FROM gendac_entity_states WHERE grp = 'wallets' AND key_bytes = 'ann'`:        "5",
		`SELECT concat(name, ' ', extract(epoch FROM due)::int) FROM gendac_entity_messages WHERE key = 'bø'`: "n 1000000000",
	} {
		var got string
		if err := db.QueryRowContext(t.Context(), query).Scan(&got); err != nil || got != want {
			t.Errorf("%s: %q, %v; wanted %q", query, got, err, want)
		}
	}
}
