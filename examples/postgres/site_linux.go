package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/bench/rig/porttest"
)

// patience bounds every wait.
const patience = 3 * time.Minute

var hosts = map[string]string{"a1": "127.0.0.1", "b1": "127.0.0.2", "w1": "127.0.0.3"}

// A site is three members on loopback. They share a directory with the program, configuration, data and logs.
type site struct {
	dir, port, password string
	owner               *syscall.Credential // of the database; nil: this user
	members             map[string]*exec.Cmd
}

// newSite moves a specification here. Server is the database's user, and listen its setting for the address.
func newSite(ctx context.Context, specification, server, listen string) (*site, error) {
	ports, err := porttest.Free(2)
	if err != nil {
		return nil, err
	}
	s := &site{port: strconv.Itoa(ports[0]), password: rand.Text(), members: map[string]*exec.Cmd{}}
	if s.dir, err = os.MkdirTemp("", "gendac-"); err != nil {
		return nil, err
	}
	specification = strings.NewReplacer(
		"10.0.0.", "127.0.0.", ":7100", fmt.Sprint(":", ports[1]),
		"/var/lib/postgresql/shop", s.path("${member}"), "/var/lib/redis/shop", s.path("${member}"),
		"/etc/gendac/db.password", fmt.Sprintf("%s\n      port: %s\n      settings: {%s: \"${host}\"}", s.path("password"), s.port, listen),
	).Replace(specification)
	if err := errors.Join(install(ctx, s.path("gendac")), s.giveTo(server),
		os.WriteFile(s.path("cluster.yaml"), []byte(specification), 0o600), os.WriteFile(s.path("password"), []byte(s.password), 0o600),
	); err != nil {
		return nil, s.close(err)
	}
	return s, nil
}

// install puts the program gendac at a path. Tests replace it, so that they build only once.
var install = build

func build(ctx context.Context, path string) error {
	_, err := run(ctx, nil, "go", "build", "-o", path, "github.com/gendac/gendac/cluster/cmd/gendac")
	return err
}

// giveTo gives the directory to the user as whom a member that is root runs the database.
func (s *site) giveTo(name string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	who, err := user.Lookup(name)
	if err != nil {
		return err
	}
	uid, _ := strconv.Atoi(who.Uid)
	gid, _ := strconv.Atoi(who.Gid)
	s.owner = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	return os.Chown(s.dir, uid, gid)
}

func run(ctx context.Context, as *syscall.Credential, program string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, program, args...)
	if as != nil {
		cmd.Dir, cmd.SysProcAttr = "/", &syscall.SysProcAttr{Credential: as}
	}
	out, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s: %w: %s", program, err, out)
	}
	return strings.TrimSpace(string(out)), err
}

func (s *site) path(name string) string { return filepath.Join(s.dir, name) }

func (s *site) start(members ...string) error {
	for _, member := range members {
		log, err := os.OpenFile(s.path(member+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			return err
		}
		cmd := exec.Command(s.path("gendac"), "node", "-f", "cluster.yaml", "--name", member, "--data", s.path(member+".state"), "--admin", "unix:"+s.path(member+".sock"))
		cmd.Dir, cmd.Stderr, cmd.SysProcAttr = s.dir, log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		if err := errors.Join(cmd.Start(), log.Close()); err != nil {
			return err
		}
		s.members[member] = cmd
	}
	return nil
}

// end returns when the member's process has ended.
func (s *site) end(member string, signal syscall.Signal) error {
	cmd := s.members[member]
	delete(s.members, member)
	defer time.AfterFunc(patience, func() { _ = cmd.Process.Kill() }).Stop()
	err := cmd.Process.Signal(signal)
	_ = cmd.Wait() // it reports the signal
	return err
}

// order runs the command line, as an operator on w1 would.
func (s *site) order(ctx context.Context, args ...string) (string, error) {
	return run(ctx, nil, s.path("gendac"), append(args, "--admin", "unix:"+s.path("w1.sock"))...)
}

// await tries until the answer matches, and returns the match.
func await(ctx context.Context, pattern string, try func(context.Context) (string, error)) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var last error
	for want := regexp.MustCompile(pattern); ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		out, err := try(ctx)
		if err == nil && want.MatchString(out) {
			return want.FindString(out), nil
		} else if ctx.Err() == nil {
			last = errors.Join(err, errors.New(out))
		}
	}
	return "", fmt.Errorf("waiting for %s: %w", pattern, errors.Join(ctx.Err(), last))
}

// awaitWhy waits for words of "gendac why db".
func (s *site) awaitWhy(ctx context.Context, pattern string) (string, error) {
	return await(ctx, pattern, func(ctx context.Context) (string, error) { return s.order(ctx, "why", "db") })
}

// close ends the members, and so the servers. After a failure it keeps the directory, and adds its name to the error.
func (s *site) close(failure error) error {
	if failure != nil && s.members["w1"] != nil { // servers outlive members in maintenance
		if _, err := s.order(context.Background(), "unmaintain", "db"); err == nil {
			time.Sleep(2 * time.Second) // for the members to hear of it
		}
	}
	for member := range s.members {
		failure = errors.Join(failure, s.end(member, syscall.SIGKILL))
	}
	if failure != nil && !errors.Is(failure, context.Canceled) {
		return fmt.Errorf("%w; the logs are in %s", failure, s.dir)
	}
	_, err := await(context.Background(), "", func(context.Context) (string, error) { return "", os.RemoveAll(s.dir) }) // the servers may still write
	return errors.Join(failure, err)
}

// awaitSuccessor waits until "why" has no objection to a standby. Of the preferred member it then says how the unit came to leave it.
func (s *site) awaitSuccessor(ctx context.Context, member string) (string, error) {
	return s.awaitWhy(ctx, `(?m)^`+member+` +(`+member+` stands by, and takes over|the unit was moved to .*\[db: standby at \d+[^(\]]*\])`)
}
