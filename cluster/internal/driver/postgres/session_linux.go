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
)

// The driver has two kinds of sessions: the keeper's own, as the superuser, and those of other members, as peerRole. An administrator may
// change any default, revoke any privilege and use up any limit. So the sessions fix their own settings, have a second way in, and the
// primary's keeper gives back what peerRole has lost.

// A sessionSetting is a value that the driver's statements depend on.
type sessionSetting struct {
	name, value string
	since       int // the first major release that has it; zero: all
}

var sessionSettings = []sessionSetting{
	{name: "default_transaction_isolation", value: "read committed"}, // a standby refuses serializable
	{name: "default_transaction_read_only", value: "off"},
	{name: "synchronous_commit", value: "local"},
	{name: "statement_timeout", value: "0"},
	{name: "lock_timeout", value: "0"},
	{name: "idle_in_transaction_session_timeout", value: "0"},
	{name: "idle_session_timeout", value: "0", since: 14},
	{name: "transaction_timeout", value: "0", since: 17},
	{name: "temp_file_limit", value: "-1"},
	{name: "search_path", value: "pg_catalog"},
	{name: "client_encoding", value: "SQL_ASCII"}, // converts nothing
	{name: "client_min_messages", value: "error"},
	{name: "standard_conforming_strings", value: "on"},
	{name: "session_preload_libraries"},
	{name: "local_preload_libraries"},
	{name: "session_replication_role", value: "replica"}, // event triggers do not fire
	{name: "event_triggers", value: "off", since: 17},
	{name: "jit", value: "off"},
	{name: "max_parallel_workers_per_gather", value: "0"},
}

// settingsOfSessions returns those that the release of the data has.
func (s site) settingsOfSessions() []sessionSetting {
	text, _ := os.ReadFile(s.path("data", "PG_VERSION")) // without it there is no server to ask
	major, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	return slices.DeleteFunc(slices.Clone(sessionSettings), func(setting sessionSetting) bool { return setting.since > major })
}

// homeDatabase is where the driver's sessions run. The keeper falls back on spareDatabase to bring it back.
const (
	homeDatabase  = "postgres"
	spareDatabase = "template1"
)

// ask runs statements on the server of this machine. It prefers a WAL sender's slot, which leaves max_connections to the clients.
func (s site) ask(ctx context.Context, statements ...string) ([][]string, error) {
	rows, err := s.askAs(ctx, true, statements...)
	if refusedWith(err, tooManyConnections) {
		return s.askAs(ctx, false, statements...)
	}
	return rows, err
}

func (s site) askAs(ctx context.Context, walSender bool, statements ...string) ([][]string, error) {
	own := session{socket: s.socket(), user: s.user, database: homeDatabase, walSender: walSender, options: "-c role=none"}
	for _, setting := range s.settingsOfSessions() {
		own.options += " -c " + setting.name + "=" + strings.ReplaceAll(setting.value, " ", `\ `)
	}
	rows, err := own.ask(ctx, statements...)
	if refusedWith(err, noSuchDatabase, databaseClosed) {
		own.database = spareDatabase
		return own.ask(ctx, statements...)
	}
	return rows, err
}

// turnsAway says whether a server works, and refuses a session only because of a limit or a privilege. A restart would mend neither.
func turnsAway(err error) bool {
	return refusedWith(err, tooManyConnections, notAuthorized, insufficientPrivilege, noSuchDatabase, databaseClosed)
}

// identifyQuery returns the row of IDENTIFY_SYSTEM in an ordinary session. A standby's timeline is that of its control file, which may
// be behind its replay.
const identifyQuery = `select system_identifier,
	case when pg_is_in_recovery() then greatest(timeline_id, min_recovery_end_timeline)
		else ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int end,
	case when pg_is_in_recovery() then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) else pg_current_wal_flush_lsn() end
from pg_control_system(), pg_control_checkpoint(), pg_control_recovery()`

// askState returns the rows of stateQuery and of IDENTIFY_SYSTEM, and whether all WAL senders are in use.
func (s site) askState(ctx context.Context) (rows [][]string, sendersFull bool, err error) {
	rows, err = s.askAs(ctx, true, stateQuery, "IDENTIFY_SYSTEM")
	if !refusedWith(err, tooManyConnections) {
		return rows, false, err
	}
	for _, first := range []string{"", "checkpoint"} { // a restartpoint brings the control file up to date
		rows, err = s.askAs(ctx, false, first, stateQuery, identifyQuery)
		if err := cmp.Or(err, shaped(rows, 1, 2)); err != nil {
			return nil, true, err
		}
		recovering, timeline := rows[0][0] == "t", rows[1][1]
		if !recovering || timeline == fmt.Sprint(s.latestTimeline()) {
			return rows, true, nil
		}
	}
	return nil, true, errors.New("max_wal_senders is used up, and only a WAL sender can tell which timeline it replays")
}

// peerFunctions are what pg_rewind and peerQuery call, and an administrator may have taken from PUBLIC.
var peerFunctions = []string{
	"pg_ls_dir(text, boolean, boolean)", "pg_stat_file(text, boolean)", "pg_read_binary_file(text)", "pg_read_binary_file(text, bigint, bigint, boolean)",
	"pg_control_system()", "pg_control_checkpoint()", "pg_control_init()", "pg_current_wal_lsn()", "pg_current_wal_insert_lsn()",
	"pg_walfile_name(pg_lsn)", "pg_tablespace_location(oid)", "pg_is_in_recovery()", "set_config(text, text, boolean)",
}

// peerGrants returns the statements that give peerRole all that it needs. It takes the keeper's settings from the session that runs them.
func (s site) peerGrants(secret string) string {
	statements := []string{
		"alter role " + peerRole + " login replication connection limit -1 valid until 'infinity' password '" + secret + "'",
		"alter role " + peerRole + " reset all",
		"alter role " + peerRole + " in database " + homeDatabase + " reset all",
		"grant connect on database " + homeDatabase + " to " + peerRole,
		"grant usage on schema pg_catalog to " + peerRole,
		"grant select on pg_tablespace to " + peerRole,
		"grant execute on function " + strings.Join(peerFunctions, ", ") + " to " + peerRole,
	}
	for _, setting := range s.settingsOfSessions() {
		if setting.value != "" { // pg_dumpall, and so pg_upgrade, writes an empty list as a statement that fails
			statements = append(statements, "alter role "+peerRole+" set "+setting.name+" from current")
		}
	}
	// Every installation has this library. The other list needs no privilege, so conninfo empties it.
	statements = append(statements, "alter role "+peerRole+" set session_preload_libraries = plpgsql")
	return strings.Join(statements, ";")
}

// accessQuery returns whether homeDatabase is open (empty if it is gone), and a digest of all that decides what peerRole may do (empty if
// the role is gone).
var accessQuery = `select (select datallowconn and datconnlimit = -1 from pg_database where datname = '` + homeDatabase + `'),
	(select encode(sha256(textsend(concat(r,
		array(select s from pg_db_role_setting s where setrole = r.oid order by setdatabase),
		(select d.oid || ' ' || has_database_privilege(r.oid, d.oid, 'connect') from pg_database d where datname = '` + homeDatabase + `'),
		has_schema_privilege(r.oid, 'pg_catalog', 'usage'), has_table_privilege(r.oid, 'pg_tablespace', 'select'),
		array(select has_function_privilege(r.oid, f, 'execute') from unnest(array['` + strings.Join(peerFunctions, "', '") + `']) f)
	))), 'hex') from pg_authid r where rolname = '` + peerRole + `')`

// admitPeers lets the standbys in. It writes only if something has changed since it last did.
func (k *keeper) admitPeers(ctx context.Context) error {
	rows, err := k.ask(ctx, accessQuery)
	if err := cmp.Or(err, shaped(rows, 2)); err != nil {
		return err
	}
	open, access := rows[0][0], rows[0][1]
	if open == "t" && access != "" && access == k.peerAccess {
		return nil
	}
	if k.peerAccess != "" {
		logf("restoring the role %s and its access to the database %s: the standbys depend on them", peerRole, homeDatabase)
	}
	var missing []string
	switch open {
	case "":
		missing = append(missing, "create database "+homeDatabase+" template template0")
	case "f":
		missing = append(missing, "alter database "+homeDatabase+" allow_connections true connection limit -1")
	}
	if access == "" {
		missing = append(missing, "create role "+peerRole)
	}
	if len(missing) > 0 {
		if _, err := k.ask(ctx, missing...); err != nil {
			return err
		}
	}
	secret, err := verifier(k.password)
	if err != nil {
		return err
	}
	rows, err = k.ask(ctx, k.peerGrants(secret)+";"+accessQuery) // in one transaction, so that the digest hides no later change
	if err := cmp.Or(err, shaped(rows, 2)); err != nil {
		return err
	}
	k.peerAccess = rows[0][1]
	return nil
}
