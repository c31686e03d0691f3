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
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// promote returns when the server accepts writes. Whether it should is the cluster's decision, but the data may have changed since that.
func (k *keeper) promote(ctx context.Context, r request) error {
	if r.Forced && k.view().Intact { // the primary that it was to clone may be lost
		if err := k.change(func(f *facts) { f.Broken, f.Intact = "", false }); err != nil {
			return err
		}
	}
	if k.server == nil {
		if err := k.review(); err != nil {
			return err
		}
	}
	if err := k.admissible(ctx, r); err != nil {
		return err
	}
	if !k.hasData() {
		if err := k.initialize(ctx); err != nil {
			return err
		}
	}
	if k.server == nil {
		if err := k.startToLead(ctx, r); err != nil {
			return err
		}
	}
	if err := k.awaitWritable(ctx, r); err != nil || len(k.server.raised) == 0 || r.Start == "failover" {
		return err
	}
	logf("restarting, because only a primary can lower %s", strings.Join(slices.Sorted(maps.Keys(k.server.raised)), ", "))
	k.stopServer()
	r.Forced, r.From = false, "" // its timeline has begun
	if err := k.startToLead(ctx, r); err != nil {
		return err
	}
	return k.awaitWritable(ctx, r)
}

// admissible refuses data that is not the unit's, unless an operator has accepted that.
func (k *keeper) admissible(ctx context.Context, r request) error {
	f := k.view()
	hadData := r.Database != "" || f.Heard == r.Active // a leader of an earlier release tells no database
	switch {
	case f.Broken != "":
		return errors.New(f.Broken)
	case r.Forced || !hadData:
		return nil
	case !k.hasData():
		return fmt.Errorf("%s is gone", k.path("data"))
	case f.Restored:
		return errors.New(recipe.Replaced)
	case r.Database == "" || r.Database == unnamed:
		return nil
	}
	c, err := k.control(ctx)
	if err == nil && c.system != r.Database {
		err = fmt.Errorf("%s is the database %s, and the unit's is %s", k.path("data"), c.system, r.Database)
	}
	return err
}

// unnamed is what the cluster tells of data whose name it does not know.
const unnamed = "-"

// startToLead starts data at rest as a primary, which goes on with its timeline, unless another member has been active meanwhile. All other
// data recovers as a standby, and gets a new timeline.
func (k *keeper) startToLead(ctx context.Context, r request) error {
	c, err := k.control(ctx)
	if err != nil {
		return err
	}
	mayHaveForked := r.From != "" && r.From != r.Active.Member
	if !k.atRest(c) || mayHaveForked || r.Forced || k.view().Restored {
		return k.startStandby(ctx, c)
	}
	k.prepared = false
	if err := k.begin(r); err != nil {
		return err
	}
	if err := k.prepareStart(ctx); err != nil {
		return err
	}
	return k.launch(nil)
}

// unblockQuery ends the sessions of a standby while replay, and so its promotion, waits for one of them.
const unblockQuery = `select count(pg_terminate_backend(pid)) from pg_stat_activity
where backend_type = 'client backend' and xact_start is not null and exists (select from pg_stat_activity
	where backend_type = 'startup' and (wait_event_type in ('Lock', 'BufferPin') or wait_event like 'RecoveryConflict%'))`

// awaitWritable promotes the server if it is a standby, and waits until it is none.
func (k *keeper) awaitWritable(ctx context.Context, r request) error {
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
			return true, k.begin(r)
		case !asked:
			asked = true
			return false, k.leaveRecovery(ctx, at.timeline, r)
		case at.replayed < at.flushed:
			_, _ = k.ask(ctx, unblockQuery) // the next round tries again
		}
		return false, nil
	})
}

// leaveRecovery begins a new timeline. The server first replays all that it has received.
func (k *keeper) leaveRecovery(ctx context.Context, timeline uint32, r request) error {
	mark := r.Active.Member + " " + r.Active.Epoch
	if r.Forced {
		mark += forcedMark
	}
	history, err := os.OpenFile(k.historyFile(timeline), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(history, "\n%s%s\n", markPrefix, mark) // the server copies it into the new history
	if err := errors.Join(err, history.Close()); err != nil {
		return err
	}
	k.prepared = false
	if k.view().Restored {
		if err := k.seal(); err != nil {
			return err
		}
	}
	if err := k.begin(r); err != nil {
		return err
	}
	if _, err = k.ask(ctx, "select pg_promote(false)"); err != nil {
		return err
	}
	return k.reconfigure("", k.view().Sync.Awaited)
}

// begin makes this member the primary in the keeper's mind. In a new epoch the cluster has no standby on record, so commits wait for none.
// Only a restart in place keeps the record.
func (k *keeper) begin(r request) error {
	own := r.Active
	return k.change(func(f *facts) {
		sync := f.Sync
		goesOn := f.primary || f.Joined == own || (r.Start == "restart" && f.Joined.Member == own.Member)
		if sync.Awaited == "" || !goesOn || !k.IsSynchronous() {
			sync = synchrony{Awaited: nobody, Claimed: nobody}
		}
		m := memory{Heard: own, Joined: own, Sealed: f.Sealed, HasLed: true, Sync: sync}
		*f = facts{memory: m, primary: true, serving: f.serving, judged: f.judged, refusal: f.refusal, starts: f.starts}
	})
}

// initialize makes a new database.
func (k *keeper) initialize(ctx context.Context) error {
	if old := k.home() + ".old"; recipe.Exists(old) {
		return fmt.Errorf("no new database is made beside %s: move that back, or away", old)
	}
	k.say("making a new database")
	return k.create(ctx, "initdb", append([]string{"--auth-local=peer", "--auth-host=scram-sha-256", "--encoding=UTF8"}, k.Initdb...)...)
}

// demote returns when the server has shut down, also if somebody has promoted it by hand.
func (k *keeper) demote(ctx context.Context) error {
	f := k.view()
	if k.server != nil && (f.primary || !k.has("standby.signal")) {
		_, _ = k.ask(ctx, "checkpoint") // while clients are still served; it shortens the shutdown
		k.stopServer()
	}
	return k.change(func(f *facts) { f.primary, f.doing = false, "" })
}

// leadQuery returns the end of the log, whom commits wait for, and whether all sessions are told not to wait.
const leadQuery = `select pg_current_wal_flush_lsn(), current_setting('` + standbyNames + `'),
	exists (select from pg_db_role_setting where setrole = 0 and setdatabase = 0 and ` + lowersCommit + `)`

// lead is the round of a primary.
func (k *keeper) lead(ctx context.Context) (settled bool, err error) {
	if k.server == nil {
		return false, errors.New("the server has not started")
	}
	if !k.prepared {
		if err := k.prepare(ctx); err != nil {
			return false, err
		}
		k.prepared = true
	}
	if !k.IsSynchronous() {
		return true, nil
	}
	before := k.view()
	rows, err := k.ask(ctx, leadQuery,
		"select application_name, flush_lsn, sync_state from pg_stat_replication "+
			"where usename = '"+peerRole+"' and state = 'streaming' and flush_lsn is not null and application_name ~ '^[a-z0-9._-]+$' "+
			"and application_name <> 'pg_basebackup' order by flush_lsn desc")
	if err := errors.Join(err, shaped(rows, 3)); err != nil {
		return false, err
	}
	inEffect := rows[0][1] == quoteStandby(before.Sync.Awaited) && rows[0][2] != "t"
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
		replicas = append(replicas, replica{row[0], flushed, inEffect && row[2] == "sync"})
	}
	if k.remark { // as in await, the checkpointer has to read the setting before the mark is taken
		if _, err := k.ask(ctx, "checkpoint"); err != nil {
			return false, err
		}
		k.remark = false
		return false, k.change(func(f *facts) { f.Sync.mark = 0 })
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
		if err := errors.Join(err, shaped(rows, 1)); err != nil || rows[0][0] == quoteStandby(member) {
			return true, err
		}
		if tries++; tries > 30 {
			return false, errors.New("synchronous_standby_names is not in effect yet")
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
	k.peerAccess = ""
	if err := k.admitPeers(ctx); err != nil {
		return err
	}
	_, err := k.ask(ctx, "checkpoint")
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
