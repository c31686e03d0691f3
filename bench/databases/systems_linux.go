package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"syscall"
)

// Both PostgreSQL pairs replicate synchronously, with these settings. Small segments keep hundreds of timelines small.
const postgresSettings = "shared_buffers: 32MB, wal_keep_size: 64MB, min_wal_size: 8MB, max_wal_size: 64MB"

// gendac has its default timing.
type gendac struct {
	program string
	bin     string // of PostgreSQL
	db      database
}

func (g gendac) database() database { return g.db }

func (g gendac) install(s *site) error {
	return errors.Join(g.replaceProgram(s), s.write("password", password), s.write("cluster.yaml", "%s", g.specification(s, postgresSettings)))
}

// specification gives the settings to PostgreSQL only.
func (g gendac) specification(s *site, settings string) string {
	application := fmt.Sprintf(`{directory: "%s", password_file: %s`, s.path("${member}"), s.path("password"))
	if g.db == (postgres{}) {
		application += ", bin: " + g.bin + ", initdb: [--wal-segsize=1], settings: {" + settings + "}"
	}
	return fmt.Sprintf(`cluster: bench
members: {a: {addr: "%s"}, b: {addr: "%s"}, w: {addr: "%s", witness: true}}
applications:
  db:
    %s: %s}
groups:
  - {name: db, members: [a, b], pair: {active: [db]}}
`, s.network.Addr("a"), s.network.Addr("b"), s.network.Addr("w"), g.db.user(), application)
}

// replaceProgram puts a new file in place, as a package manager does.
func (g gendac) replaceProgram(s *site) error {
	_, err := s.run(context.Background(), "w", "install", g.program, s.path("gendac"))
	return err
}

func (g gendac) boot(s *site, machine string) error {
	return s.spawn(machine, "root", "gendac", s.path("gendac"), "node", "-f", "cluster.yaml", "--name", machine,
		"--data", s.path("state-"+machine), "--admin", "unix:"+s.path(machine+".sock"))
}

// order runs the command line on the witness.
func (g gendac) order(ctx context.Context, s *site, args ...string) (string, error) {
	return s.run(ctx, "w", append(append([]string{s.path("gendac")}, args...), "--admin", "unix:"+s.path("w.sock"))...)
}

func (g gendac) ready(ctx context.Context, s *site, standby string) error {
	out, err := g.order(ctx, s, "why", "db")
	if err == nil && !regexp.MustCompile(`(?m)^`+standby+` +(. stands by, and takes over|the unit was moved to ).*\[db: standby at \d+[^(\]]*\]`).MatchString(out) {
		err = errors.New(out)
	}
	return err
}

func (g gendac) switchover(ctx context.Context, s *site, _ string) error {
	_, err := g.order(ctx, s, "switchover", "db", "--wait", "10s")
	return err
}

// restart ends a machine's member process by a signal, and starts another.
func (g gendac) restart(ctx context.Context, s *site, machine string, signal syscall.Signal) error {
	member := s.members[machine]
	_ = member.Signal(signal) // it may have ended
	return errors.Join(await(ctx, "the end of the member", func() error {
		if errors.Is(member.Signal(syscall.Signal(0)), os.ErrProcessDone) {
			return nil
		}
		return errors.New("it runs")
	}), g.boot(s, machine))
}

// patroni has the least ttl, loop_wait and retry_timeout that its manual allows.
type patroni struct{ bin string }

func (patroni) database() database { return postgres{} }

func (p patroni) install(s *site) error {
	var failures []error
	for _, server := range servers {
		_, err := s.run(context.Background(), server, as("postgres", "mkdir", s.path(server))...)
		failures = append(failures, err, s.write(server+".yaml", `scope: bench
name: %[1]s
restapi: {listen: "%[2]s:8008", connect_address: "%[2]s:8008"}
etcd3: {hosts: "%[3]s:2379,%[4]s:2379,%[5]s:2379"}
bootstrap:
  dcs:
    ttl: 20
    loop_wait: 1
    retry_timeout: 3
    synchronous_mode: true
    postgresql: {use_pg_rewind: true, parameters: {wal_log_hints: "on", %[6]s}}
  initdb: [{encoding: UTF8}, {wal-segsize: "1"}]
  pg_hba: [host all all all scram-sha-256, host replication all all scram-sha-256]
postgresql:
  listen: "0.0.0.0:5432"
  connect_address: "%[2]s:5432"
  data_dir: %[7]s/data
  pgpass: %[7]s/pgpass
  bin_dir: %[8]s
  parameters: {unix_socket_directories: %[7]s}
  authentication:
    superuser: {username: postgres, password: %[9]s}
    replication: {username: replicator, password: %[9]s}
`, server, s.host(server), s.host("a"), s.host("b"), s.host("w"), postgresSettings, s.path(server), p.bin, password))
	}
	return errors.Join(failures...)
}

func (patroni) boot(s *site, machine string) error {
	var peers []string
	for _, m := range machines {
		peers = append(peers, m+"=http://"+s.host(m)+":2380")
	}
	url := "http://" + s.host(machine)
	err := s.spawn(machine, "root", "etcd", "etcd", "--name", machine, "--data-dir", s.path("etcd-"+machine), "--initial-cluster", strings.Join(peers, ","),
		"--listen-peer-urls", url+":2380", "--initial-advertise-peer-urls", url+":2380", "--listen-client-urls", url+":2379", "--advertise-client-urls", url+":2379")
	if err != nil || machine == "w" {
		return err
	}
	return s.spawn(machine, "postgres", "patroni", "env", "-i", "PATH=/usr/bin:/bin", "patroni", s.path(machine+".yaml"))
}

func (patroni) call(ctx context.Context, s *site, server, path string, args ...string) error {
	_, err := s.run(ctx, "w", append([]string{"curl", "--noproxy", "*", "--silent", "--fail-with-body", "http://" + s.host(server) + ":8008" + path}, args...)...)
	return err
}

func (p patroni) ready(ctx context.Context, s *site, standby string) error {
	return p.call(ctx, s, standby, "/synchronous")
}

func (p patroni) switchover(ctx context.Context, s *site, from string) error {
	return p.call(ctx, s, from, "/switchover", "--data", fmt.Sprintf(`{"leader": %q, "candidate": %q}`, from, other(from)))
}

// sentinel suspects a server after as long as gendac's lease lasts.
type sentinel struct{}

func (sentinel) database() database { return redis{} }

func (sentinel) install(s *site) error {
	var failures []error
	for _, machine := range machines {
		replica := ""
		if machine == "b" {
			replica = "replicaof " + s.host("a") + " 6379\n"
		}
		failures = append(failures, os.Mkdir(s.path(machine), 0o700),
			s.write(machine+"/redis.conf", "dir %s\nrequirepass %s\nmasterauth %[2]s\nappendonly yes\nsave \"\"\nrepl-diskless-sync-delay 0\n"+
				"repl-timeout 10\nrepl-ping-replica-period 1\n%s", s.path(machine), password, replica),
			s.write(machine+"/sentinel.conf", "dir %s\nsentinel monitor db %s 6379 2\nsentinel auth-pass db %s\n"+
				"sentinel down-after-milliseconds db 1000\nsentinel failover-timeout db 3000\n", s.path(machine), s.host("a"), password))
	}
	return errors.Join(failures...)
}

func (sentinel) boot(s *site, machine string) error {
	err := s.spawn(machine, "root", "sentinel", "redis-sentinel", s.path(machine+"/sentinel.conf"))
	if err != nil || machine == "w" {
		return err
	}
	return s.spawn(machine, "root", "redis", "redis-server", s.path(machine+"/redis.conf"))
}

func (sentinel) ask(ctx context.Context, s *site, machine, want string, command ...string) error {
	out, err := s.run(ctx, machine, append([]string{"redis-cli", "-p", "26379", "sentinel"}, command...)...)
	if err == nil && !regexp.MustCompile(want).MatchString(out) {
		err = fmt.Errorf("sentinel %v on %s: %q", command, machine, out)
	}
	return err
}

func (t sentinel) ready(ctx context.Context, s *site, standby string) error {
	var failures []error
	for _, machine := range machines {
		failures = append(failures, t.ask(ctx, s, machine, "^OK 3 usable", "ckquorum", "db"),
			t.ask(ctx, s, machine, `(?s)\nip\n`+s.host(standby)+`\n.*\nflags\nslave\n.*\nmaster-link-status\nok\n`, "replicas", "db"))
	}
	return errors.Join(failures...)
}

func (t sentinel) switchover(ctx context.Context, s *site, _ string) error {
	return t.ask(ctx, s, "w", "^OK", "failover", "db")
}
