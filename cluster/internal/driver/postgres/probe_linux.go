package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
)

// A state is what the server of this machine says of itself.
type state struct {
	recovering  bool
	system      string
	timeline    uint32
	flushed     lsn            // what its disk has, and a promotion would replay
	replayed    lsn            // of a standby
	insert      lsn            // of a primary: where its next record will begin
	checkpoint  lsn            // of a primary: where its latest checkpoint begins
	streams     uint32         // the timeline that it receives; zero: none
	lag         *time.Duration // while it streams
	idle        bool           // replay waits for more log
	asked       bool           // it has asked a primary for log, which it does only at the end of its own
	paused      bool           // replay is paused
	sendersFull bool           // all its WAL senders are in use
}

// stateQuery counts silence as lag only beyond the time within which an idle primary answers a ping.
const stateQuery = `select pg_is_in_recovery(), coalesce(pg_last_wal_replay_lsn(), '0/0'), coalesce(received_tli, 0), (1000 * extract(epoch from greatest(interval '0',
	now() - last_msg_receipt_time - current_setting('wal_receiver_timeout')::interval / 2,
	case when pg_last_wal_replay_lsn() < latest_end_lsn and not idle then now() - pg_last_xact_replay_timestamp() end)))::bigint,
	idle, pg_last_wal_receive_lsn() is not null, case when pg_is_in_recovery() then pg_is_wal_replay_paused() end,
	case when pg_is_in_recovery() then '0/0' else pg_current_wal_insert_lsn() end, (select checkpoint_lsn from pg_control_checkpoint())
from (select exists (select from pg_stat_activity where backend_type = 'startup' and wait_event in ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval')) as idle) replay
left join pg_stat_wal_receiver on status = 'streaming'`

// look asks a server. The timeline is read after the replayed location, so that it is never older.
func (s site) look(ctx context.Context) (state, error) {
	rows, sendersFull, err := s.askState(ctx)
	if err == nil {
		err = shaped(rows, 9, 3)
	}
	if err != nil {
		return state{}, err
	}
	replayed, err1 := parseLSN(rows[0][1])
	streams, err2 := strconv.ParseUint(rows[0][2], 10, 32)
	lag, err3 := time.ParseDuration(rows[0][3] + "ms")
	timeline, err4 := strconv.ParseUint(rows[1][1], 10, 32)
	flushed, err5 := parseLSN(rows[1][2])
	insert, err6 := parseLSN(rows[0][7])
	checkpoint, err7 := parseLSN(rows[0][8])
	at := state{
		recovering: rows[0][0] == "t", system: rows[1][0], timeline: uint32(timeline), flushed: flushed, replayed: replayed, streams: uint32(streams),
		idle: rows[0][4] == "t", asked: rows[0][5] == "t", paused: rows[0][6] == "t", sendersFull: sendersFull, insert: insert, checkpoint: checkpoint,
	}
	if streams != 0 {
		at.lag = &lag
	}
	return at, errors.Join(err1, err2, err3, err4, err5, err6, err7)
}

// locate puts the database, the history and the position of a log into a report.
func (s site) locate(report *recipe.Report, system string, timeline uint32, end lsn) error {
	l, err := s.lineage(system, timeline, end)
	if err != nil {
		return err
	}
	report.Database, report.Position = system, new(uint64(end))
	tellHistory(report, l.forks)
	return nil
}

func tellHistory(report *recipe.Report, forks []fork) {
	report.History = firstHistory
	for _, f := range forks {
		report.Forks = append(report.Forks, recipe.Fork{History: report.History, Position: uint64(f.at)})
		report.History = f.history()
	}
	slices.Reverse(report.Forks)
}

// tellOwnHistory names the timeline of a former primary that has yet to read its log. A cluster with an old record learns from that alone
// that this copy has been promoted since.
func (s site) tellOwnHistory(report *recipe.Report, m memory) error {
	wasPrimary := m.HasLed && !m.Heard.Elsewhere() && m.Broken == ""
	if !wasPrimary || report.Empty || report.Position != nil {
		return nil
	}
	l, err := s.lineage("", s.latestTimeline(), 0)
	if err == nil && len(l.forks) > 0 {
		tellHistory(report, l.forks)
	}
	return err
}

// probe answers from the server's present state, and takes note of what the cluster has stored.
func (k *keeper) probe(ctx context.Context, r request) (recipe.Report, error) {
	k.mu.Lock()
	if r.Stored != "" && r.Stored != k.recorded { // not every probe is told
		k.recorded = r.Stored
		k.wakeUp()
	}
	k.mu.Unlock()
	at, err := k.look(ctx)
	f := k.view()
	var report recipe.Report
	switch {
	case err == nil && !at.recovering:
		report, err = k.probePrimary(ctx, at, f)
	case f.primary:
		return report, cmp.Or(err, errors.New("the server is being promoted"))
	case err == nil:
		report, err = k.probeStandby(at, f, r.Begun)
	case f.serving:
		report.Role, report.Unfit = recipe.Standby, cmp.Or(f.unfit(r.Begun), "it does not answer yet: "+err.Error())
		err = nil
	default:
		report, err = k.probeFiles(ctx, f.memory, r.Begun)
		report.Role = recipe.Standby
	}
	if err == nil {
		err = k.tellOwnHistory(&report, f.memory)
	}
	if report.Unfit != "" && f.doing != "" && !strings.HasPrefix(f.doing, report.Unfit) {
		report.Unfit += ": " + f.doing
	}
	if r.Unrecorded && f.Heard.Elsewhere() && !f.active.Elsewhere() {
		report.RefuseUnrecorded(f.Heard.Member)
	}
	if at.sendersFull {
		report.Notes = append(report.Notes, "max_wal_senders is used up, so no further standby can connect")
	}
	report.Diverged = recipe.Diverged(k.home())
	report.Reload = f.reloadOf(r.Told)
	report.Notes = slices.Concat(report.Notes, []string{f.refusal}, f.notes)
	return report, err
}

func (k *keeper) probeStandby(at state, f facts, begun bool) (recipe.Report, error) {
	report := recipe.Report{Role: recipe.Standby, Database: at.system, Restarted: !f.caughtUp, Unfit: f.unfit(begun)}
	if !at.idle && !at.asked && !f.readAll {
		report.Unfit = cmp.Or(report.Unfit, "it is still reading its log")
		return report, nil
	}
	k.mu.Lock()
	k.readAll = k.readAll || k.starts == f.starts
	k.mu.Unlock()
	if report.Unfit == "" && at.lag != nil {
		report.Lag, report.Unfit = at.lag, recipe.WhyUnwritable(k.path("data"))
	}
	report.Replayed = new(uint64(at.replayed))
	if at.idle { // the log may end within a record
		report.Replayed = new(uint64(at.flushed))
	}
	if at.paused {
		report.Notes = []string{"replay is paused"}
	}
	err := k.locate(&report, at.system, at.timeline, at.flushed)
	return report, err
}

func (k *keeper) probePrimary(ctx context.Context, at state, f facts) (recipe.Report, error) {
	report := recipe.Report{Role: recipe.Primary, Holds: k.whyArchiving()}
	report.Refuses = cmp.Or(recipe.WhyUnwritable(k.path("data")), recipe.WhyUnwritable(k.path("data", "pg_wal")))
	if k.IsSynchronous() {
		report.Sync = cmp.Or(f.Sync.Claimed, nobody)
		report.Synced = k.synced(ctx, report.Sync, at.flushed)
	}
	k.mu.Lock()
	k.durable.position = max(k.durable.position, at.replayed, at.checkpoint)
	k.durable = k.durable.step(at.flushed, at.insert)
	end := k.durable.position
	k.mu.Unlock()
	err := k.locate(&report, at.system, at.timeline, end)
	return report, err
}

// synced returns a position that the primary and the claimed standby will both still have after a crash; nil if none is known.
func (s site) synced(ctx context.Context, claimed string, flushed lsn) *uint64 {
	if claimed != nobody {
		rows, err := s.ask(ctx, "select min(flush_lsn) from pg_stat_replication where usename = '"+peerRole+"' and application_name = '"+claimed+"'")
		if err != nil || shaped(rows, 1) != nil {
			return nil
		}
		theirs, err := parseLSN(rows[0][0])
		if err != nil {
			return nil
		}
		flushed = min(flushed, theirs)
	}
	if mayEndInRecord(flushed) {
		return nil
	}
	return new(uint64(flushed))
}

// archivePatience is how long a segment may wait for the archiver before a switchover is put off. The next primary would not archive it.
const archivePatience = 10 * time.Second

// whyArchiving names the oldest segment if the archiver is stuck or behind.
func (s site) whyArchiving() string {
	entries, _ := os.ReadDir(s.path("data", "pg_wal", "archive_status")) // without it nothing waits
	for _, entry := range entries {
		name, waits := strings.CutSuffix(entry.Name(), ".ready")
		if !waits {
			continue
		}
		if info, err := entry.Info(); err == nil && time.Since(info.ModTime()) > archivePatience && s.archives() {
			return fmt.Sprintf("%s has waited for archive_command for over %v", name, archivePatience)
		}
		break
	}
	return ""
}

// archives says whether the server has an archiver. Segments stay marked for one after archiving is turned off.
func (s site) archives() bool {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	rows, err := s.ask(ctx, "select current_setting('archive_mode') <> 'off'")
	return err == nil && shaped(rows, 1) == nil && rows[0][0] == "t"
}

// probeFiles answers for data on which no server runs. Only a clean shutdown of a primary leaves a position.
func (s site) probeFiles(ctx context.Context, m memory, begun bool) (recipe.Report, error) {
	m, err := s.inspect(m)
	report := recipe.Report{Role: recipe.Stopped, Unfit: m.unfit(begun), Empty: !s.hasData()}
	if err != nil || report.Empty || m.Broken != "" {
		return report, err
	}
	c, err := s.control(ctx)
	if errors.Is(err, errDamaged) {
		report.Unfit = errDamaged.Error()
		return report, nil
	}
	if err != nil {
		return report, err
	}
	report.Database, report.Restarted = c.system, true
	switch {
	case s.atRest(c):
		end, err := s.logEnd(c)
		if err != nil {
			return report, err
		}
		err = s.locate(&report, c.system, c.timeline, end)
		return report, err
	case m.Heard.Member == "" && !begun: // at the first start, a bound wins over an empty directory
		report.Position = new(uint64(c.checkpoint))
	}
	return report, nil
}

// probeUnkept answers where no keeper runs. Somebody may have started the server by hand.
func (s site) probeUnkept(ctx context.Context, r request) (recipe.Report, error) {
	if s.runsOffline() {
		return recipe.Report{Role: recipe.Stopped, Unfit: "a server without TCP works on its data, such as that of pg_upgrade"}, nil
	}
	if s.running() != 0 && !s.has("standby.signal") {
		return recipe.Report{Role: recipe.Primary}, nil
	}
	m, err := s.recall()
	if err != nil {
		return recipe.Report{}, err
	}
	report, err := s.probeFiles(ctx, m, r.Begun)
	if err == nil {
		err = s.tellOwnHistory(&report, m)
	}
	if r.Unrecorded && m.Heard.Elsewhere() {
		report.RefuseUnrecorded(m.Heard.Member)
	}
	return report, err
}

// check fails if a primary does not answer. One that recovers from the crash of a backend has as long for that as for a start.
func (k *keeper) check(ctx context.Context) error {
	if !k.view().primary {
		return nil
	}
	_, err := k.ask(ctx, "select 1")
	if turnsAway(err) {
		err = nil
	}
	recovers := refusedWith(err, cannotConnectNow) && !k.stopping()
	k.mu.Lock()
	defer k.mu.Unlock()
	if !recovers {
		k.recovery = time.Time{}
		return err
	}
	if k.recovery.IsZero() {
		k.recovery = time.Now()
	}
	if time.Since(k.recovery) > k.startWithin {
		return fmt.Errorf("its recovery takes longer than start_timeout: %w", err)
	}
	return nil
}
