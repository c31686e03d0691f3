//go:build process && linux

package postgres

import (
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver/recipe/recipetest"
	"github.com/gendac/gendac/cluster/spec"
)

func (p pair) awaitSQL(m *recipetest.Member, statement, pattern string) {
	p.t.Helper()
	p.Await(pattern, func() string { return p.sql(m, statement) })
}

func TestAlterSystemDoesNotOverrideWhatTheRolesNeed(t *testing.T) {
	p := newPair(t, true)
	a, b := p.begin()
	a.Env = []string{"GENDAC_SYNC=-"}
	a.Await("sync=b")
	a.Env = []string{"GENDAC_SYNC=b"}
	a.Await(`sync=b synced=\d+`)

	p.want(a, "alter system set synchronous_commit = local", "")
	p.want(a, "alter system set shared_buffers = '9MB'", "")
	p.want(a, "select pg_reload_conf()", "t")
	p.want(a, "show synchronous_commit", "on")
	p.want(a, "alter database postgres set synchronous_commit = off", "")
	a.Await("lowered for database postgres; restart pending for shared_buffers; ALTER SYSTEM overrides shared_buffers")
	p.want(a, "alter database postgres reset all", "")

	for _, lowering := range []string{"alter system set synchronous_standby_names = ''", "alter role all set synchronous_commit = local"} {
		t.Log(lowering)
		p.want(a, lowering, "")
		p.want(a, "select pg_reload_conf()", "t")
		a.Await("sync=-")
		p.want(a, "alter role all reset all", "")
		a.Env = []string{"GENDAC_SYNC=-"}
		a.Await("sync=b")
		a.Env = []string{"GENDAC_SYNC=b"}
		p.want(a, "show synchronous_standby_names", `"b"`)
	}

	t.Log("what pg_basebackup -R and a recovery leave behind")
	p.want(a, "alter system set primary_conninfo = 'host=127.0.0.1 port="+strconv.Itoa(p.Port)+" user=nobody'", "")
	a.Demote()
	auto, err := os.OpenFile(a.Path("data", "postgresql.auto.conf"), os.O_APPEND|os.O_WRONLY, 0)
	p.Must(err)
	_, err = auto.WriteString("Primary_Slot_Name='gone'\nrecovery_target = 'immediate'\n")
	p.Must(err)
	p.Must(auto.Close())
	b.Reach(a.Position())
	b.Promote()
	a.Follow()
	a.Await(replicating)
	p.want(a, "show shared_buffers", "9MB")
}

func TestAServerReloadsWhatItsProbeIsToldAndRefusesMistakes(t *testing.T) {
	p := newPair(t, false, "work_mem: 5MB")
	a := p.A
	tell := func(workMem string, hba ...string) string {
		told := spec.Application{Postgres: &spec.Postgres{Settings: map[string]string{"work_mem": workMem}, HBA: hba}}
		a.Env = []string{"GENDAC_CONFIG=" + told.Reloaded()}
		return a.Probe()
	}
	a.Start()
	a.Promote()
	started := p.sql(a, "select pg_postmaster_start_time()")
	if line := tell("6MB", "host all all 10.0.0.0/8 reject"); !strings.Contains(line, "reload=pending") {
		t.Errorf("before the reload: %s", line)
	}
	p.awaitSQL(a, "show work_mem", "^6MB$")
	p.want(a, "select pg_postmaster_start_time() from pg_hba_file_rules where address = '10.0.0.0'", started)

	tell("7MB", "host all all 10.0.0.0/8 guess")
	a.Await(`promotable=true reason=new settings refused: hba: .*"guess"`)
	tell("much")
	a.Await(`reload=refused .*promotable=true reason=new settings refused: invalid value .*"much"`)
	a.Kill()
	a.Start()
	a.Promote()
	p.want(a, "show work_mem", "6MB")
	tell("8MB")
	a.Await(`database=\d+ history=.* promotable=true$`)
	p.want(a, "show work_mem", "8MB")

	for name := range strings.FieldsSeq(p.sql(a, "select lower(name) from pg_settings where context = 'postmaster'")) {
		given := spec.Application{Postgres: &spec.Postgres{Settings: map[string]string{name: "1"}}}
		owned := site{}.owns(name) || name == "config_file" || strings.HasPrefix(name, "recovery_target")
		if !owned && len(given.Launched().Postgres.Settings) == 0 {
			t.Errorf("%s needs a restart, and a change would only be reloaded", name)
		}
	}
}

//check:release it takes half a minute with real servers
func TestACleanRestartKeepsUnloggedTablesAndLimitsCanBeLowered(t *testing.T) {
	p := newPair(t, false, "max_connections: '50'")
	a, b := p.begin()
	p.want(a, "create unlogged table u as select 7 as n", "")
	restart := func(m *recipetest.Member, connections string) {
		p.Define(application(false, "max_connections: '"+connections+"'"))
		m.Demote()
		m.Kill()
		m.Start()
	}

	t.Log("the primary gets a higher limit than its standby has")
	restart(a, "500")
	a.Promote()
	b.Follow()
	p.want(a, "insert into t select n from u", "")
	p.awaitRows(b, "7")
	b.Await("lag=.*restart pending for max_connections")

	t.Log("a lower one, in the order of a rolling update")
	restart(b, "30")
	b.Follow()
	b.Await(replicating)
	restart(a, "30")
	b.Reach(a.Position())
	b.Promote()
	p.want(b, "show max_connections", "30")
	a.Follow()
	p.awaitSQL(a, "show max_connections", "^30$")

	t.Log("a lower one after a crash")
	p.Define(application(false, "max_connections: '20'"))
	b.Kill()
	b.Start()
	b.Promote()
	p.want(b, "select current_setting('max_connections'), n from t", "20|7")
}

func TestASwitchoverWaitsNeitherForTheArchiverNorForAQuery(t *testing.T) {
	p := newPair(t, false, "archive_mode: 'on'", "archive_command: sleep 600", "max_standby_streaming_delay: '-1'")
	a, b := p.begin()
	p.want(a, "select 1 from pg_create_physical_replication_slot('left', true)", "1")
	p.want(a, "create table read (n int); select 1 from pg_switch_wal()", "1")
	waiting, err := os.ReadDir(a.Path("data", "pg_wal", "archive_status"))
	p.Must(err)
	for _, file := range waiting {
		p.Must(os.Chtimes(a.Path("data", "pg_wal", "archive_status", file.Name()), time.Time{}, time.Now().Add(-time.Minute)))
	}
	a.Await("demotable=false .*has waited for archive_command")

	p.awaitSQL(b, "select count(*) from read", "^0$")
	query := make(chan string, 1)
	go func() { query <- p.sql(b, "select count(*), pg_sleep(600) from read") }()
	p.awaitSQL(b, "select count(*) from pg_stat_activity where wait_event = 'PgSleep'", "^1$")
	p.want(a, "drop table read; insert into t values (1)", "")
	a.Demote()
	b.Reach(a.Position())
	if line := b.Probe(); strings.Contains(line, "replayed="+strconv.FormatUint(b.Position(), 10)) {
		t.Errorf("the query holds up no replay: %s", line)
	}
	b.Promote()
	if said := <-query; !strings.Contains(said, "terminating connection") {
		t.Errorf("the query: %s", said)
	}
	p.awaitRows(b, "1")

	a.Follow()
	a.Await(replicating)
	p.awaitSQL(a, "select count(*) from pg_replication_slots", "^0$")
}

func TestCrashRecoveryIsHealthyAndAShutdownIsNot(t *testing.T) {
	p := newPair(t, false)
	a := p.A
	a.Start()
	a.Promote()
	pid := func(kind string) int {
		said := p.Await(`^\d+$`, func() string { return p.sql(a, "select pid from pg_stat_activity where backend_type = '"+kind+"'") })
		n, _ := strconv.Atoi(said)
		return n
	}
	writer, launcher := pid("walwriter"), pid("logical replication launcher")
	p.Must(syscall.Kill(writer, syscall.SIGSTOP)) // the recovery cannot begin before it has ended
	p.Must(syscall.Kill(launcher, syscall.SIGKILL))
	p.awaitSQL(a, "select 1", "in recovery mode")
	a.Do("check")
	_ = syscall.Kill(writer, syscall.SIGCONT) // a later PostgreSQL kills it

	p.awaitSQL(a, "select 1", "^1$")
	p.Must(syscall.Kill(pid("walwriter"), syscall.SIGSTOP))
	a.Run(program("pg_ctl"), "stop", "--no-wait", "-D", a.Path("data"))
	p.awaitSQL(a, "select 1", "shutting down")
	a.Refuses("check", "shutting down")
}
