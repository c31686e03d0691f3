//go:build process && linux

package postgres

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
	"github.com/gendac/gendac/cluster/internal/driver/recipe/recipetest"
)

const replicating = `^role=standby .*position=\d+ lag=\S+ promotable=true`

type pair struct {
	*recipetest.Pair

	t *testing.T
}

func application(synchronous bool, settings ...string) string {
	return fmt.Sprintf(`{postgres: {directory: "DIR", port: PORT, password_file: /unread, synchronous: %v, initdb: [--wal-segsize=1, --no-sync],
      settings: {listen_addresses: "${host}", fsync: "off", shared_buffers: 8MB, %s}}}`, synchronous, strings.Join(settings, ", "))
}

func newPair(t *testing.T, synchronous bool, settings ...string) pair {
	t.Parallel()
	return pair{recipetest.New(t, "/usr/lib/postgresql/*/bin/postgres", application(synchronous, settings...)), t}
}

// begin has a lead, with a table, and b replicate.
func (p pair) begin() (a, b *recipetest.Member) {
	p.t.Helper()
	p.A.Start()
	p.B.Start()
	p.A.Promote()
	p.want(p.A, "create table t (n int)", "")
	p.B.Follow()
	p.B.Await(replicating)
	return p.A, p.B
}

func program(name string) string {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres")
	return filepath.Join(filepath.Dir(found[len(found)-1]), name)
}

func (p pair) sql(m *recipetest.Member, statement string) string {
	return m.Run(program("psql"), "-XAtq", "-h", m.Path(), "-p", strconv.Itoa(p.Port), "-d", "postgres", "-c", statement)
}

func (p pair) want(m *recipetest.Member, statement, want string) {
	p.t.Helper()
	if got := p.sql(m, statement); got != want {
		p.t.Fatalf("%s on %s: got %q, want %q", statement, m.Name, got, want)
	}
}

func (p pair) awaitRows(m *recipetest.Member, rows string) {
	p.t.Helper()
	p.Await("^"+rows+"$", func() string { return p.sql(m, "select string_agg(n::text, ',' order by n) from t") })
}

func TestAPrimaryIsDemotedRewoundAndClonedOnlyIfItMustBe(t *testing.T) {
	p := newPair(t, false)
	a, b := p.begin()

	t.Log("a switchover")
	p.want(a, "insert into t values (1)", "")
	a.Demote()
	b.Reach(a.Position())
	b.Promote()
	if line := a.Await("position"); !strings.HasPrefix(line, "role=standby") {
		t.Errorf("demoted: %s", line)
	}
	a.Follow()
	a.Await(replicating)

	t.Log("a failover that loses a commit")
	a.Kill()
	p.want(b, "insert into t values (2)", "")
	b.Kill()
	a.Start()
	a.Promote()
	p.want(a, "insert into t values (3)", "")
	b.Start()
	b.Follow()
	if line := b.Probe(); strings.Contains(line, "promotable=true") && !strings.Contains(line, "lag=") {
		t.Errorf("before its rewind: %s", line)
	}
	b.Await(replicating)
	p.awaitRows(b, "1,3")
	if recipe.Exists(a.Path("data.old")) || recipe.Exists(b.Path("data.old")) {
		t.Error("a standby was cloned again")
	}

	t.Log("each begins the same timeline at the same place")
	a.Demote()
	b.Reach(a.Position())
	a.Kill()
	b.Promote()
	p.want(b, "insert into t values (4)", "")
	b.Kill()
	a.Start()
	a.Promote()
	p.want(a, "insert into t values (5)", "")
	b.Start()
	p.Must(os.Mkdir(b.Path("data.old"), 0o700))
	b.Follow()
	b.Await(`^role=standby .*promotable=false reason=.*number of another: remove \S+/data.old`)
	p.Must(os.Remove(b.Path("data.old")))
	b.Await(replicating)
	p.awaitRows(b, "1,3,5")
	if !recipe.Exists(b.Path("data.old", "PG_VERSION")) {
		t.Error("the former data is gone")
	}

	t.Log("a standby that is promoted by hand")
	p.Must(os.RemoveAll(b.Path("data.old")))
	p.want(b, "select pg_promote()", "t")
	p.want(b, "insert into t values (6)", "")
	b.Await("^role=active")
	b.Demote()
	b.Await(replicating)
	p.awaitRows(b, "1,3,5")

	t.Log("one that is started by hand as a primary")
	b.Kill()
	p.Must(os.Remove(b.Path("data", "standby.signal")))
	p.Await("server started", func() string {
		return b.Run(program("pg_ctl"), "start", "-D", b.Path("data"), "-l", b.Path("stray.log"), "-o", fmt.Sprintf("-h '' -p %d -k %s", p.Port, b.Path()))
	})
	said, line := p.sql(b, "insert into t values (7)"), b.Probe()
	b.Demote()
	if said != "" || !strings.HasPrefix(line, "role=active") {
		t.Errorf("started by hand: %q, %s", said, line)
	}
	b.Await(`^role=stopped .*promotable=false .*by hand`)
	b.Start()
	b.Follow()
	b.Await(replicating)
	p.awaitRows(b, "1,3,5")
}

func TestCommitsWaitForAStandbyAsLongAsTheClusterMayPromoteIt(t *testing.T) {
	p := newPair(t, true)
	a, b := p.begin()
	a.Env = []string{"GENDAC_SYNC=-"}
	a.Await("sync=b")
	a.Env = []string{"GENDAC_SYNC=b"}
	b.Kill()
	a.Await("sync=-")

	t.Log("also after a restart in place")
	a.Kill()
	a.Start()
	a.Env = append(a.Env, "GENDAC_START=restart")
	a.Promote()
	done := make(chan string, 1)
	client := *a
	go func() { done <- p.sql(&client, "insert into t values (1)") }()
	p.Await("^1$", func() string {
		a.Probe()
		return p.sql(a, "select count(*) from pg_stat_activity where wait_event = 'SyncRep'")
	})
	a.Env = []string{"GENDAC_SYNC=-"}
	a.Probe()
	if out := <-done; out != "" {
		t.Fatal(out)
	}

	t.Log("a standby says that it has restarted until it has caught up")
	b.Start()
	b.Await(`restarted=true .*position=`)
	b.Follow()
	a.Await("sync=b")
	b.Await(`database=\d+ history=`)
	b.Kill()
	b.Start()
	b.Await(`restarted=true .*position=`)
	b.Follow()
	b.Await(`database=\d+ history=`)

	t.Log("the primary restarts, and is lost before the standby can ask it")
	a.Kill()
	a.Start()
	a.Promote()
	a.Kill()
	b.Follow()
	if line := b.Probe(); !strings.Contains(line, "promotable=true") {
		t.Errorf("the synchronous standby: %s", line)
	}
	b.Promote()
	p.want(b, "select n from t", "1")
	b.Await("^role=active .*sync=-")

	t.Log("without a record in the cluster, only the last primary is promotable")
	a.Start()
	a.Follow()
	a.Await(replicating)
	a.Env, b.Env = []string{"GENDAC_DATABASE="}, []string{"GENDAC_DATABASE="}
	a.Await(replicating)
	a.Kill()
	b.Kill()
	b.Await("^role=stopped .*promotable=true")
	a.Await("^role=stopped .*promotable=false reason=it was a standby of b")
	a.Start()
	a.Await("position=.* promotable=false reason=it was a standby of b")
}

func TestAStandbyLeavesAnotherDatabaseAloneAndNeedsThePassword(t *testing.T) {
	p := newPair(t, false)
	a, b := p.A, p.B
	if line := a.Probe(); line != "role=stopped empty=true promotable=true" {
		t.Errorf("without data: %s", line)
	}
	b.Start()
	b.Promote()
	p.want(b, "create table t as select 7 as n", "")
	b.Kill()
	a.Start()
	a.Promote()
	b.Env = []string{"DATABASE_PASSWORD=wrong"}
	b.Start()
	b.Follow()
	b.Await("promotable=false .*password authentication failed")
	b.Kill()
	b.Env = nil
	b.Start()
	b.Follow()
	b.Await("^role=standby .*promotable=false .*another database")
	p.awaitRows(b, "7")
}
