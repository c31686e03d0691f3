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
)

// A trial is a site whose failures end a test.
type trial struct {
	*story

	t *testing.T
}

func newTrial(t *testing.T, specification, server, listen string) trial {
	t.Helper()
	s, err := newSite(t.Context(), specification+roomy, server, listen)
	if err != nil {
		t.Fatal(err)
	}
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
	need(t, err)
	s := newTrial(t, specification, "postgres", "listen_addresses")
	s.psql = psql
	s.must(s.begin(t.Context()))
	return s
}

func (s trial) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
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

// cutPower ends the members and servers of both machines, so that none reacts to the end of another.
func (s trial) cutPower() {
	s.t.Helper()
	for _, member := range []string{"a1", "b1"} {
		s.must(s.members[member].Process.Signal(syscall.SIGSTOP))
	}
	for _, member := range []string{"a1", "b1"} {
		pid, err := s.postmaster(member)
		s.must(err)
		s.must(syscall.Kill(pid, syscall.SIGKILL))
	}
	for _, member := range []string{"a1", "b1"} {
		s.must(s.end(member, syscall.SIGKILL))
		s.as("flock", s.path(member+"/run"), "true") // the keeper has ended
	}
}

// empty takes all that is in a member's directory away in one step.
func (s trial) empty(member string) {
	s.t.Helper()
	s.must(os.Rename(s.path(member), s.path(member+".gone")))
}

// refusesA1 starts a1 alone, which must not be promoted, and then b1, which must have every order.
func (s trial) refusesA1() {
	s.t.Helper()
	s.must(s.start("a1"))
	s.awaitOrder("alarm: db: not-promotable: .*db at a1 ", "status")
	if out, err := s.sql(s.t.Context(), "select count(*) from orders"); err == nil {
		s.t.Fatalf("a1 serves %s of %d orders", out, s.orders)
	}
	s.must(s.start("b1"))
	s.takes("b1", "a1")
}

func TestARestoredBackupAndAnEmptiedDirectoryLoseNoOrder(t *testing.T) {
	s := newShop(t)
	s.as(filepath.Join(filepath.Dir(s.psql), "pg_basebackup"), "-h", hosts["a1"], "-p", s.port, "-U", "gendac", "-d", "passfile="+s.path("a1/run/pgpass"),
		"--checkpoint=fast", "--no-sync", "--write-recovery-conf", "-D", s.path("backup"))
	s.takes("a1", "b1")

	t.Log("both machines lose power, and a1 returns first, with the backup")
	s.cutPower()
	s.must(errors.Join(os.RemoveAll(s.path("a1/data")), os.Rename(s.path("backup"), s.path("a1/data"))))
	s.refusesA1()

	t.Log("the primary's directory is emptied, and its server dies")
	pid, err := s.postmaster("b1")
	s.must(err)
	s.empty("b1")
	_ = syscall.Kill(pid, syscall.SIGKILL) // its keeper may have ended it
	s.takes("a1", "b1")
}

// A link to the seal makes the copy pass for the original, as a snapshot of the disk would. So only the cluster can tell.
func TestADiskThatIsRolledBackLosesNoOrder(t *testing.T) {
	s := newShop(t)
	s.as(s.psql, "-X", "-h", s.path("a1"), "-p", s.port, "-d", "postgres", "-c", "checkpoint")
	s.as("cp", "-a", s.path("a1/data"), s.path("snapshot"))
	s.as("ln", "-f", s.path("a1/data/gendac.seal"), s.path("snapshot/gendac.seal"))
	s.takes("a1", "b1")
	time.Sleep(12 * time.Second) // max_lag, within which the cluster learns of a position
	s.cutPower()
	s.must(errors.Join(os.RemoveAll(s.path("a1/data")), os.Rename(s.path("snapshot"), s.path("a1/data"))))
	s.refusesA1()
}

// change applies the specification with further settings.
func (s trial) change(settings string) {
	s.t.Helper()
	text, err := os.ReadFile(s.path("cluster.yaml"))
	s.must(err)
	s.must(os.WriteFile(s.path("changed.yaml"), []byte(strings.Replace(string(text), "settings: {", "settings: {"+settings+", ", 1)), 0o600))
	_, err = s.order(s.t.Context(), "apply", "-f", s.path("changed.yaml"), "--wait", patience.String())
	s.must(err)
}

func (s trial) awaitSetting(name, value string) {
	s.t.Helper()
	for _, member := range []string{"a1", "b1"} {
		_, err := await(s.t.Context(), "^"+value+"$", func(ctx context.Context) (string, error) {
			return run(ctx, s.owner, s.psql, "-XAt", "-h", s.path(member), "-p", s.port, "-d", "postgres", "-c", "show "+name)
		})
		s.must(err)
	}
}

func TestSettingsChangeAndAStandbyIsClonedAnew(t *testing.T) {
	s := newShop(t)
	servers := func() string {
		a, errA := s.postmaster("a1")
		b, errB := s.postmaster("b1")
		s.must(errors.Join(errA, errB))
		return fmt.Sprint(a, b)
	}
	before := servers()
	s.change("work_mem: 9MB")
	s.awaitSetting("work_mem", "9MB")

	t.Log("a member that is replaced in maintenance adopts the server")
	s.must(s.upgrade(t.Context()))
	if after := servers(); after != before {
		t.Errorf("the servers were %s, and are %s", before, after)
	}

	reclone := func(member string) error {
		_, err := run(t.Context(), nil, s.path("gendac"), "reclone", "db", "--admin", "unix:"+s.path(member+".sock"))
		return err
	}
	if err := reclone("a1"); err == nil || !strings.Contains(err.Error(), "only a standby") {
		t.Errorf("reclone on the primary: %v", err)
	}
	s.must(reclone("b1"))
	_, err := await(t.Context(), "", func(context.Context) (string, error) { _, err := os.Stat(s.path("b1/data.old")); return "", err })
	s.must(err)
	s.takes("a1", "b1")

	s.change("work_mem: 9MB, max_connections: '40'")
	s.awaitSetting("max_connections", "40")
	s.takes("b1", "a1")
}

func TestRedisLosesNoWriteToACrashOrAnEmptiedDirectory(t *testing.T) {
	t.Parallel()
	_, err := exec.LookPath("redis-server")
	need(t, err)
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
	time.Sleep(12 * time.Second) // max_lag, within which the cluster learns of a position
	s.must(syscall.Kill(server(primary), syscall.SIGKILL))
	primary, _ = write()
	s.must(s.end(primary, syscall.SIGKILL))
	write()
}
