//go:build process && linux

package postgres

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
	"github.com/gendac/gendac/cluster/internal/driver/recipe/recipetest"
)

// failsOverAndBack checks and kills the primary, promotes the standby, and has the former primary rewound.
func (p pair) failsOverAndBack(primary, standby *recipetest.Member) {
	p.t.Helper()
	primary.Do("check")
	primary.Await("^role=active .*position=")
	standby.Await(replicating)
	standby.Kill()
	p.administer(primary, "create table never_replicated (n int)")
	primary.Kill()
	standby.Start()
	standby.Promote()
	standby.Do("check")
	primary.Start()
	primary.Follow()
	primary.Await(replicating)
	if recipe.Exists(primary.Path("data.old")) {
		p.t.Error("the former primary was cloned, not rewound")
	}
}

// administer runs statements in a session that the defaults under test do not reach.
func (p pair) administer(m *recipetest.Member, statements ...string) {
	p.t.Helper()
	conninfo := fmt.Sprintf("host=%s port=%d dbname=template1", m.Path(), p.Port)
	argv := []string{program("psql"), "-XAtq", "-v", "ON_ERROR_STOP=1", "-d", conninfo}
	for _, statement := range statements {
		argv = append(argv, "-c", statement)
	}
	if out := m.Run(argv...); out != "" {
		p.t.Fatalf("%q on %s: %s", statements, m.Name, out)
	}
}

func TestADumpOfTheDriversRoleCanBeRestored(t *testing.T) {
	p := newPair(t, false)
	a := p.A
	a.Start()
	a.Promote()
	at := fmt.Sprintf("host=%s port=%d dbname=postgres", a.Path(), p.Port)
	dump := p.Await("ALTER ROLE gendac SET", func() string { return a.Run(program("pg_dumpall"), "--roles-only", "-d", at) })
	p.administer(a, regexp.MustCompile(`(?m)^ALTER ROLE gendac .*`).FindAllString(dump, -1)...)
}

// Each default would end or spoil a session of the driver by itself.
func TestTheDriversSessionsIgnoreTheDefaultsOfOthers(t *testing.T) {
	p := newPair(t, false, "default_transaction_isolation: serializable")
	a, b := p.begin()
	var statements []string
	for _, setting := range []string{
		"default_transaction_read_only = on", "default_transaction_deferrable = on",
		"statement_timeout = 1", "lock_timeout = 1", "idle_in_transaction_session_timeout = 1", "idle_session_timeout = 1",
		"work_mem = 64", "temp_file_limit = 0", "jit_above_cost = 0", "search_path = nowhere", "role = pg_signal_backend",
		"client_encoding = 'LATIN1'", "client_min_messages = debug5", "standard_conforming_strings = off", "bytea_output = escape",
		"datestyle = german", "intervalstyle = iso_8601", "transform_null_equals = on", "quote_all_identifiers = on", "row_security = off",
		"session_preload_libraries = missing", "local_preload_libraries = missing",
	} {
		statements = append(statements, "alter database postgres set "+setting)
	}
	p.want(a, `
		create function refuse() returns event_trigger language plpgsql as 'begin raise exception ''no DDL''; end';
		create event trigger refuse on ddl_command_start execute function refuse()`, "")
	p.administer(a, statements...)
	b.Reach(a.Position())
	p.failsOverAndBack(a, b)
}

//check:release it takes half a minute with real servers
func TestAStandbyGetsBackThePrivilegesThatItNeeds(t *testing.T) {
	p := newPair(t, false)
	a, b := p.begin()
	for _, c := range []struct{ inPostgres, elsewhere string }{
		{elsewhere: "revoke connect on database postgres from public"},
		{elsewhere: "revoke connect on database postgres from gendac"},
		{elsewhere: "alter role gendac nologin"},
		{elsewhere: "alter role gendac noreplication"},
		{elsewhere: "alter role gendac connection limit 0"},
		{elsewhere: "alter role gendac valid until '2001-01-01'"},
		{elsewhere: "alter role gendac password 'another'"},
		{elsewhere: "alter role gendac in database postgres set session_preload_libraries = missing"},
		{elsewhere: "alter database postgres connection limit 0"},
		{elsewhere: "alter database postgres allow_connections false"},
		{inPostgres: "drop owned by gendac; drop role gendac"},
		{inPostgres: "revoke all on schema pg_catalog from public, gendac; revoke all on all tables in schema pg_catalog from public, gendac"},
		{inPostgres: "revoke all on function pg_control_system, pg_control_init, pg_read_binary_file(text) from public, gendac"},
		{elsewhere: "drop database postgres with (force)"},
	} {
		t.Log(c.inPostgres + c.elsewhere)
		b.Kill()
		if c.inPostgres != "" {
			p.want(a, c.inPostgres, "")
		} else {
			p.administer(a, c.elsewhere)
		}
		a.Do("check")
		b.Start()
		b.Follow()
		b.Await(`^role=standby database=\d+ history=.* lag=\S+ promotable=true`) // it has asked the primary, and caught up
	}
	p.failsOverAndBack(a, b)
}

// occupy opens sessions until the server refuses one. They end with the server, or by the function that it returns.
func (p pair) occupy(m *recipetest.Member, walSenders bool) (release func()) {
	p.t.Helper()
	conninfo := fmt.Sprintf("host=%s port=%d dbname=postgres application_name=occupant", m.Path(), p.Port)
	if walSenders {
		conninfo += " replication=database"
	}
	const hold = `for i in 1 2 3 4 5 6; do (while [ -e "$2" ]; do "$0" -XAtq -d "$1" -c 'select pg_sleep(600)'; sleep 0.3; done) >/dev/null 2>&1 & done`
	flag := m.Path(fmt.Sprint("occupant-", walSenders))
	m.Run("touch", flag)
	m.Run("sh", "-c", hold, program("psql"), conninfo, flag)
	p.Await("too many clients|exceeds max_wal_senders", func() string { return m.Run(program("psql"), "-XAtq", "-d", conninfo, "-c", "select 1") })
	return func() { m.Run("rm", flag) }
}

func TestAServerWithoutAFreeConnectionIsWell(t *testing.T) {
	p := newPair(t, false, "max_wal_senders: '4'", "max_connections: '5'")
	a, b := p.begin()

	t.Log("clients have all of max_connections, and a standby returns")
	b.Kill()
	defer p.occupy(a, false)()
	a.Do("check")
	b.Start()
	b.Follow()
	b.Await(`^role=standby database=\d+ history=.* lag=\S+ promotable=true`)

	t.Log("and others have all WAL senders")
	defer p.occupy(a, true)()
	a.Await("too many clients")
	a.Do("check")

	t.Log("a standby without a free WAL sender is promoted")
	before := b.Position()
	defer p.occupy(b, true)()
	b.Await(`^role=standby .*history=1 .*position=.*max_wal_senders is used up`)
	a.Kill()
	b.Promote()
	b.Await(`^role=active .*history=2-\S+ forks=1@.*max_wal_senders is used up`)
	b.Do("check")
	if after := b.Position(); after < before {
		t.Errorf("the position has fallen from %d to %d", before, after)
	}
}
