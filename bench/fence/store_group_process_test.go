//go:build process && linux

package fence

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/actors/entity/pgstore"
	"github.com/gendac/gendac/actors/entity/storage"
	"github.com/gendac/gendac/actors/entity/storetest"
	"github.com/gendac/gendac/bench/rig"
)

// newFormerSchema returns a pool whose schema has only the functions of release 0.4.
func newFormerSchema(t *testing.T, source string) *sql.DB {
	db := newSchema(t, source)
	execute(t, db, pgstore.Schema(), "DROP FUNCTION gendac_entity_commit_v2, gendac_entity_read_v1, gendac_entity_ids_v1")
	return db
}

//check:release it keeps a core busy
func TestPostgresUnderManyCallers(t *testing.T) {
	t.Parallel()
	source := startPostgres(t)
	t.Run("the functions of release 0.4 make a store", func(t *testing.T) {
		storetest.Test(t, func(t *testing.T) entity.Store { return pgstore.New(newFormerSchema(t, source)) })
	})
	for name, schema := range map[string]func(*testing.T, string) *sql.DB{"of today": newSchema, "of release 0.4": newFormerSchema} {
		t.Run("each turn has its own outcome, in a schema "+name, func(t *testing.T) { ownOutcomes(t, schema(t, source)) })
		t.Run("a lost message is not taken for a new one, in a schema "+name, func(t *testing.T) { reusedReferences(t, schema(t, source)) })
		t.Run("a locked row holds up no other, in a schema "+name, func(t *testing.T) { lockedRow(t, schema(t, source)) })
	}
	t.Run("four connections of any pool", func(t *testing.T) { fewConnections(t, source) })
	t.Run("a pool of one is shared with the program", func(t *testing.T) { poolOfOne(t, newSchema(t, source)) })
	t.Run("a burst after a quiet night", func(t *testing.T) { burst(t, newSchema(t, source)) })
}

func openedBy(t *testing.T, db *sql.DB, owners ...storage.Owner) *pgstore.Store {
	t.Helper()
	store := pgstore.New(db)
	for _, owner := range owners {
		_, err := store.Open(t.Context(), owner)
		rig.Check(t, err)
	}
	return store
}

func atOnce(n int, f func(i int)) {
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { f(i) })
	}
	all.Wait()
}

func numberFrom(t *testing.T, db *sql.DB, query string) (n int) {
	t.Helper()
	rig.Check(t, db.QueryRowContext(t.Context(), query).Scan(&n))
	return n
}

// ownOutcomes has every fourth turn break a condition. Nothing of it may be stored, and all of the others.
func ownOutcomes(t *testing.T, db *sql.DB) {
	const turns = 200
	other, fenced := storage.Owner{Group: "wallets", Unit: "wallets/2", Epoch: 4}, firstOwner
	fenced.Epoch--
	store := openedBy(t, db, firstOwner, other)
	for name, spoil := range map[string]func(*storage.Owner, *storage.Change){
		"none":    nil,
		"epoch":   func(o *storage.Owner, _ *storage.Change) { *o = fenced },
		"unit":    func(o *storage.Owner, _ *storage.Change) { o.Unit = "wallets/3" },
		"version": func(_ *storage.Owner, c *storage.Change) { c.Record.Version = 1 << 50 },
		"message": func(_ *storage.Owner, c *storage.Change) {
			c.Done = []storage.Handled{{Message: storage.Message{To: annWallet, Ref: "1"}}}
		},
	} {
		atOnce(turns, func(i int) {
			self, owner := entity.Address{Group: "wallets", Key: fmt.Sprint(name, i)}, []storage.Owner{firstOwner, other}[i%2]
			change := storage.Change{
				Key: self.Key, Write: true, Record: storage.Record{State: []byte(self.Key), Machine: []byte(name)},
				Replies: []storage.Reply{{ID: "id", Value: []byte(self.Key), At: time.Now()}}, Put: []storage.Message{{From: self, To: self, Body: []byte(self.Key)}},
			}
			want, wantErr := strings.Repeat(self.Key, 3)+name, error(nil)
			if spoil != nil && i%4 == 0 {
				spoil(&owner, &change)
				want, wantErr = "", entity.ErrConflict
			}
			version, err := store.Commit(t.Context(), owner, change)
			wantError(t, err, wantErr, "")
			record, err1 := store.Load(t.Context(), self)
			reply, err2 := store.Reply(t.Context(), self, "id")
			inbox, err3 := store.Inbox(t.Context(), storage.InboxQuery{To: self, Until: time.Now(), Limit: 9})
			got := string(record.State) + string(reply)
			for _, m := range inbox {
				got += string(m.Body)
			}
			if err := errors.Join(err1, err2, err3); err != nil || got+string(record.Machine) != want || record.Version != version {
				t.Errorf("%s has %q under the version %d, and its commit has said %d; %v", self.Key, got, record.Version, version, err)
			}
		})
	}
	if n := numberFrom(t, db, "SELECT count(DISTINCT xmin::text) FROM gendac_entity WHERE machine = 'none'"); n == turns {
		t.Error("each turn has had its own transaction")
	}
}

// reusedReferences takes the messages and the sequence back while their receivers handle them. Every other one is then sent anew.
func reusedReferences(t *testing.T, db *sql.DB) {
	const keys = 100
	store := openedBy(t, db, firstOwner)
	inbox := func(i int) []storage.Message {
		page, err := store.Inbox(t.Context(), storage.InboxQuery{To: entity.Address{Group: "wallets", Key: strconv.Itoa(i)}, Until: time.Now(), Limit: 9})
		wantError(t, err, nil, "")
		return page
	}
	due := time.UnixMicro(1 << 50)
	send := func(bodies ...string) {
		execute(t, db, "DELETE FROM gendac_entity_message", "ALTER SEQUENCE gendac_entity_number RESTART")
		for i := range keys {
			m := storage.Message{From: annWallet, To: entity.Address{Group: "wallets", Key: strconv.Itoa(i)}, Body: []byte(bodies[i%len(bodies)])}
			if i%4 > 1 {
				m.Name, m.Due = "repeated", due
			}
			_, err := store.Commit(t.Context(), firstOwner, storage.Change{Key: "ann", Put: []storage.Message{m}})
			wantError(t, err, nil, "")
		}
	}
	send("first")
	read := make([]storage.Message, keys)
	for i := range read {
		read[i] = inbox(i)[0]
	}
	send("first", "other")
	atOnce(keys, func(i int) {
		done := storage.Handled{Message: read[i]}
		done.Message.Body = []byte("as a wrapper of the store has decrypted it")
		if read[i].Name != "" {
			done.Again = time.Now().Add(time.Hour).Truncate(time.Second)
		}
		_, err := store.Commit(t.Context(), firstOwner, storage.Change{Key: read[i].To.Key, Done: []storage.Handled{done}})
		wantError(t, err, []error{nil, entity.ErrConflict}[i%2], "")
		if left := inbox(i); len(left) != i%2 || (len(left) > 0 && left[0].Ref != read[i].Ref) {
			t.Errorf("after %+v, the inbox has %+v", read[i], left)
		}
	})
}

// lockedRow locks more rows than the store has connections.
func lockedRow(t *testing.T, db *sql.DB) {
	store := openedBy(t, db, firstOwner)
	obstacle := begin(t, db, "INSERT INTO gendac_entity SELECT 'wallets', n::text::bytea, '', '', 1 FROM generate_series(0, 49, 5) n")
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	var locked sync.WaitGroup
	atOnce(50, func(i int) {
		commit := func() { wantError(t, put(ctx, store, firstOwner, strconv.Itoa(i)), nil, "") }
		if i%5 == 0 {
			locked.Go(commit)
		} else {
			commit()
		}
	})
	time.Sleep(time.Second) // until the locked ones have taken what they can
	wantError(t, put(ctx, store, firstOwner, "later"), nil, "")
	wantError(t, obstacle.Rollback(), nil, "")
	locked.Wait()
}

func fewConnections(t *testing.T, source string) {
	for _, limit := range []int{0, 16} {
		db := newSchema(t, source)
		db.SetMaxOpenConns(limit)
		db.SetMaxIdleConns(0)
		store, before := openedBy(t, db, firstOwner), db.Stats().MaxIdleClosed
		atOnce(64, func(i int) {
			for n := range 10 {
				key := fmt.Sprint(i, " ", n)
				wantError(t, errors.Join(put(t.Context(), store, firstOwner, key), store.Redact(t.Context(), firstOwner, key, []byte("x"))), nil, "")
				if open := db.Stats().OpenConnections; open > 4 {
					t.Errorf("%d connections are open", open)
				}
			}
		})
		if closed := db.Stats().MaxIdleClosed - before; closed > 64 {
			t.Errorf("the pool has closed %d connections", closed)
		}
		patience.Until(t, "an idle store holds no connection", func() bool { return db.Stats().InUse == 0 })
	}
}

func poolOfOne(t *testing.T, db *sql.DB) {
	db.SetMaxOpenConns(1)
	wantError(t, put(t.Context(), openedBy(t, db, firstOwner), firstOwner, "ann"), nil, "")
	if db.Stats().InUse > 0 {
		t.Error("the store holds the only connection")
	}
}

// burst has its plans made while the vacuum has left the tables empty. Then it counts the rows that PostgreSQL reads for many messages.
func burst(t *testing.T, db *sql.DB) {
	const many = 2000
	db.SetMaxOpenConns(1)
	store := openedBy(t, db, firstOwner)
	execute(t, db, "ALTER TABLE gendac_entity_message SET (autovacuum_enabled = off)", "VACUUM ANALYZE gendac_entity_message, gendac_entity_reply, gendac_entity")
	for _, count := range []int{4, 4, 4, 4, 4, 4, many} {
		send := storage.Change{Key: "ann"}
		for i := range count {
			to := []entity.Address{annWallet, {Group: "wallets", Key: strconv.Itoa(i)}}[i%2]
			send.Put = append(send.Put, storage.Message{From: annWallet, To: to, Body: []byte("x")}, storage.Message{From: annWallet, To: annWallet, Name: strconv.Itoa(i), Due: time.Now().Add(time.Hour)})
		}
		_, err := store.Commit(t.Context(), firstOwner, send)
		wantError(t, err, nil, "")
		for i := count - 1; i >= 0; i-- {
			to, id := send.Put[2*i].To, fmt.Sprint(time.Now().UnixNano(), i)
			page, err1 := store.Inbox(t.Context(), storage.InboxQuery{To: to, Until: time.Now(), Limit: 1})
			_, err2 := store.Reply(t.Context(), to, id)
			if err := errors.Join(err1, err2); err != nil || len(page) != 1 {
				t.Fatalf("%v, %v", page, err)
			}
			_, err := store.Commit(t.Context(), firstOwner, storage.Change{
				Key: to.Key, Replies: []storage.Reply{{ID: id, Value: []byte("x"), At: time.Now()}},
				Done: []storage.Handled{{Message: page[0]}}, Cancel: send.Put[2*i+1 : 2*i+2],
			})
			wantError(t, err, nil, "")
		}
	}
	execute(t, db, "SELECT pg_stat_force_next_flush()")
	read := numberFrom(t, db, `SELECT sum(pg_stat_get_tuples_returned(oid)) FROM pg_class WHERE relnamespace = current_schema()::regnamespace`)
	if read < many || read > 20*many {
		t.Errorf("PostgreSQL has read %d rows and entries of indexes for %d messages", read, many)
	}
}
