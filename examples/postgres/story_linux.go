package main

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"
)

//go:embed cluster.yaml
var specification string

// A story is a site with a shop that takes orders.
type story struct {
	*site

	out    io.Writer
	psql   string
	orders int // that were acknowledged
}

func findPsql() (string, error) {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres")
	if server, err := exec.LookPath("postgres"); err == nil && len(found) == 0 {
		found = []string{server}
	}
	if len(found) == 0 {
		return "", errors.New("install the package postgresql, for example with: apt-get install postgresql")
	}
	return filepath.Join(filepath.Dir(found[len(found)-1]), "psql"), nil
}

func tell(ctx context.Context, out io.Writer) error { return play(ctx, out, specification) }

func play(ctx context.Context, out io.Writer, specification string) (err error) {
	s := &story{out: out}
	if s.psql, err = findPsql(); err != nil {
		return err
	}
	fmt.Fprintf(out, "This is all the configuration:\n\n%s", specification)
	if s.site, err = newSite(ctx, specification, "postgres", "listen_addresses"); err != nil {
		return err
	}
	defer func() { err = s.close(err) }()
	for _, scene := range []struct {
		title string
		play  func(context.Context) error
	}{
		{"The members start. a1 makes a new database, and b1 clones it.", s.begin},
		{"gendac switchover db", s.switchover},
		{"The server and the member on b1 are killed.", s.crash},
		{"gendac maintain db, and the member on a1 restarts, as for an upgrade.", s.upgrade},
		{"b1 goes down, and misses an order. Then a1 goes down, and only b1 returns.", s.stale},
	} {
		fmt.Fprintf(out, "\n%s\n", scene.title)
		if err := scene.play(ctx); err != nil {
			return fmt.Errorf("%s: %w", scene.title, err)
		}
	}
	fmt.Fprintln(out, "\nNo acknowledged order was lost.")
	return nil
}

func (s *story) say(format string, args ...any) { fmt.Fprintf(s.out, "    "+format+"\n", args...) }

// sql asks whichever server is the primary, as an application would.
func (s *story) sql(ctx context.Context, statement string) (string, error) {
	return run(ctx, nil, s.psql, "-XAtq", "-c", statement, fmt.Sprintf(
		"host=%s,%s port=%s target_session_attrs=read-write connect_timeout=2 user=shop dbname=postgres password=%s", hosts["a1"], hosts["b1"], s.port, s.password))
}

// sell places one more order as soon as a member takes it, and checks that it has all the others.
func (s *story) sell(ctx context.Context, member string, since time.Time) error {
	s.orders++
	_, err := await(ctx, "^t$", func(ctx context.Context) (string, error) {
		return s.sql(ctx, fmt.Sprintf("insert into orders values (%d) on conflict (id) do update set id = excluded.id returning inet_server_addr() = '%s'", s.orders, hosts[member]))
	})
	if err != nil {
		return err
	}
	took := time.Since(since).Round(10 * time.Millisecond)
	count, err := await(ctx, `^\d+$`, func(ctx context.Context) (string, error) { return s.sql(ctx, "select count(*) from orders") })
	if err == nil && count != strconv.Itoa(s.orders) {
		err = fmt.Errorf("%s has %s of %d orders", member, count, s.orders)
	}
	if err == nil {
		s.say("%s takes order %d after %v, and has all before it.", member, s.orders, took)
	}
	return err
}

func (s *story) awaitStandby(ctx context.Context, member string) error {
	_, err := s.awaitSuccessor(ctx, member)
	if err == nil {
		s.say("%s is the synchronous standby.", member)
	}
	return err
}

func (s *story) begin(ctx context.Context) error {
	began := time.Now()
	if err := s.start("a1", "b1", "w1"); err != nil {
		return err
	}
	if _, err := await(ctx, "", func(ctx context.Context) (string, error) {
		return run(ctx, s.owner, s.psql, "-X", "-h", s.path("a1"), "-p", s.port, "-d", "postgres", "-c",
			"create role shop login password '"+s.password+"'; create table orders (id int primary key); alter table orders owner to shop")
	}); err != nil {
		return err
	}
	if err := s.sell(ctx, "a1", began); err != nil {
		return err
	}
	return s.awaitStandby(ctx, "b1")
}

func (s *story) switchover(ctx context.Context) error {
	began := time.Now()
	if _, err := s.order(ctx, "switchover", "db", "--wait", patience.String()); err != nil {
		return err
	}
	if err := s.sell(ctx, "b1", began); err != nil {
		return err
	}
	return s.awaitStandby(ctx, "a1")
}

func (s *story) postmaster(member string) (int, error) {
	text, err := os.ReadFile(s.path(member + "/data/postmaster.pid"))
	if err != nil {
		return 0, err
	}
	first, _, _ := strings.Cut(string(text), "\n")
	return strconv.Atoi(first)
}

func (s *story) crash(ctx context.Context) error {
	pid, err := s.postmaster("b1")
	if err != nil {
		return err
	}
	began := time.Now()
	if err := errors.Join(s.members["b1"].Process.Signal(syscall.SIGSTOP), syscall.Kill(pid, syscall.SIGKILL), s.end("b1", syscall.SIGKILL)); err != nil {
		return err
	}
	if err := s.sell(ctx, "a1", began); err != nil {
		return err
	}
	s.say("b1 starts again, and is rewound if it has log that a1 never got.")
	if err := s.start("b1"); err != nil {
		return err
	}
	return s.awaitStandby(ctx, "b1")
}

func (s *story) upgrade(ctx context.Context) error {
	before, err := s.postmaster("a1")
	if err != nil {
		return err
	}
	if _, err := s.order(ctx, "maintain", "db"); err != nil {
		return err
	}
	if err := s.end("a1", syscall.SIGTERM); err != nil {
		return err
	}
	s.say("No member runs on a1.")
	if err := errors.Join(s.sell(ctx, "a1", time.Now()), s.start("a1")); err != nil {
		return err
	}
	if _, err := s.order(ctx, "unmaintain", "db"); err != nil {
		return err
	}
	if err := s.awaitStandby(ctx, "b1"); err != nil {
		return err
	}
	if after, err := s.postmaster("a1"); err != nil || after != before {
		return errors.Join(err, fmt.Errorf("the server was process %d, and is process %d", before, after))
	}
	s.say("The new member has adopted the server, which is still process %d.", before)
	return nil
}

// takeDown kills a member, and waits until its guard has ended the server. Until then, a standby still receives orders.
func (s *story) takeDown(ctx context.Context, member string) error {
	pid, err := s.postmaster(member)
	if err != nil {
		return err
	}
	if err := s.end(member, syscall.SIGKILL); err != nil {
		return err
	}
	_, err = await(ctx, "the end of the server", func(context.Context) (string, error) {
		if errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) {
			return "the end of the server", nil
		}
		return "it still runs on " + member, nil
	})
	return err
}

func (s *story) stale(ctx context.Context) error {
	began := time.Now()
	if err := s.takeDown(ctx, "b1"); err != nil {
		return err
	}
	if err := errors.Join(s.sell(ctx, "a1", began), s.end("a1", syscall.SIGKILL), s.start("b1")); err != nil {
		return err
	}
	refusal, err := await(ctx, "alarm: db: not-promotable: db at b1 (is not|has not|does not) .*--force",
		func(ctx context.Context) (string, error) { return s.order(ctx, "status") })
	if err != nil {
		return err
	}
	s.say("gendac status shows the %s", refusal)
	s.say("Nobody forces it. a1 returns.")
	return errors.Join(s.start("a1"), s.sell(ctx, "a1", time.Now()))
}
