//go:build process && linux

package redis

import (
	"errors"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/internal/driver/recipe/recipetest"
)

const replicating = `^role=standby position=\d+ lag=\S+ promotable=true$`

func newPair(t *testing.T) (a, b *recipetest.Member, want func(m *recipetest.Member, command, pattern string)) {
	t.Parallel()
	p := recipetest.New(t, "/usr/bin/redis-server", `{redis: {directory: "DIR", port: PORT, password_file: /unread, settings: {bind: "${host}"}}}`)
	p.A.Start()
	p.B.Start()
	return p.A, p.B, func(m *recipetest.Member, command, pattern string) {
		t.Helper()
		argv := []string{"redis-cli", "-h", m.Host, "-p", strconv.Itoa(p.Port), "--no-auth-warning", "-a", recipetest.Password}
		p.Await(pattern, func() string { return m.Run(append(argv, strings.Fields(command)...)...) })
	}
}

func TestRolesChangeAndOnlyKnownDataIsPromotable(t *testing.T) {
	a, b, want := newPair(t)
	want(a, "set k 0", "READONLY")
	a.Promote()
	b.Follow()
	b.Await(replicating)
	want(a, "set k 1", "OK")
	a.Demote()
	want(a, "set k 2", "READONLY")
	b.Reach(a.Position())
	b.Promote()
	want(b, "get k", "^1$")
	a.Follow()
	a.Await(replicating)

	want(a, "info persistence", `aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0`)
	want(b, "info persistence", `aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0`)
	want(b, "set k 3", "OK")
	position := b.Position()
	a.Reach(position)
	b.Kill()
	a.Await(`^role=standby position=\d+ promotable=true$`)
	a.Kill()
	a.Start()
	a.Await("promotable=true")
	a.Reach(position)
	b.Start()
	b.Await("promotable=true")
	b.Reach(position)
	want(b, "get k", "^3$")

	b.Kill()
	if err := errors.Join(os.RemoveAll(b.Path("appendonlydir")), os.RemoveAll(b.Path("dump.rdb"))); err != nil {
		t.Fatal(err)
	}
	b.Start()
	b.Await("^role=standby promotable=false")
}

func TestDataFromElsewhereIsNotOverwritten(t *testing.T) {
	a, b, want := newPair(t)
	want(b, "replicaof no one", "OK")
	want(b, "set mine 1", "OK")
	b.Await("^role=active")
	b.Demote()
	a.Promote()
	if out := b.Run(driver.Command("redis", "follow")...); !strings.Contains(out, "would replace other data") {
		t.Errorf("follow: %s", out)
	}
	want(b, "get mine", "^1$")
}
