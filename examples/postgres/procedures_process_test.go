//go:build process && linux

package main

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// follow runs the commands under a heading of the guide. A comment begins each step, and says as whom and where it runs.
func (s trial) follow(heading string) {
	s.t.Helper()
	block := rig.Find(s.t, "../../docs/services/database.md", "(?s)\n## "+heading+"\n.*?```sh\n(.*?)```")
	for step := range strings.SplitSeq(block, "\n\n") {
		s.t.Log(step)
		where := regexp.MustCompile(`^# as (root|postgres), on (any member|a1 and b1|a1)`).FindStringSubmatch(step)
		if where == nil {
			s.t.Fatal("the step does not say where it runs")
		}
		if where[1] == "root" {
			_, err := run(s.t.Context(), nil, "sh", "-ec", `cd "$0"; gendac() { ./gendac "$@" --admin "unix:$PWD/w1.sock"; }`+"\n"+step, s.dir)
			s.must(err)
			continue
		}
		for member := range strings.SplitSeq(where[2], " and ") {
			s.as("sh", "-ec", strings.NewReplacer(
				"/var/lib/postgresql/shop", s.path(member), "/backups/shop", s.path("backup"),
				"/usr/lib/postgresql/15/bin/pg_verifybackup", s.program("pg_verifybackup"),
			).Replace(step))
		}
	}
}

//check:release it takes half a minute with real servers
func TestTheGuideGoesBackToABackup(t *testing.T) {
	t.Parallel()
	for name, active := range map[string]string{"on the primary": "a1", "on the standby, from an earlier timeline": "b1"} {
		t.Run(name, func(t *testing.T) {
			s := newShop(t)
			_, err := s.sql(t.Context(), "insert into orders select generate_series(2, 1000)")
			s.must(err)
			s.orders = 1000
			s.as(s.program("pg_basebackup"), "-h", s.path("a1"), "-p", s.port, "--checkpoint=fast", "--no-sync", "-D", s.path("backup"))
			_, err = s.order(t.Context(), "move", "db", active, "--wait", patience.String())
			s.must(err)
			_, err = s.sql(t.Context(), "delete from orders")
			s.must(err)
			s.follow("Going back to a backup")
			s.takes("a1", "b1")
			s.awaitLocal("select count(*) from orders", "1001", "b1")
		})
	}
}

func TestAServerWithoutTCPIsNoActive(t *testing.T) {
	s := newShop(t)
	_, err := s.order(t.Context(), "halt", "db")
	s.must(err)
	for _, member := range []string{"a1", "b1"} {
		s.as("flock", "--nonblock", s.path(member+"/run"), "true") // the keeper has ended
	}
	byHand := func(address, port string) {
		s.as(s.program("pg_ctl"), "start", "--no-wait", "-D", s.path("a1/data"), "-l", s.path("by-hand.log"),
			"-o", "-p "+port+" -k "+s.path("a1")+" -c listen_addresses="+address)
	}
	byHand("", "50432") // as pg_upgrade does
	s.awaitOrder(`(?m)^a1 .*a server without TCP`, "why", "db")
	time.Sleep(3 * time.Second) // several probes
	s.as(s.psql, "-X", "-h", s.path("a1"), "-p", "50432", "-d", "postgres", "-c", "select from orders")
	s.as(s.program("pg_ctl"), "stop", "-D", s.path("a1/data"))

	s.must(os.Remove(s.path("by-hand.log")))
	byHand(hosts["a1"], s.port)
	_, err = await(t.Context(), "database system is shut down", func(context.Context) (string, error) {
		log, err := os.ReadFile(s.path("by-hand.log"))
		return string(log), err
	})
	s.must(err)
}

func TestAllMembersEndPromptlyWhenAllAreToldTo(t *testing.T) {
	t.Parallel()
	const promptly = 40 * time.Second // a member that waited for a successor would do so for more than three times stop_timeout
	endAll := func(s trial) {
		began := time.Now()
		for _, member := range everybody {
			s.must(s.members[member].Process.Signal(syscall.SIGTERM))
		}
		for _, member := range everybody {
			s.must(s.members[member].Wait())
			delete(s.members, member)
		}
		if took := time.Since(began); took > promptly {
			s.t.Fatalf("the members took %v to end", took)
		}
		s.t.Logf("the members took %v to end", time.Since(began))
	}
	t.Run("postgres", func(t *testing.T) {
		s := newShop(t)
		endAll(s)
		s.must(s.start(everybody...))
		_, err := await(t.Context(), "^1$", func(ctx context.Context) (string, error) { return s.sql(ctx, "select count(*) from orders") })
		s.must(err)
	})
	t.Run("redis", func(t *testing.T) {
		t.Parallel()
		_, err := exec.LookPath("redis-server")
		rig.Need(t, "its database", err)
		s := newTrial(t, redisSpecification(t), "redis", "bind")
		s.must(s.start(everybody...))
		s.must(s.awaitStandby(t.Context(), "b1"))
		endAll(s)
	})
}
