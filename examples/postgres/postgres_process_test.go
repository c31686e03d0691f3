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

	"github.com/gendac/gendac/bench/rig"
)

// roomy keeps leases on a busy machine.
const roomy = "timing: {lease: 3s, start_after: 4s, settle: 1m}\n"

func TestMain(m *testing.M) {
	install = func(_ context.Context, path string) error {
		program, err := rig.Build(".", rig.Command)
		if err != nil {
			return err
		}
		return os.Link(program, path)
	}
	m.Run()
}

// redisSpecification is the guide's, with its application for Redis.
func redisSpecification(t *testing.T) string {
	t.Helper()
	page, application := guide(t)
	return page[:strings.Index(page, "  db:")] + application + page[strings.Index(page, "groups:"):]
}

// guide returns the YAML blocks of the page.
func guide(t *testing.T) (postgres, redis string) {
	t.Helper()
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(rig.Read(t, "../../docs/services/database.md"), -1)
	if len(blocks) != 2 {
		t.Fatalf("%d blocks", len(blocks))
	}
	return blocks[0][1], blocks[1][1]
}

func TestTheGuidesPostgresLosesNoOrder(t *testing.T) {
	t.Parallel()
	if page, _ := guide(t); page != specification || strings.Count(page, "\n") > 15 {
		t.Errorf("the page has another specification than cluster.yaml, or more than 15 lines:\n%s", page)
	}
	_, err := findPsql()
	rig.Need(t, "its database", err)
	var out strings.Builder
	err = play(t.Context(), &out, specification+roomy)
	t.Log(out.String())
	if err != nil || !strings.Contains(out.String(), "gendac move db b1 --force") || !strings.Contains(out.String(), "a1 takes order 6 ") {
		t.Errorf("the story has not come to its end: %v", err)
	}
}

func TestTheGuidesRedisSwitchesAndFailsOver(t *testing.T) {
	t.Parallel()
	_, err := exec.LookPath("redis-server")
	rig.Need(t, "its database", err)
	ctx := t.Context()
	s, err := newSite(ctx, redisSpecification(t)+roomy, "redis", "bind")
	must := func(_ string, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(s.close(err))
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	want := func(member, command, pattern string) {
		t.Helper()
		must(await(ctx, pattern, func(ctx context.Context) (string, error) {
			return run(ctx, nil, "redis-cli", append([]string{"-h", hosts[member], "-p", s.port, "--no-auth-warning", "-a", s.password}, strings.Fields(command)...)...)
		}))
	}
	must("", s.start("a1", "b1", "w1"))
	want("a1", "incr orders", "^1$")
	must(s.awaitSuccessor(ctx, "b1"))
	must(s.order(ctx, "switchover", "db", "--wait", patience.String()))
	want("b1", "incr orders", "^2$")
	want("a1", "get orders", "^2$")
	must(s.awaitSuccessor(ctx, "a1"))
	must("", s.end("b1", syscall.SIGKILL))
	want("a1", "incr orders", "^3$")
	if err := s.close(nil); err != nil {
		t.Error(err)
	}
}
