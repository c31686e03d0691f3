package postgres

import (
	"context"
	"crypto/hmac"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// promote returns when the server accepts writes. Whether it should is the cluster's decision.
func (k *keeper) promote(ctx context.Context, own recipe.Activation) error {
	if f := k.view(); f.Broken != "" {
		return errors.New(f.Broken)
	} else if f.Heard == own && !k.hasData() { // a restart in place, for which nobody has asked the probe
		return fmt.Errorf("%s is gone", k.path("data"))
	}
	if !k.hasData() {
		if err := k.initialize(ctx); err != nil {
			return err
		}
	}
	if err := k.startServer(); err != nil {
		return err
	}
	asked := false
	return poll(ctx, func() (bool, error) {
		select {
		case <-k.server.ended:
			return false, errors.Join(errors.New("the server has ended"), k.server.status)
		default:
		}
		at, err := k.look(ctx)
		switch {
		case err != nil: // it still recovers
			return false, nil
		case !at.recovering:
			return true, k.begin(own)
		case asked:
			return false, nil
		}
		asked = true
		return false, k.leaveRecovery(ctx, at.timeline, own)
	})
}

// leaveRecovery begins a new timeline. The server first replays all that it has received.
func (k *keeper) leaveRecovery(ctx context.Context, timeline uint32, own recipe.Activation) error {
	history, err := os.OpenFile(k.historyFile(timeline), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(history, "\n%s%s %s\n", markPrefix, own.Member, own.Epoch) // the server copies it into the new history
	if err := errors.Join(err, history.Close()); err != nil {
		return err
	}
	k.prepared = false
	if err := k.begin(own); err != nil {
		return err
	}
	if _, err = k.ask(ctx, "select pg_promote(false)"); err != nil {
		return err
	}
	return k.reconfigure("", k.view().Sync.Awaited)
}

// begin makes this member the primary in the keeper's mind. In a new epoch the cluster has no standby on record, so commits wait for none.
func (k *keeper) begin(own recipe.Activation) error {
	return k.change(func(f *facts) {
		sync := f.Sync
		if sync.Awaited == "" || f.Joined != own && !f.primary || !k.Synchronous {
			sync = synchrony{Awaited: nobody, Claimed: nobody}
		}
		*f = facts{memory: memory{Heard: own, Joined: own, Sync: sync}, primary: true}
	})
}

// initialize makes a new database.
func (k *keeper) initialize(ctx context.Context) error {
	if recipe.Exists(k.path("data.old")) {
		return fmt.Errorf("no new database is made beside %s: move that back, or away", k.path("data.old"))
	}
	k.say("making a new database")
	return k.create(ctx, "initdb", append([]string{"--auth-local=peer", "--auth-host=scram-sha-256", "--encoding=UTF8"}, k.Initdb...)...)
}

// demote returns when the server has shut down. It starts again as a standby, also if somebody has promoted it by hand.
func (k *keeper) demote(ctx context.Context) error {
	if k.server == nil || !k.view().primary && recipe.Exists(k.path("data", "standby.signal")) {
		return nil
	}
	_, _ = k.ask(ctx, "checkpoint") // while clients are still served; it shortens the shutdown
	k.stopServer()
	position, clean, _ := k.stored(ctx) // without it, the position is known when the server is up again
	if err := k.change(func(f *facts) {
		if f.primary, f.final = false, nil; clean {
			f.final = position
		}
	}); err != nil {
		return err
	}
	return k.startServer()
}

// lead is the round of a primary.
func (k *keeper) lead(ctx context.Context) (settled bool, err error) {
	if !k.prepared {
		if err := k.prepare(ctx); err != nil {
			return false, err
		}
		k.prepared = true
	}
	if !k.Synchronous {
		return true, nil
	}
	before := k.view()
	rows, err := k.ask(ctx, "select pg_current_wal_flush_lsn()",
		"select application_name, flush_lsn, sync_state from pg_stat_replication "+
			"where usename = '"+peerRole+"' and state = 'streaming' and flush_lsn is not null and application_name ~ '^[a-z0-9._-]+$' "+
			"and application_name <> 'pg_basebackup' order by flush_lsn desc")
	if err := errors.Join(err, shaped(rows, 1)); err != nil {
		return false, err
	}
	end, err := parseLSN(rows[0][0])
	if err != nil {
		return false, err
	}
	var replicas []replica
	for _, row := range rows[1:] {
		if err := shaped([][]string{row}, 3); err != nil {
			return false, err
		}
		flushed, err := parseLSN(row[1])
		if err != nil {
			return false, err
		}
		replicas = append(replicas, replica{row[0], flushed, row[2] == "sync"})
	}
	next := before.Sync.step(before.recorded, replicas, end)
	if next.Awaited != before.Sync.Awaited {
		if err := k.await(ctx, next.Awaited); err != nil {
			return false, errors.Join(err, k.reconfigure("", before.Sync.Awaited))
		}
	}
	return next.Claimed != nobody, k.change(func(f *facts) { f.Sync = next })
}

// await returns when commits wait for this standby, or for nobody.
func (k *keeper) await(ctx context.Context, member string) error {
	if err := k.reconfigure("", member); err != nil || member == nobody {
		k.say("commits wait for no standby")
		return err
	}
	tries := 0
	if err := poll(ctx, func() (bool, error) {
		rows, err := k.ask(ctx, "show synchronous_standby_names")
		if err := errors.Join(err, shaped(rows, 1)); err != nil || rows[0][0] == `"`+member+`"` {
			return true, err
		}
		if tries++; tries > 100 {
			return false, errors.New("synchronous_standby_names is overridden: run ALTER SYSTEM RESET for it")
		}
		return false, nil
	}); err != nil {
		return err
	}
	// Sessions learn from the checkpointer that they have to wait, and it reads the setting only between two checkpoints.
	if _, err := k.ask(ctx, "checkpoint"); err != nil {
		return err
	}
	k.say("commits wait for " + member)
	return nil
}

// prepare lets the standbys in. The checkpoint puts the new timeline into the control file, where pg_rewind looks for it.
func (k *keeper) prepare(ctx context.Context) error {
	secret, err := verifier(k.password)
	if err != nil {
		return err
	}
	_, err = k.ask(ctx, strings.NewReplacer("ROLE", peerRole, "SECRET", secret).Replace(`
		do $$ begin create role ROLE; exception when duplicate_object then null; end $$;
		alter role ROLE login replication password 'SECRET';
		alter role ROLE set synchronous_commit = local;
		grant execute on function pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text),
			pg_read_binary_file(text, bigint, bigint, boolean) to ROLE`), "checkpoint")
	return err
}

// verifier returns what the server stores of a password (RFC 5803), so that the password itself is in no statement and no log.
func verifier(password string) (string, error) {
	const iterations = 4096
	salt := []byte(rand.Text())
	salted, err := pbkdf2.Key(sha256.New, password, salt, iterations, sha256.Size)
	key := func(name string) []byte {
		mac := hmac.New(sha256.New, salted)
		mac.Write([]byte(name))
		return mac.Sum(nil)
	}
	stored, encode := sha256.Sum256(key("Client Key")), base64.StdEncoding.EncodeToString
	return fmt.Sprintf("SCRAM-SHA-256$%d:%s$%s:%s", iterations, encode(salt), encode(stored[:]), encode(key("Server Key"))), err
}
