package osproc

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/internal/tree"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// knock connects to the guard behind a door; nil if there is none.
func knock(path string) (*net.UnixConn, error) {
	if _, err := os.Lstat(path); err != nil {
		return nil, nil
	}
	dir, err := procguard.PrivateDir(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	conn, err := net.DialUnix("unix", nil, procguard.InDir(dir, path))
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.ECONNREFUSED) {
		return nil, nil
	}
	return conn, err
}

// visit returns the guard that listens for an instance, if one does, and whether it is detached.
func (c Config) visit(instance string) (guard *os.Process, detached bool) {
	if c.StateDir == "" {
		return nil, false
	}
	conn, _ := knock(c.doorway(instance).Path)
	if conn == nil {
		return nil, false
	}
	defer func() { _ = conn.Close() }()
	var peer *syscall.Ucred
	if raw, err := conn.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) { peer, _ = syscall.GetsockoptUcred(int(fd), syscall.SOL_SOCKET, syscall.SO_PEERCRED) })
	}
	if peer == nil || peer.Pid <= 1 {
		return nil, false
	}
	guard, _ = os.FindProcess(int(peer.Pid))
	title, _ := os.ReadFile(fmt.Sprintf("/proc/%d/comm", peer.Pid))
	return guard, string(title) == procguard.DetachedTitle+"\n"
}

// adopt takes over the guard that an earlier member has detached. It waits for one that is still stopping its command. If there is none, the
// child is nil.
func adopt(until context.Context, ctx *app.Context, cfg Config, become procguard.Settings, env []string) (*child, procguard.Legacy, error) {
	for {
		conn, err := knock(cfg.doorway(ctx.Instance()).Path)
		if err != nil {
			return nil, procguard.Legacy{}, fmt.Errorf("osproc: look for a detached %s: %w", cfg.name(), err)
		} else if conn == nil {
			return nil, procguard.Legacy{}, nil
		}
		c, told, err := claimGuard(until, conn, ctx, cfg, become, env)
		if err == nil {
			return c, told, nil
		}
		_ = conn.Close()
		select {
		case <-until.Done():
			return nil, procguard.Legacy{}, fmt.Errorf("osproc: an earlier %s has not ended, and cannot be adopted: %w", cfg.name(), err)
		case <-time.After(askAgain / 10):
		}
	}
}

func claimGuard(until context.Context, conn *net.UnixConn, ctx *app.Context, cfg Config, become procguard.Settings, env []string) (*child, procguard.Legacy, error) {
	var told procguard.Legacy
	slot, ledger, at, err := tree.Offer() // not released after an error: the guard may have moved in
	if err != nil {
		return nil, told, err
	}
	inTime := context.AfterFunc(until, func() { _ = conn.Close() })
	defer inTime()
	if err := procguard.SendFiles(conn, ledger); err != nil {
		return nil, told, err
	}
	if _, err := fmt.Fprintln(conn, procguard.Encode(procguard.Claim{Slot: at})); err != nil {
		return nil, told, err
	}
	outputs, err := procguard.ReceiveFiles(conn, 2)
	if err != nil {
		return nil, told, err
	}
	answers := bufio.NewReader(conn)
	line, err := answers.ReadBytes('\n')
	if err == nil {
		err = json.Unmarshal(line, &told)
	}
	if err == nil && !inTime() {
		err = context.Cause(until)
	}
	if err != nil {
		return nil, told, errors.Join(err, outputs[0].Close(), outputs[1].Close())
	}
	c := newChild(ctx, cfg, told.Around, become, fileOf(told, become), env)
	c.guard, _ = os.FindProcess(told.Guard) // which never fails on Linux
	c.slot, c.control, c.status, c.answers, c.owes = slot, conn, conn, answers, !told.Around.None()
	c.pid.Store(int64(told.PID))
	if told.Active {
		c.promoted.Store(max(1, int64(time.Until(ctx.HeldUntil()))))
	}
	c.reap = c.awaitAdopted
	ctx.Logger().Info("process adopted", slog.String("command", c.name), slog.Int("pid", told.PID), slog.Int("guard", told.Guard))
	c.logOutput(ctx, cfg.Outputs, outputs, told.Written)
	close(c.told)
	go c.hear()
	go c.wait()
	return c, told, nil
}

// awaitAdopted waits for the end of a guard that is no child of this process.
func (c *child) awaitAdopted() (killed bool, err error) {
	<-c.talk.over
	select {
	case <-c.parted:
		return false, nil
	default:
	}
	if !c.slot.Await(procguard.AnswerWithin) {
		_ = c.guard.Kill()
		c.slot.Await(killGrace)
	}
	if !c.outcome.Over {
		return true, errors.New("its guard was killed")
	}
	return false, nil
}

// open has the guard listen at its door. With VerbMaintain it also drops its deadline.
func (c *child) open(how procguard.Verb, way procguard.Doorway) error {
	err := os.MkdirAll(filepath.Dir(way.Path), 0o700)
	if err == nil {
		if err = procguard.CheckPrivate(filepath.Dir(way.Path)); err == nil {
			return c.call(procguard.Request{Verb: how, Door: &way})
		}
	}
	return fmt.Errorf("osproc: the socket of a guard: %w", err)
}

// resume ends maintenance: the lease of ctx guards the command again, if that is active. Without a lease it is demoted or killed at once.
func (c *child) resume(ctx *app.Context) error {
	c.stopRenewing()
	if ctx.Role() != app.Active {
		return c.call(procguard.Request{Verb: procguard.VerbResume, Until: procguard.LineUntil + " 0"})
	}
	line, ok := deadline(c.around, ctx.NoticeSuspend, ctx.HeldUntil, 0)
	if !ok { // nobody else is active yet, so there is time to demote
		now := procguard.SinceBoot()
		if line = fmt.Sprint(procguard.LineUntil, " ", now); c.around.Roles {
			line += fmt.Sprint(" ", now+c.stopTimeout.Nanoseconds())
		}
	}
	c.delegateProof(ctx)
	err := c.call(procguard.Request{Verb: procguard.VerbResume, Until: line})
	if err == nil && (!c.around.Roles || c.mayBeActive()) {
		c.owe(ctx)
	}
	c.startRenewing(ctx)
	return err
}

// part lets go of a guard that is in maintenance.
func (c *child) part(log *slog.Logger) {
	c.stopRenewing()
	close(c.parted)
	c.logging.Wait()
	c.control.Close()
	c.status.Close()
	log.Info("process detached", slog.String("command", c.name), slog.Int64("pid", c.pid.Load()), slog.Int("guard", c.guard.Pid))
}
