package main

import (
	"context"
	"crypto/rand"
	"embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/gendac/gendac/bench/rig/netnstest"
	"github.com/gendac/gendac/cluster/admin"
)

//go:embed cluster.yaml haproxy.cfg
var configuration embed.FS

// A site is three machines at one switch. They share a directory with programs, configuration, state and logs.
type site struct {
	network *netnstest.Network
	dir     string
	members map[string]*exec.Cmd
}

func newSite(ctx context.Context) (*site, error) {
	if _, err := exec.LookPath("haproxy"); err != nil {
		return nil, fmt.Errorf("install the package haproxy: %w", err)
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	s := &site{members: map[string]*exec.Cmd{}}
	if s.network, err = netnstest.New("a1", "b1", "w1"); err != nil {
		return nil, err
	}
	if s.dir, err = os.MkdirTemp("", "gendac-"); err != nil {
		return nil, errors.Join(err, s.network.Close())
	}
	if err := errors.Join(
		s.network.Segment(), os.CopyFS(s.dir, configuration), os.Symlink(self, s.path("shop")),
		run(ctx, "go", "build", "-o", s.path("gendac"), "github.com/gendac/gendac/cluster/cmd/gendac"),
	); err != nil {
		return nil, s.close(err)
	}
	return s, nil
}

func run(ctx context.Context, program string, args ...string) error {
	if out, err := exec.CommandContext(ctx, program, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s %v: %w: %s", program, args, err, out)
	}
	return nil
}

func (s *site) path(name string) string { return filepath.Join(s.dir, name) }

func (s *site) admin(member string) string { return "unix:" + s.path(member+".sock") }

func (s *site) start(member string) error {
	log, err := os.OpenFile(s.path(member+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	argv := s.network.Command(member, s.path("gendac"), "node", "-f", "cluster.yaml", "--name", member,
		"--data", s.path(member), "--admin", s.admin(member), "--agent-check", ":7401")
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Dir, cmd.Stderr, cmd.SysProcAttr = s.dir, log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	cmd.Env = append(os.Environ(), "GENDAC_SECRET="+secret)
	if err := cmd.Start(); err != nil {
		return err
	}
	s.members[member] = cmd
	return nil
}

func (s *site) signal(member string, signal syscall.Signal) error {
	return s.members[member].Process.Signal(signal)
}

func (s *site) kill(member string) error {
	err := s.signal(member, syscall.SIGKILL)
	_ = s.members[member].Wait() // it reports the signal
	delete(s.members, member)
	return err
}

// order runs the command line, as an operator on w1 would.
func (s *site) order(ctx context.Context, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	return run(ctx, s.path("gendac"), append(args, "--admin", s.admin("w1"))...)
}

// awaitStandbys returns when both pairs have a standby.
func (s *site) awaitStandbys(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var alarms []string
	for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		status, err := admin.Client{Addr: s.admin("w1")}.Status(ctx)
		if err != nil {
			continue
		}
		standbys := 0
		for _, i := range status.Instances {
			if i.Role == "standby" && i.Phase == "running" {
				standbys++
			}
		}
		if alarms = status.Alarms; standbys == 2 {
			return nil
		}
	}
	return fmt.Errorf("waiting for two standbys (alarms: %q): %w", alarms, ctx.Err())
}

// close ends the members, whose guards end the rest. After a failure it keeps the directory, and adds its name to the error.
func (s *site) close(failure error) error {
	for member := range s.members {
		failure = errors.Join(failure, s.kill(member))
	}
	if failure = errors.Join(failure, s.network.Close()); failure != nil && !errors.Is(failure, context.Canceled) {
		return fmt.Errorf("%w; the logs are in %s", failure, s.dir)
	}
	return errors.Join(failure, os.RemoveAll(s.dir))
}

// secret closes the cluster to processes that lack it.
var secret = rand.Text()
