//go:build process && linux

package redis

import (
	"errors"
	"fmt"
	"net"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/internal/driver/recipe/recipetest"
)

const replicating = `^role=standby history=\w+ .*position=\d+ lag=\S+ promotable=true$`

// written says that the log has every write. Redis holds writes back while an fsync is under way, and answers all the same.
const written = `aof_buffer_length:0\s`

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
	want(b, "info persistence", written)
	position := b.Position()
	a.Reach(position)
	b.Kill()
	a.Await(`^role=standby .*position=\d+ promotable=true$`)
	a.Kill()
	a.Start()
	a.Await("promotable=true")
	a.Reach(position)
	b.Start()
	b.Await("promotable=true")
	b.Reach(position)
	want(b, "get k", "^3$")
	a.Env, b.Env = []string{"GENDAC_DATABASE="}, []string{"GENDAC_DATABASE="}
	a.Await("promotable=false reason=it was a standby of b")
	b.Await("promotable=true")

	b.Kill()
	if err := errors.Join(os.RemoveAll(b.Path("appendonlydir")), os.RemoveAll(b.Path("dump.rdb"))); err != nil {
		t.Fatal(err)
	}
	b.Start()
	b.Await("^role=standby empty=true promotable=false")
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

const persisted = `aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0`

func TestFilesThatAreOlderOrGoneArePromotedOnlyByForce(t *testing.T) {
	a, b, want := newPair(t)
	a.Promote()
	b.Follow()
	b.Await(replicating)
	want(a, "set k 1", "OK")
	want(a, "info persistence", written)
	log := a.Path(logDir, "appendonly.aof.1.incr.aof")
	older, err := os.Stat(log)
	a.Must(err)
	want(a, "set k 2", "OK")
	want(a, "info persistence", written)
	b.Reach(a.Position())
	a.Kill()
	a.Env = []string{"GENDAC_DATABASE=-"}
	a.Await(`^role=stopped history=\w+ .*position=\d+ promotable=true`)

	t.Log("a copy of the whole directory")
	a.Must(os.Rename(a.Path(), a.Path()+".original"))
	a.Run("cp", "-a", a.Path()+".original", a.Path())
	a.Await("^role=stopped promotable=false reason=its data was replaced")

	t.Log("an empty one")
	a.Must(os.RemoveAll(a.Path()))
	a.Await("^role=stopped empty=true")
	a.Start()
	a.Await("^role=standby empty=true")
	a.Refuses("promote", "is gone")
	a.Kill()

	t.Log("an older file in the original")
	a.Must(errors.Join(os.RemoveAll(a.Path()), os.Rename(a.Path()+".original", a.Path()), os.Truncate(log, older.Size())))
	a.Start()
	a.Kill()
	a.Start()
	a.Await("^role=standby promotable=false reason=its data was replaced")
	a.Refuses("promote", "replaced by a copy")
	want(b, "get k", "^2$")
	a.Env = append(a.Env, "GENDAC_FORCED=1")
	a.Promote()
	want(b, "get k", "^1$")
	want(a, "info persistence", persisted)
	a.Position()
	a.Kill()
	a.Await(`^role=stopped .*promotable=true`)
}

func TestARestartBeginsAHistoryThatTheReplicaJoins(t *testing.T) {
	a, b, want := newPair(t)
	history := func(m *recipetest.Member) string {
		return regexp.MustCompile(`history=(\w+)`).FindStringSubmatch(m.Await("history="))[1]
	}
	a.Promote()
	b.Follow()
	b.Await(replicating)
	want(a, "set k 1", "OK")
	first := history(a)
	a.Kill()
	before := fmt.Sprint(first, "@", a.Position())
	a.Start()
	a.Await("^role=standby history=" + first)
	a.Promote()
	a.Await("forks=" + before)
	b.Follow()
	b.Await(replicating)
	if now := history(a); now == first || history(b) != now {
		t.Errorf("a is on %s and b on %s, after %s", now, history(b), first)
	}
}

// The cluster has stored what the primary's first probe says, and no other probe runs before the primary is lost.
func TestAReplicaSucceedsAPrimaryThatIsLostBetweenTwoProbes(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]func(a, b *recipetest.Member){
		"at the first start": func(_, _ *recipetest.Member) {},
		"after a restart in place": func(a, b *recipetest.Member) {
			a.Promote()
			b.Follow()
			b.Await(replicating)
			a.Kill()
			a.Start()
		},
		"after a restart of both": func(a, b *recipetest.Member) {
			a.Promote()
			b.Follow()
			b.Await(replicating)
			a.Kill()
			b.Kill()
			a.Start()
			b.Start()
		},
		"after a switchover": func(a, b *recipetest.Member) {
			b.Promote()
			a.Follow()
			a.Await(replicating)
			b.Demote()
		},
	} {
		t.Run(name, func(t *testing.T) {
			a, b, want := newPair(t)
			before(a, b)
			want(b, "config set masterauth later", "OK") // so that the replica cannot synchronize yet
			a.Promote()
			stored := regexp.MustCompile(`history=\w+`).FindString(a.Await("^role=active history="))
			want(a, "config set repl-ping-replica-period 60", "OK") // a new history stays at position zero
			b.Follow()
			if line := b.Probe(); !strings.Contains(line, "not yet replicated") {
				t.Errorf("before the synchronization: %s", line)
			}
			want(a, "config set requirepass later", "OK")
			want(b, "info replication", "master_link_status:up")
			a.Kill()
			want(b, "info replication", "master_link_status:down")
			if line := b.Probe(); !strings.Contains(line, stored+" ") || !strings.Contains(line, "promotable=true") {
				t.Errorf("the cluster has %s, and the replica says %s", stored, line)
			}
		})
	}
}

func TestAReplicaThatConnectsBeforeItsHookIsPromotable(t *testing.T) {
	a, b, want := newPair(t)
	a.Promote()
	b.Follow()
	b.Await(replicating)
	a.Kill()
	a.Start()
	a.Promote()
	want(a, "set k 1", "OK")
	want(b, "get k", "^1$")
	b.Follow()
	a.Kill()
	want(b, "info replication", "master_link_status:down")
	if line := b.Probe(); !strings.Contains(line, "promotable=true") {
		t.Error(line)
	}
}

func TestABusyServerIsWellAndAFullDiskIsNot(t *testing.T) {
	a, _, want := newPair(t)
	a.Kill()
	a.Must(os.RemoveAll(a.Path()))
	a.Mount(a.Path(), "1m")
	a.Start()
	a.Promote()
	client, err := net.Dial("unix", a.Path("run", "socket"))
	a.Must(err)
	defer client.Close()
	send := func(command ...string) {
		_, err := client.Write([]byte(encode(command...)))
		a.Must(err)
	}
	send("AUTH", recipetest.Password)

	send("CONFIG", "SET", "maxclients", "1", "busy-reply-threshold", "10")
	want(a, "ping", "max number of clients")
	a.Do("check")
	send("CONFIG", "SET", "maxclients", "100")

	send("EVAL", "while true do end", "0")
	want(a, "ping", "BUSY")
	a.Do("check")
	a.Must(os.WriteFile(a.Path("run", "busy"), []byte(time.Now().Add(-time.Hour).Format(time.RFC3339)), 0o600))
	a.Refuses("check", "longer than start_timeout")
	want(a, "script kill", "OK")

	send("SET", "large", strings.Repeat("x", 2<<20))
	a.Await(`^role=active .*position=\d+ writable=false .*No space left`)
}

func TestADemotionFailsIfTheServerCannotBeReached(t *testing.T) {
	a, _, _ := newPair(t)
	a.Promote()
	a.Must(os.RemoveAll(a.Path()))
	a.Refuses("demote", "its socket is gone")
	a.Kill()
	a.Demote()
}

func TestProbesBesideAPromotionLeaveItsNotesAlone(t *testing.T) {
	a, b, want := newPair(t)
	for range 4 {
		stop := a.KeepProbing()
		a.Promote()
		stop()
		b.Follow()
		b.Await(replicating)
		want(a, "set k 1", "OK")
		a.Demote()
		if line := a.Probe(); !strings.Contains(line, "promotable=true") {
			t.Fatalf("%s, demoted: %s", a.Name, line)
		}
		a, b = b, a
	}
}
