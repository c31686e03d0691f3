//go:build process && linux

package fence

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/pgstore"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/bench/rig"
)

var (
	firstOwner = storage.Owner{Group: "wallets", Unit: "wallets/1", Epoch: 5}
	annWallet  = entity.Address{Group: "wallets", Key: "ann"}
)

func connect(t *testing.T, source string) *sql.DB {
	t.Helper()
	db, err := sql.Open("pgx", source)
	rig.Check(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func execute(t *testing.T, db *sql.DB, statements ...string) {
	t.Helper()
	for _, statement := range statements {
		if _, err := db.ExecContext(t.Context(), statement); err != nil {
			t.Fatalf("%.100s: %v", statement, err)
		}
	}
}

// begin returns an open transaction that has the locks of a statement.
func begin(t *testing.T, db *sql.DB, statement string) *sql.Tx {
	t.Helper()
	tx, err := db.BeginTx(t.Context(), nil)
	rig.Check(t, err)
	_, err = tx.ExecContext(t.Context(), statement)
	rig.Check(t, err)
	return tx
}

func openAs(t *testing.T, store entity.Store, owner storage.Owner, tenant storage.Tenant) (string, error) {
	return store.Open(storage.WithTenant(t.Context(), tenant), owner)
}

func openWithin(t *testing.T, limit time.Duration, store entity.Store, owner storage.Owner) error {
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	_, err := store.Open(ctx, owner)
	return err
}

func put(ctx context.Context, store entity.Store, owner storage.Owner, key string) error {
	_, err := store.Commit(ctx, owner, storage.Change{Key: key, Write: true, Record: storage.Record{State: []byte("1")}})
	return err
}

func wantError(t *testing.T, err, sentinel error, words string) {
	t.Helper()
	if !errors.Is(err, sentinel) || (err != nil && !strings.Contains(err.Error(), words)) {
		t.Errorf("%v; wanted %v with %q", err, sentinel, words)
	}
}

func TestPostgresAsANeighbour(t *testing.T) {
	t.Parallel()
	source := startPostgres(t)
	for _, test := range []struct {
		name string
		run  func(*testing.T, string)
	}{
		{"a schema refuses another cluster", anotherCluster},
		{"the schema of release 0.4 opens", schemaOfRelease},
		{"a restore", restored},
		{"the grants of the manual are enough", fewGrants},
		{"a role that could store no state", missingGrants},
		{"connections that were made to a read-only server", readOnlyConnections},
		{"a first host that is silent", silentFirstHost},
		{"Open confirms an uncertain commit", stalledReplication}, // last, because it concerns the whole server
	} {
		t.Run(test.name, func(t *testing.T) { test.run(t, source) })
	}
}

func anotherCluster(t *testing.T, source string) {
	db := connect(t, source+" search_path=production")
	execute(t, db, "CREATE SCHEMA production", "CREATE SCHEMA staging")
	production, staging := pgstore.New(db), pgstore.New(connect(t, source+" search_path=staging,production"))
	name, err := openAs(t, production, firstOwner, storage.Tenant{Cluster: 1})
	wantError(t, err, nil, "")

	later := firstOwner
	later.Epoch++
	_, refusal := openAs(t, staging, later, storage.Tenant{Cluster: 2, Knows: []string{name}})
	wantError(t, refusal, entity.ErrUnavailable, "the schema production belongs to another cluster")
	wantError(t, put(t.Context(), staging, later, "ann"), entity.ErrConflict, "")
	wantError(t, put(t.Context(), production, firstOwner, "ann"), nil, "")

	_, handOver, _ := strings.Cut(refusal.Error(), "run: ")
	execute(t, db, handOver)
	wantError(t, put(t.Context(), production, firstOwner, "bob"), entity.ErrConflict, "")
	_, err = openAs(t, production, firstOwner, storage.Tenant{Cluster: 1, Expects: name})
	wantError(t, err, entity.ErrUnavailable, "another cluster")
	earlier := storage.Owner{Group: "wallets", Unit: firstOwner.Unit, Epoch: 1}
	_, err = openAs(t, staging, earlier, storage.Tenant{Cluster: 2})
	wantError(t, errors.Join(err, put(t.Context(), staging, earlier, "bob")), nil, "")
}

// schemaOfRelease loads what pg_dump --inserts has made of examples/shop/postgres at f69c6eb, after a deposit and an order.
func schemaOfRelease(t *testing.T, source string) {
	execute(t, connect(t, source), rig.Read(t, "testdata/f69c6eb.sql"))
	db := connect(t, source+" search_path=shop")
	var name, id string
	err := db.QueryRowContext(t.Context(), `SELECT name, convert_from(id, 'UTF8') FROM gendac_entity_store, gendac_entity_reply WHERE key = 'ann'`).Scan(&name, &id)
	wantError(t, err, nil, "")
	store, owner := pgstore.New(db), storage.Owner{Group: "wallets", Unit: "wallets/1", Epoch: 1 << 60}

	_, err = openAs(t, store, owner, storage.Tenant{Cluster: 2})
	wantError(t, err, entity.ErrUnavailable, "another cluster")
	opened, err1 := openAs(t, store, owner, storage.Tenant{Cluster: 1, Knows: []string{name}})
	record, err2 := store.Load(t.Context(), annWallet)
	reply, err3 := store.Reply(t.Context(), annWallet, id)
	inbox, err4 := store.Inbox(t.Context(), storage.InboxQuery{To: entity.Address{Group: "orders", Key: "o1"}, Until: time.Now().AddDate(200, 0, 0), Limit: 9})
	_, err5 := store.Commit(t.Context(), owner, storage.Change{Key: "ann", Write: true, Record: storage.Record{State: []byte("1"), Version: record.Version}})
	if err := errors.Join(err1, err2, err3, err4, err5); err != nil || opened != name || string(record.State) != "500" || reply == nil || len(inbox) != 1 {
		t.Errorf("%q has %q, the reply %q and the messages %v; %v", opened, record.State, reply, inbox, err)
	}
}

func restored(t *testing.T, source string) {
	db := newSchema(t, source)
	store := pgstore.New(db)
	name, err := openAs(t, store, firstOwner, storage.Tenant{Cluster: 1})
	wantError(t, err, nil, "")
	tenant := storage.Tenant{Cluster: 1, Expects: name}

	execute(t, db, "ALTER TABLE gendac_entity_store RENAME TO dropped")
	_, err = openAs(t, store, firstOwner, tenant)
	wantError(t, err, entity.ErrUnavailable, "are missing")
	execute(t, db, "ALTER TABLE dropped RENAME TO gendac_entity_store", "UPDATE gendac_entity_unit SET epoch = 4 WHERE epoch = 5")
	wantError(t, put(t.Context(), store, firstOwner, "ann"), entity.ErrConflict, "")
	_, err = openAs(t, store, firstOwner, tenant)
	wantError(t, err, entity.ErrWentBack, "wallets/1")
	_, err = openAs(t, store, firstOwner, tenant)
	wantError(t, errors.Join(err, put(t.Context(), store, firstOwner, "ann")), nil, "")
}

func fewGrants(t *testing.T, source string) {
	grants := rig.Find(t, "../../docs/entities/entity-postgres.md", "(?s)```sql\n(GRANT.*?)```")
	admin := connect(t, source+" search_path=production2")
	execute(t, admin, "CREATE SCHEMA production2", "CREATE ROLE shop LOGIN", pgstore.Schema(), strings.ReplaceAll(grants, "production", "production2"))
	store := pgstore.New(connect(t, source+" search_path=production2 user=shop"))
	_, err := openAs(t, store, firstOwner, storage.Tenant{Cluster: 1})
	_, loadErr := store.Load(t.Context(), annWallet)
	err = errors.Join(err, loadErr, put(t.Context(), store, firstOwner, "ann"), store.Redact(t.Context(), firstOwner, "ann", []byte("x")))
	wantError(t, errors.Join(err, store.Forget(t.Context(), firstOwner, time.Now())), nil, "")
}

func missingGrants(t *testing.T, source string) {
	source += " search_path=guarded"
	admin, db := connect(t, source), connect(t, source+" user=clerk")
	execute(t, admin, "CREATE SCHEMA guarded", "CREATE ROLE clerk LOGIN", pgstore.Schema(), "GRANT USAGE ON SCHEMA guarded TO clerk",
		"GRANT ALL ON ALL TABLES IN SCHEMA guarded TO clerk", "GRANT USAGE ON gendac_entity_number TO clerk")
	running := openedBy(t, db, firstOwner)
	for _, grant := range []string{"USAGE ON gendac_entity_number", "INSERT ON gendac_entity", "UPDATE ON gendac_entity"} {
		execute(t, admin, "REVOKE "+grant+" FROM clerk")
		starting := pgstore.New(db)
		wantError(t, openWithin(t, time.Minute, starting, firstOwner), entity.ErrUnavailable, "may not store state")
		wantError(t, openWithin(t, time.Minute, running, firstOwner), nil, "")
		execute(t, admin, "GRANT "+grant+" TO clerk")
		wantError(t, openWithin(t, time.Minute, starting, firstOwner), nil, "")
	}
}

func readOnlyConnections(t *testing.T, source string) {
	db := newSchema(t, source)
	store := openedBy(t, db, firstOwner)
	var conns []*sql.Conn
	for range 8 {
		conn, err := db.Conn(t.Context())
		if err == nil {
			_, err = conn.ExecContext(t.Context(), "SET default_transaction_read_only = on")
		}
		wantError(t, err, nil, "")
		conns = append(conns, conn)
	}
	for _, conn := range conns {
		_ = conn.Close()
	}
	for i := range 20 {
		wantError(t, put(t.Context(), store, firstOwner, fmt.Sprint(i)), nil, "")
	}
	_, err := pgstore.New(connect(t, source+" default_transaction_read_only=on")).Open(t.Context(), firstOwner)
	wantError(t, err, entity.ErrUnavailable, "read-only")
}

// silentFirstHost gives each request less time than the driver spends on the first host.
func silentFirstHost(t *testing.T, source string) {
	silent, err := net.Listen("tcp", "127.0.0.1:0") // it accepts nothing
	rig.Check(t, err)
	defer silent.Close()
	hosts := fmt.Sprintf("port=%d,5432 connect_timeout=2 host=127.0.0.1,", silent.Addr().(*net.TCPAddr).Port)
	execute(t, connect(t, source), "CREATE SCHEMA far")
	store := pgstore.New(connect(t, strings.Replace(source, "host=", hosts, 1)+" search_path=far"))
	patience.Succeeds(t, "the store opens", func() error { return openWithin(t, time.Second, store, firstOwner) })
}

func stalledReplication(t *testing.T, source string) {
	admin, store := connect(t, source), openedBy(t, newSchema(t, source+" synchronous_commit=off"), firstOwner) // which the store overrides
	execute(t, admin, "ALTER SYSTEM SET synchronous_standby_names = 'nobody'", "SELECT pg_reload_conf()")
	key := 0
	patience.Until(t, "a commit that is shown, and was not acknowledged", func() bool {
		key++
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if put(ctx, store, firstOwner, fmt.Sprint(key)) == nil {
			return false
		}
		execute(t, admin, "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
		time.Sleep(100 * time.Millisecond)
		record, _ := store.Load(t.Context(), entity.Address{Group: "wallets", Key: fmt.Sprint(key)})
		return record.Version != 0
	})
	wantError(t, openWithin(t, time.Second, store, firstOwner), entity.ErrUnavailable, "")
	execute(t, admin, "ALTER SYSTEM RESET synchronous_standby_names", "SELECT pg_reload_conf()")
	wantError(t, openWithin(t, time.Minute, store, firstOwner), nil, "")
}
