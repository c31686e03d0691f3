//go:build process && linux

package postgres

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/driver/recipe/recipetest"
)

// failOver has the primary run a statement that its standby never gets, and returns the probe's line when it streams from that standby.
func (p pair) failOver(from, to *recipetest.Member, statement string) string {
	p.t.Helper()
	to.Reach(from.Position())
	to.Kill()
	p.want(from, statement, "")
	from.Kill()
	to.Start()
	to.Promote()
	from.Start()
	from.Follow()
	return from.Await(replicating)
}

func (p pair) kept(m *recipetest.Member) string {
	p.t.Helper()
	found, _ := filepath.Glob(m.Path("data.diverged-*"))
	if len(found) != 1 || !strings.Contains(m.Probe(), " diverged="+filepath.Base(found[0])+" ") {
		p.t.Fatalf("the copies are %q, and the probe says: %s", found, m.Probe())
	}
	return found[0]
}

func TestCommitsThatAFailoverHasLeftBehindAreKept(t *testing.T) {
	p := newPair(t, false)
	a, b := p.begin()
	p.want(a, "insert into t values (1)", "")

	t.Log("log without a commit")
	if line := p.failOver(a, b, "begin; insert into t values (0); rollback; checkpoint"); strings.Contains(line, "diverged") {
		t.Errorf("nothing was lost: %s", line)
	}

	t.Log("a commit")
	p.failOver(b, a, "insert into t values (2)")
	p.awaitRows(b, "1")
	kept := p.kept(b)
	b.Kill()
	p.kept(b)

	t.Log("the guide reads the copy")
	port := strconv.Itoa(p.Port)
	p.Await("server started", func() string {
		return b.Run(program("pg_ctl"), "start", "-D", kept, "-l", b.Path("kept.log"), "-o", fmt.Sprintf("-p %s -h '' -k %s", port, p.Dir))
	})
	rows := b.Run(program("psql"), "-XAtq", "-h", p.Dir, "-p", port, "-d", "postgres", "-c", "select string_agg(n::text, ',' order by n) from t")
	b.Run(program("pg_ctl"), "stop", "-D", kept, "-m", "immediate")
	if rows != "1,2" {
		t.Errorf("the copy has %q", rows)
	}
	p.Must(os.RemoveAll(kept))
	if line := b.Probe(); strings.Contains(line, "diverged") {
		t.Errorf("without the copy: %s", line)
	}
}

func TestWithoutRoomForACopyTheLogIsKept(t *testing.T) {
	p := newPair(t, false)
	p.A.Mount(p.A.Path(), "60m")
	a, b := p.begin()
	p.failOver(a, b, "insert into t values (1)")
	kept := p.kept(a)
	from := strings.Split(filepath.Base(kept), "-")[2]
	log := a.Run(program("pg_waldump"), "--path", kept, "--start", "0/"+from)
	if !strings.HasSuffix(kept, logOnly) || !strings.Contains(log, "desc: COMMIT") {
		t.Errorf("%s has:\n%s", kept, log)
	}
}
