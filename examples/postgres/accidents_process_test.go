//go:build process && linux

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// reported is longer than the default max_lag, within which the cluster learns of a position or raises an alarm.
const reported = 8 * time.Second

// A trial is a site whose failures end a test.
type trial struct {
	*story

	t *testing.T
}

func newTrial(t *testing.T, specification, server, listen string) trial {
	t.Helper()
	s, err := newSite(t.Context(), specification+roomy, server, listen)
	rig.Check(t, err)
	t.Cleanup(func() {
		var failure error
		if t.Failed() {
			why, _ := s.order(context.Background(), "why", "db")
			failure = errors.New(why)
		}
		if err := s.close(failure); err != nil {
			t.Error(err)
		}
	})
	return trial{&story{site: s, out: io.Discard}, t}
}

// newShop has the guide's PostgreSQL running on a1, with b1 as its synchronous standby.
func newShop(t *testing.T) trial {
	t.Helper()
	t.Parallel()
	psql, err := findPsql()
	rig.Need(t, "its database", err)
	s := newTrial(t, specification, "postgres", "listen_addresses")
	s.psql = psql
	s.must(s.begin(t.Context()))
	return s
}

func (s trial) must(err error) {
	s.t.Helper()
	rig.Check(s.t, err)
}

// as runs a program as the database's user.
func (s trial) as(program string, args ...string) string {
	s.t.Helper()
	out, err := run(s.t.Context(), s.owner, program, args...)
	s.must(err)
	return out
}

func (s trial) awaitOrder(pattern string, args ...string) {
	s.t.Helper()
	_, err := await(s.t.Context(), pattern, func(ctx context.Context) (string, error) { return s.order(ctx, args...) })
	s.must(err)
}

// takes has a member take one more order, which it must do with all earlier ones, and waits for the other to be its standby.
func (s trial) takes(member, standby string) {
	s.t.Helper()
	s.must(s.sell(s.t.Context(), member, time.Now()))
	s.must(s.awaitStandby(s.t.Context(), standby))
}

// cutPower ends the members and servers of machines, so that none reacts to the end of another.
func (s trial) cutPower(members ...string) {
	s.t.Helper()
	for _, member := range members {
		s.must(s.members[member].Process.Signal(syscall.SIGSTOP))
	}
	for _, member := range members {
		pid, err := s.postmaster(member)
		s.must(err)
		s.must(syscall.Kill(pid, syscall.SIGKILL))
	}
	for _, member := range members {
		s.must(s.end(member, syscall.SIGKILL))
		s.as("flock", s.path(member+"/run"), "true") // the keeper has ended
	}
}

// empty takes all that is in a member's directory away in one step.
func (s trial) empty(member string) {
	s.t.Helper()
	s.must(os.Rename(s.path(member), s.path(member+".gone")))
}

// returnsWith has both machines lose power. The primary returns first, with other data, and must not be promoted. The standby must then
// have every order.
func (s trial) returnsWith(data, primary, standby string) {
	s.t.Helper()
	s.cutPower("a1", "b1")
	s.must(errors.Join(os.RemoveAll(s.path(primary+"/data")), os.Rename(s.path(data), s.path(primary+"/data"))))
	s.must(s.start(primary))
	s.awaitOrder("alarm: db: not-promotable: .*db at "+primary+" is (too far behind|not promotable: its data was replaced)", "status")
	if out, err := s.sql(s.t.Context(), "select count(*) from orders"); err == nil {
		s.t.Fatalf("%s serves %s of %d orders", primary, out, s.orders)
	}
	s.must(s.start(standby))
	s.takes(standby, primary)
}

// local runs a statement on one member's server.
func (s trial) local(ctx context.Context, member, statement string) (string, error) {
	return run(ctx, s.owner, s.psql, "-XAtq", "-h", s.path(member), "-p", s.port, "-d", "postgres", "-c", statement)
}

func (s trial) program(name string) string { return filepath.Join(filepath.Dir(s.psql), name) }

//check:release it takes half a minute with real servers
func TestABackupARollbackAndAnEmptiedDirectoryLoseNoOrder(t *testing.T) {
	s := newShop(t)
	t.Log("a base backup")
	s.as(s.program("pg_basebackup"), "-h", hosts["a1"], "-p", s.port, "-U", "gendac", "-d", "passfile="+s.path("a1/run/pgpass"),
		"--checkpoint=fast", "--no-sync", "--write-recovery-conf", "-D", s.path("backup"))
	s.takes("a1", "b1")
	s.returnsWith("backup", "a1", "b1")

	t.Log("a snapshot of the disk, which passes for the original: only the cluster can tell")
	_, err := s.local(t.Context(), "b1", "checkpoint")
	s.must(err)
	s.as("cp", "-a", s.path("b1/data"), s.path("snapshot"))
	s.as("ln", "-f", s.path("b1/data/gendac.seal"), s.path("snapshot/gendac.seal"))
	s.takes("b1", "a1")
	time.Sleep(reported)
	s.returnsWith("snapshot", "b1", "a1")

	t.Log("the primary's directory is emptied, and its server dies")
	pid, err := s.postmaster("a1")
	s.must(err)
	s.empty("a1")
	_ = syscall.Kill(pid, syscall.SIGKILL) // its keeper may have ended it
	s.must(s.sell(t.Context(), "b1", time.Now()))
}

//check:release it takes half a minute with real servers
func TestTwoStandbysAStopByHandAndAStartThatHangs(t *testing.T) {
	t.Parallel()
	psql, err := findPsql()
	rig.Need(t, "its database", err)
	three := strings.NewReplacer(", witness: true", "", "members: [a1, b1], pair: {active: [db]}", "on: [[a1], [b1, w1]], standby: 2, run: [db]",
		"    postgres:", "    start_timeout: 15s\n    postgres:", "      password_file:", "      initdb: [--no-sync]\n      password_file:")
	s := newTrial(t, three.Replace(specification), "postgres", "listen_addresses")
	s.psql = psql
	s.must(s.start("a1", "b1", "w1"))
	s.awaitOrder(`active at \d+, in sync with (b1|w1) +standby at \d+.* standby at \d+`, "status")
	_, err = s.local(t.Context(), "a1", "create table t as select 7 as n")
	s.must(err)
	time.Sleep(reported)
	s.awaitOrder(`(?s)\[db: standby at \d+ of 1\].*\[db: standby at \d+ of 1\]`, "why", "db")
	if status, err := s.order(t.Context(), "status"); err != nil || strings.Contains(status, "not-promotable") {
		t.Errorf("%v:\n%s", err, status)
	}

	_, err = s.order(t.Context(), "maintain", "db")
	s.must(err)
	s.as(s.program("pg_ctl"), "stop", "--mode=immediate", "-D", s.path("a1/data"))
	s.awaitOrder(`(?m)^a1 .*\[db: stopped`, "why", "db")
	time.Sleep(2 * time.Second)
	if pid, err := s.postmaster("a1"); err == nil {
		t.Errorf("the server runs again in maintenance, as process %d", pid)
	}

	s.as("sh", "-c", `rm "$0" && mkfifo "$0"`, s.path("a1/data/postgresql.conf"))
	began := time.Now()
	_, err = s.order(t.Context(), "unmaintain", "db")
	s.must(err)
	_, err = await(t.Context(), "^7$", func(ctx context.Context) (string, error) {
		const write = "update t set n = n returning n"
		if out, err := s.local(ctx, "b1", write); err == nil {
			return out, nil
		}
		return s.local(ctx, "w1", write)
	})
	s.must(err)
	if took := time.Since(began); took > 45*time.Second {
		t.Errorf("the failover took %v, which is time for three starts", took)
	}
}

// change applies the specification with further settings.
func (s trial) change(settings string) {
	s.t.Helper()
	s.must(s.edit("settings: {", "settings: {"+settings+", "))
}

// edit applies the specification with one replacement.
func (s trial) edit(old, replacement string) error {
	s.t.Helper()
	text := rig.Read(s.t, s.path("cluster.yaml"))
	s.must(os.WriteFile(s.path("changed.yaml"), []byte(strings.Replace(text, old, replacement, 1)), 0o600))
	_, err := s.order(s.t.Context(), "apply", "-f", s.path("changed.yaml"), "--wait", patience.String())
	return err
}

// awaitLocal waits until a statement has a result on the servers of these members.
func (s trial) awaitLocal(statement, pattern string, members ...string) {
	s.t.Helper()
	for _, member := range members {
		_, err := await(s.t.Context(), "^"+pattern+"$", func(ctx context.Context) (string, error) { return s.local(ctx, member, statement) })
		s.must(err)
	}
}

func (s trial) reclone(member string) error {
	_, err := run(s.t.Context(), nil, s.path("gendac"), "reclone", "db", "--admin", "unix:"+s.path(member+".sock"))
	return err
}

//check:release it takes half a minute with real servers
func TestSettingsChangeAndAStandbyIsClonedAnew(t *testing.T) {
	s := newShop(t)
	servers := func() string {
		a, errA := s.postmaster("a1")
		b, errB := s.postmaster("b1")
		s.must(errors.Join(errA, errB))
		return fmt.Sprint(a, b)
	}
	before := servers()
	if err := s.edit("settings: {", "settings: {work_mem: much, "); err == nil || !strings.Contains(err.Error(), "new settings refused") {
		t.Errorf("a value that PostgreSQL refuses: %v", err)
	}
	if err := s.edit("name: db", "name: orders"); err == nil || !strings.Contains(err.Error(), "orders/db may have the data of db/db") {
		t.Errorf("a new name for the group: %v", err)
	}
	s.change("work_mem: 9MB")
	for _, member := range []string{"a1", "b1"} {
		if value, err := s.local(t.Context(), member, "show work_mem"); value != "9MB" {
			t.Errorf("after the apply, %s has %q: %v", member, value, err)
		}
	}

	t.Log("a member that is replaced in maintenance adopts the server")
	s.must(s.upgrade(t.Context()))
	if after := servers(); after != before {
		t.Errorf("the servers were %s, and are %s", before, after)
	}

	t.Log("the standby's data is another database")
	if err := s.reclone("a1"); err == nil || !strings.Contains(err.Error(), "only a standby") {
		t.Errorf("reclone on the primary: %v", err)
	}
	s.must(s.end("b1", syscall.SIGKILL))
	s.as("flock", s.path("b1/run"), "rm", "-r", s.path("b1"))
	s.as(s.program("initdb"), "--no-sync", s.path("b1/data"))
	s.must(s.start("b1"))
	s.awaitOrder(`(?m)^b1 .*(another|holds the) database.*\[db: standby`, "why", "db")
	s.must(s.reclone("b1"))
	s.takes("a1", "b1")
	s.as("test", "-e", s.path("b1/data.old/PG_VERSION"))

	s.change("work_mem: 9MB, max_connections: '40'")
	s.awaitLocal("show max_connections", "40", "a1", "b1")
	s.takes("b1", "a1")
}

func TestRedisLosesNoWriteToACrashOrAnEmptiedDirectory(t *testing.T) {
	t.Parallel()
	_, err := exec.LookPath("redis-server")
	rig.Need(t, "its database", err)
	s := newTrial(t, redisSpecification(t), "redis", "bind")
	ask := func(ctx context.Context, member string, command ...string) (string, error) {
		return run(ctx, nil, "redis-cli", append([]string{"-h", hosts[member], "-p", s.port, "--no-auth-warning", "-a", s.password}, command...)...)
	}
	// write counts one more order on whichever server takes it, and waits until the other has that.
	write := func() (primary, replica string) {
		t.Helper()
		primary, replica = "b1", "a1"
		count, err := await(t.Context(), `^\d+$`, func(ctx context.Context) (string, error) {
			primary, replica = replica, primary
			return ask(ctx, primary, "incr", "orders")
		})
		s.must(err)
		if s.orders++; count != strconv.Itoa(s.orders) {
			t.Fatalf("%s has counted %s of %d orders", primary, count, s.orders)
		}
		if s.members[replica] != nil {
			_, err = await(t.Context(), "^"+count+"$", func(ctx context.Context) (string, error) { return ask(ctx, replica, "get", "orders") })
			s.must(err)
			s.must(s.awaitStandby(t.Context(), replica))
		}
		return primary, replica
	}
	server := func(member string) int {
		t.Helper()
		info, err := ask(t.Context(), member, "info", "server")
		s.must(err)
		pid, err := strconv.Atoi(regexp.MustCompile(`process_id:(\d+)`).FindStringSubmatch(info)[1])
		s.must(err)
		return pid
	}
	s.must(s.start("a1", "b1", "w1"))
	primary, _ := write()

	t.Log("the primary's directory is emptied, and its server dies")
	pid := server(primary)
	s.empty(primary)
	s.must(syscall.Kill(pid, syscall.SIGKILL))
	primary, _ = write()

	t.Log("a crash, after which Redis counts from zero, and later the loss of that machine")
	_, err = ask(t.Context(), primary, "set", "ballast", strings.Repeat("x", 100_000))
	s.must(err)
	time.Sleep(reported)
	s.must(syscall.Kill(server(primary), syscall.SIGKILL))
	primary, _ = write()
	time.Sleep(reported) // until then the cluster does not know the new history, and would promote the replica only by force
	s.must(s.end(primary, syscall.SIGKILL))
	write()
}
