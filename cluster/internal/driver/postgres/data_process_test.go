//go:build process && linux

package postgres

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/internal/driver/recipe"
	"github.com/gendac/gendac/cluster/internal/driver/recipe/recipetest"
)

// backUp takes a base backup of a running server, and returns where it is.
func (p pair) backUp(m *recipetest.Member) string {
	p.t.Helper()
	to := filepath.Join(p.Dir, "backup")
	argv := []string{program("pg_basebackup"), "-h", m.Host, "-p", strconv.Itoa(p.Port), "-U", peerRole, "-d", "passfile=" + m.Path("run", "pgpass"), "-c", "fast", "-N", "-D", to}
	if out := m.Run(argv...); out != "" {
		p.t.Fatal(out)
	}
	return to
}

func TestDataThatIsRestoredOrGoneIsPromotedOnlyByForce(t *testing.T) {
	p := newPair(t, false)
	a, b := p.begin()
	database := "GENDAC_DATABASE=" + p.sql(a, "select system_identifier from pg_control_system()")
	backup := p.backUp(a)
	p.want(a, "insert into t values (1)", "")
	p.awaitRows(b, "1")
	a.Kill()
	a.Env = []string{database}

	t.Log("the directory is emptied")
	p.Must(os.RemoveAll(a.Path()))
	a.Await("^role=stopped empty=true")
	a.Start()
	a.Refuses("promote", "is gone")
	a.Kill()

	t.Log("a base backup from before there were seals takes its place")
	p.Must(os.Remove(filepath.Join(backup, "gendac.seal")))
	p.Must(os.Rename(backup, a.Path("data")))
	a.Await("^role=stopped .*promotable=false reason=its data was replaced")
	a.Start()
	a.Await(`position=\d+ promotable=false reason=its data was replaced`)
	a.Kill()
	a.Start()
	a.Refuses("promote", "replaced by a copy")

	t.Log("the operator accepts the loss")
	a.Env = []string{database, "GENDAC_FORCED=1"}
	for i := range 20_000 { // so that the copy of b's commits takes a while
		p.Must(os.WriteFile(b.Path("data", "ballast"+strconv.Itoa(i)), nil, 0o644))
	}
	a.Promote()

	t.Log("a hook comes during that copy, when b has fetched a history with which its server does not start")
	rig.Patience{Within: time.Minute, Every: time.Millisecond}.Until(t, "the copy has begun", func() bool {
		copies, _ := filepath.Glob(b.Path("data.*"))
		return len(copies) > 0
	})
	history, err := os.ReadFile(a.Path("data", "pg_wal", "00000002.history"))
	p.Must(err)
	p.Must(os.WriteFile(b.Path("data", "pg_wal", "00000002.history"), history, 0o644))
	b.Follow()
	p.want(a, "insert into t values (2)", "")
	b.Await(replicating)
	p.awaitRows(b, "2")

	t.Log("a copy of the whole directory, with what the keeper remembers")
	b.Kill()
	p.Must(os.Rename(b.Path(), b.Path()+".original"))
	if out := b.Run("cp", "-a", b.Path()+".original", b.Path()); out != "" {
		t.Fatal(out)
	}
	b.Await("^role=stopped .*promotable=false reason=its data was replaced")
	b.Start()
	b.Follow()
	b.Await(replicating)
	b.Env = []string{"GENDAC_DATABASE=7"}
	b.Refuses("promote", "the unit's is 7")
}

// The rollback of a disk leaves no trace on it, so the test seals its copy.
func TestAStandbyKeepsWhatItsPrimaryHasLostUntilItIsClonedAnew(t *testing.T) {
	p := newPair(t, false)
	a, b := p.begin()
	backup := a.Path("snapshot")
	p.want(a, "checkpoint", "")
	a.Run("cp", "-a", a.Path("data"), backup)
	p.want(a, "insert into t values (1)", "")
	p.awaitRows(b, "1")
	a.Kill()
	p.Must(os.RemoveAll(a.Path("data")))
	p.Must(os.Rename(backup, a.Path("data")))
	p.Must(recipe.Seal(a.Path("data")))
	p.Must(os.Chmod(a.Path("data", "gendac.seal"), 0o644))
	a.Start()
	a.Promote()
	p.want(a, "insert into t values (2)", "")
	b.Follow()
	b.Await("promotable=false .*it has commits that a has lost")
	p.awaitRows(b, "1")

	a.Refuses("reclone", "only a standby")
	b.Do("reclone")
	b.Await(replicating)
	p.awaitRows(b, "2")
	if !recipe.Exists(b.Path("data.old", "PG_VERSION")) {
		t.Error("the former data is gone")
	}
	b.Refuses("reclone", "remove .*data.old")

	t.Log("the primary is lost before a clone is whole")
	p.Must(os.RemoveAll(b.Path("data.old")))
	a.Run("sh", "-c", `touch "$0" && chmod 0 "$0"`, a.Path("data", "unreadable"))
	b.Do("reclone")
	a.Kill()
	b.Refuses("promote", "must be cloned again")
	b.Env = []string{"GENDAC_FORCED=1"}
	b.Promote()
	p.awaitRows(b, "2")
}

func TestClonesOfTablespacesStandBesideEachOther(t *testing.T) {
	p := newPair(t, false)
	a, b := p.A, p.B
	space := filepath.Join(p.Dir, "a=space")
	a.Start()
	a.Promote()
	a.Run("mkdir", space)
	p.want(a, "create tablespace s location '"+space+"'", "")
	p.want(a, "create table t tablespace s as select 1 as n", "")
	clones := func() string {
		found, _ := filepath.Glob(filepath.Join(space, clonePrefix+"*", "PG_*"))
		return strconv.Itoa(len(found))
	}

	t.Log("failed clones are spaced, and leave nothing behind")
	unreadable := a.Path("data", "unreadable")
	a.Run("sh", "-c", `touch "$0" && chmod 0 "$0"`, unreadable)
	b.Start()
	b.Follow()
	b.Await("the next clone follows after 4s")
	p.Must(os.Remove(unreadable))
	b.Await(replicating)
	p.Await("^1$", clones)

	b.Do("reclone")
	b.Await(replicating)
	p.want(a, "insert into t values (2)", "")
	p.awaitRows(b, "1,2")
	p.Await("^2$", clones)
}

func TestNothingIsCopiedForAMountPoint(t *testing.T) {
	p := newPair(t, false)
	p.A.Start()
	p.A.Promote()
	p.B.Start()
	p.Mount(p.B.Path("data"), "1m")
	p.B.Follow()
	p.B.Await("data is a mount point")
	if log, _ := os.ReadFile(p.B.Path() + ".log"); strings.Contains(string(log), "cloning") {
		t.Errorf("the log of b:\n%s", log)
	}
}

func TestAPrimaryWhoseFilesAreGoneEndsOrFailsItsDemotion(t *testing.T) {
	p := newPair(t, false)
	a := p.A
	a.Start()
	a.Promote()
	p.Must(errors.Join(os.Remove(a.Path("data", "postmaster.pid")), os.Remove(a.Path("run", "keeper")))) // the second ends the server
	if failure := a.Run(driver.Command("postgres", "demote")...); failure == "" && p.sql(a, "select 1") == "1" {
		t.Error("the demotion has succeeded, and the server still answers")
	}
	p.awaitSQL(a, "select 1", "failed")
}
