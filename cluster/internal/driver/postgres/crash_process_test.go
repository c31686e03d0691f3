//go:build process && linux

package postgres

import (
	"bytes"
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/cluster/internal/driver/recipe"
	"github.com/gendac/gendac/cluster/internal/driver/recipe/recipetest"
)

func TestAPositionThatAPrimaryHasReportedSurvivesItsCrash(t *testing.T) {
	p := newPair(t, false, "bgwriter_lru_maxpages: '0'", "autovacuum: 'off'")
	a, b := p.begin()
	// The server flushes the whole pages of a transaction that stays open, and so a part of its last record.
	const open = `"$0" -XAtq -h "$1" -p "$2" -d postgres -c "begin; select pg_logical_emit_message(true, 'filler', repeat('x', 30000)); select pg_sleep(600)" >/dev/null 2>&1 &`
	var reported uint64
	p.Await("^t$", func() string { // the server's own records end the flush within a page, now and then
		a.Run("sh", "-c", open, program("psql"), a.Path(), strconv.Itoa(p.Port))
		const withinRecord = "select (pg_current_wal_flush_lsn() - '0/0') % 8192 = 0 and pg_current_wal_flush_lsn() < pg_current_wal_insert_lsn()"
		p.sql(a, "select pg_sleep(0.5)")
		reported = a.Position()
		return p.sql(a, withinRecord)
	})
	b.Reach(reported)
	a.Kill()
	b.Kill()
	for _, m := range []*recipetest.Member{a, b} {
		m.Start()
		m.Await("position=")
		if position := m.Position(); position < reported {
			t.Errorf("%s has recovered up to %d, and the primary had reported %d", m.Name, position, reported)
		}
	}
}

func TestALockFileThatNamesAnotherProcessStopsNoStart(t *testing.T) {
	p := newPair(t, false)
	a := p.A
	a.Start()
	a.Promote()
	a.Kill()
	stranger := a.Run("sh", "-c", "sleep 600 >/dev/null 2>&1 & echo $!")
	pid, err := strconv.Atoi(stranger)
	p.Must(err)
	defer func() { p.Must(syscall.Kill(pid, syscall.SIGKILL)) }() // which fails if the driver has ended it
	for _, lock := range []string{a.Path("data", "postmaster.pid"), a.Path(".s.PGSQL." + strconv.Itoa(p.Port) + ".lock")} {
		text, err := os.ReadFile(lock)
		p.Must(err)
		_, rest, _ := strings.Cut(string(text), "\n")
		p.Must(os.WriteFile(lock, []byte(stranger+"\n"+rest), 0o600))
	}
	a.Start()
	a.Promote()
	p.want(a, "select 1", "1")
}

// tear leaves files as a loss of power may: missing, empty, cut short, or with zeros.
func tear(m *recipetest.Member, how string, names ...string) {
	for _, name := range names {
		m.Run("touch", m.Path(name)) // as the server's user
		text, err := os.ReadFile(m.Path(name))
		m.Must(err)
		m.Must(os.WriteFile(m.Path(name), map[string][]byte{"cut short": text[:len(text)/4], "zeros": make([]byte, len(text))}[how], 0o600))
		if how == "missing" {
			m.Must(os.Remove(m.Path(name)))
		}
	}
}

func TestAPairStartsOnTornFiles(t *testing.T) {
	p := newPair(t, false)
	a, b := p.begin()
	p.want(a, "insert into t values (1)", "")
	for _, how := range []string{"empty", "cut short", "zeros", "missing"} {
		t.Log(how)
		a.Kill()
		b.Kill()
		for _, m := range []*recipetest.Member{a, b} {
			tear(m, how, "data/postmaster.pid", "data/postmaster.opts", "data/global/pg_internal.init", ".s.PGSQL."+strconv.Itoa(p.Port)+".lock",
				"run/postgresql.conf", "run/pg_hba.conf", "run/pgpass", "run/"+acceptedFile, "run/"+wantedFile, "run/"+unfinished)
			m.Start()
		}
		a.Promote()
		b.Follow()
		b.Await(replicating)
		p.awaitRows(b, "1")
	}
}

// These files say whether the data can be trusted, so a copy without them first has to follow the primary.
//
//check:release it takes half a minute with real servers
func TestACopyWithATornRecordFollowsAgain(t *testing.T) {
	p := newPair(t, false)
	a, b := p.begin()
	p.want(a, "insert into t values (1)", "")
	for _, c := range [][3]string{
		{"run/memory.json", "empty", "promotable=false.*is damaged"},
		{"run/memory.json", "cut short", "promotable=false.*is damaged"},
		{"run/memory.json", "missing", "role=standby"},
		{"data/gendac.seal", "empty", "promotable=false.*a copy"},
		{"data/gendac.seal", "cut short", "promotable=false.*a copy"},
		{"data/gendac.seal", "missing", "promotable=false.*a copy"},
		{"data/standby.signal", "missing", "promotable=false"},
	} {
		t.Log(c)
		b.Kill()
		p.Must(os.RemoveAll(b.Path("data.old")))
		tear(b, c[1], c[0])
		b.Start()
		b.Await(c[2])
		b.Follow()
		b.Await(replicating)
		p.awaitRows(b, "1")
	}
}

func TestAStandbyWithADamagedControlFileIsClonedOnRequest(t *testing.T) {
	p := newPair(t, false)
	a, b := p.begin()
	p.want(a, "insert into t values (1)", "")
	for _, damaged := range [][]byte{nil, bytes.Repeat([]byte{1}, 8192)} {
		b.Kill()
		p.Must(os.RemoveAll(b.Path("data.old")))
		p.Must(os.WriteFile(b.Path("data", "global", "pg_control"), damaged, 0o600))
		b.Start()
		b.Follow()
		b.Await("promotable=false reason=its control file is damaged.*gendac reclone")
		b.Do("reclone")
		b.Await(replicating)
		p.awaitRows(b, "1")
		if !recipe.Exists(b.Path("data.old", "PG_VERSION")) {
			t.Error("the former data is gone")
		}
	}
}

func TestAStandbyOfAReleaseThatIsGoneIsClonedOnRequest(t *testing.T) {
	p := newPair(t, false)
	a, b := p.begin()
	p.want(a, "insert into t values (1)", "")
	b.Kill()
	p.Must(os.WriteFile(b.Path("data", "PG_VERSION"), []byte("10\n"), 0o600))
	b.Start()
	b.Follow()
	b.Await("promotable=false reason=.*of another release.*gendac reclone")
	b.Do("reclone")
	b.Await(replicating)
	p.awaitRows(b, "1")
}
