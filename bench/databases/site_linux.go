package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/bench/rig/netnstest"
)

const (
	password = "only-in-namespaces"
	patience = 3 * time.Minute // for whatever should happen by itself
)

var (
	machines = []string{"a", "b", "w"}
	servers  = machines[:2]
)

func other(server string) string { return servers[1-slices.Index(servers, server)] }

// A system keeps a database available on a site.
type system interface {
	database() database
	// install writes the configuration, once.
	install(s *site) error
	// boot starts what a machine runs.
	boot(s *site, machine string) error
	// ready returns nil if the system could fail over to this standby.
	ready(ctx context.Context, s *site, standby string) error
	switchover(ctx context.Context, s *site, from string) error
}

// A site is three machines with a system, and the client.
type site struct {
	system

	name, dir string
	network   *netnstest.Network
	client    *client
	members   map[string]*os.Process // the last one started on each machine
}

// withSite calls use when the pair works. After a failure it keeps the directory.
func withSite(ctx context.Context, name string, sys system, use func(*site) error) (err error) {
	s := &site{system: sys, name: name, members: map[string]*os.Process{}}
	if s.network, err = netnstest.New(machines...); err != nil {
		return err
	}
	defer func() {
		for _, machine := range machines {
			s.kill(machine)
		}
		if err = errors.Join(err, s.network.Close()); err != nil {
			err = fmt.Errorf("%s: %w; the logs are in %s", name, err, s.dir)
		} else {
			err = os.RemoveAll(s.dir)
		}
	}()
	if s.dir, err = os.MkdirTemp("", "pair-"); err != nil {
		return err
	}
	who, err := user.Lookup(sys.database().user())
	if err != nil {
		return err
	}
	uid, _ := strconv.Atoi(who.Uid)
	if err := errors.Join(os.Chown(s.dir, uid, -1), sys.install(s), sys.boot(s, "a"), sys.boot(s, "b"), sys.boot(s, "w")); err != nil {
		return err
	}
	if err := await(ctx, "the first primary", func() error { return sys.database().prepare(ctx, s) }); err != nil {
		return err
	}
	var stop func()
	s.client, stop = startClient(ctx, s)
	defer stop()
	return use(s)
}

func (s *site) logf(format string, args ...any) {
	fmt.Fprintf(os.Stderr, "%s %s: %s\n", time.Now().Format("15:04:05.000"), s.name, fmt.Sprintf(format, args...))
}

func (s *site) path(name string) string { return filepath.Join(s.dir, name) }

func (s *site) write(name, format string, args ...any) error {
	return os.WriteFile(s.path(name), fmt.Appendf(nil, format, args...), 0o644)
}

// host is where the other machines reach one.
func (s *site) host(machine string) string {
	host, _, _ := net.SplitHostPort(s.network.Addr(machine))
	return host
}

// dial connects over the client's own link to a machine, which no fault cuts.
func (s *site) dial(ctx context.Context, machine string, port int) (conn net.Conn, err error) {
	err = s.network.AtJudge(func() error {
		conn, err = new(net.Dialer).DialContext(ctx, "tcp4", fmt.Sprintf("10.99.%d.2:%d", 1+slices.Index(machines, machine), port))
		return err
	})
	return conn, err
}

// spawn starts a daemon on a machine, as a user.
func (s *site) spawn(machine, user, log string, argv ...string) error {
	out, err := os.OpenFile(s.path(log+"-"+machine+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer out.Close()
	argv = s.network.Command(machine, as(user, argv...)...)
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = s.dir, out, out, &syscall.SysProcAttr{Setsid: true}
	cmd.Env = append(os.Environ(), "GENDAC_SECRET=only-the-namespaces-of-this-run-reach-its-members")
	if err := cmd.Start(); err != nil {
		return err
	}
	s.members[machine] = cmd.Process
	go func() { _ = cmd.Wait() }() // most end by a fault
	return nil
}

func as(user string, argv ...string) []string {
	return append([]string{"setpriv", "--reuid", user, "--regid", user, "--init-groups"}, argv...)
}

// run runs a program on a machine to its end.
func (s *site) run(ctx context.Context, machine string, argv ...string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	all := s.network.Command(machine, argv...)
	cmd := exec.CommandContext(ctx, all[0], all[1:]...)
	cmd.Dir = s.dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%v: %w: %s", argv, err, out)
	}
	return string(out), err
}

// processes are all that run in a machine's namespace.
func (s *site) processes(machine string) (pids []int) {
	there, err := os.Stat("/run/netns/" + s.network.Command(machine)[3])
	all, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range all {
		pid, _ := strconv.Atoi(filepath.Base(dir))
		if its, gone := os.Stat(dir + "/ns/net"); err == nil && gone == nil && os.SameFile(its, there) {
			pids = append(pids, pid)
		}
	}
	return pids
}

func (s *site) signal(machine string, signal syscall.Signal) (count int) {
	pids := s.processes(machine)
	for _, pid := range pids {
		_ = syscall.Kill(pid, signal) // it may have ended
	}
	return len(pids)
}

// freeze stops all processes of a machine, also those that were started meanwhile.
func (s *site) freeze(machine string) {
	s.signal(machine, syscall.SIGSTOP)
	s.signal(machine, syscall.SIGSTOP)
}

// kill ends all processes of a machine so that none can react to the end of another.
func (s *site) kill(machine string) {
	s.freeze(machine)
	for tries := 0; s.signal(machine, syscall.SIGKILL) > 0 && tries < 1000; tries++ {
		time.Sleep(10 * time.Millisecond)
	}
}

// lose is a power failure: the other machines get no reset, and no word from a guard.
func (s *site) lose(machine string) error {
	s.freeze(machine)
	defer s.kill(machine)
	return s.network.Isolate(machine)
}

func (s *site) restore(machine string) error {
	return errors.Join(s.network.Heal(), s.boot(s, machine))
}

// server returns the first process of the database on a machine, or zero.
func (s *site) server(machine string) int {
	name := func(pid string) string {
		text, _ := os.ReadFile("/proc/" + pid + "/comm")
		return strings.TrimSpace(string(text))
	}
	for _, pid := range s.processes(machine) {
		stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
		if want := s.database().program(); len(fields) > 1 && name(strconv.Itoa(pid)) == want && name(fields[1]) != want {
			return pid
		}
	}
	return 0
}

// rejoined waits until one server takes writes and the other has one of those, and returns the first.
func (s *site) rejoined(ctx context.Context) (primary string, err error) {
	since := time.Now()
	err = await(ctx, "a primary with a standby", func() error {
		acks := s.client.since(since)
		if len(acks) == 0 {
			return fmt.Errorf("no write is acknowledged: %v", s.client.lastErrors())
		}
		primary = acks[len(acks)-1].server
		first := slices.IndexFunc(acks, func(a ack) bool { return a.server == primary && a.term == acks[len(acks)-1].term })
		return s.database().replicated(ctx, s, other(primary), acks[first].id)
	})
	return primary, err
}

// settled waits until the pair could fail over, and returns the primary.
func (s *site) settled(ctx context.Context) (string, error) {
	began := time.Now()
	primary, err := s.rejoined(ctx)
	if err != nil {
		return "", err
	}
	err = await(ctx, "a standby that may take over", func() error {
		acks := s.client.since(began) // the primary may change meanwhile
		primary = acks[len(acks)-1].server
		return s.ready(ctx, s, other(primary))
	})
	return primary, err
}

func await(ctx context.Context, what string, try func() error) error {
	for deadline := time.Now().Add(patience); ; pause(ctx, 300*time.Millisecond) {
		err := try()
		if err == nil {
			return nil
		}
		if ctx.Err() != nil || time.Now().After(deadline) {
			return fmt.Errorf("waiting for %s: %w", what, errors.Join(ctx.Err(), err))
		}
	}
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}
