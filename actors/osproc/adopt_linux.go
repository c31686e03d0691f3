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
	"github.com/gendac/gendac/actors/osproc/internal/tree"
)

// privateDir opens the directory of the doors. Whoever can write to it could pose as a guard.
func privateDir(path string) (*os.File, error) {
	dir, err := os.OpenFile(path, os.O_RDONLY|syscall.O_DIRECTORY|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return nil, err
	}
	var info syscall.Stat_t
	if err = syscall.Fstat(int(dir.Fd()), &info); err == nil && (int(info.Uid) != os.Geteuid() || info.Mode&0o007 != 0) {
		err = fmt.Errorf("%s belongs to another user, or is open to all", path)
	}
	if err != nil {
		dir.Close()
		return nil, err
	}
	return dir, nil
}

// checkPrivate fails if privateDir does.
func checkPrivate(path string) error {
	dir, err := privateDir(path)
	if err != nil {
		return err
	}
	return dir.Close()
}

// knock connects to the guard behind a door; nil if there is none.
func knock(path string) (*net.UnixConn, error) {
	if _, err := os.Lstat(path); err != nil {
		return nil, nil
	}
	dir, err := privateDir(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	conn, err := net.DialUnix("unix", nil, inDir(dir, path))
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
	return guard, string(title) == detachedTitle+"\n"
}

// adopt takes over the guard that an earlier member has detached. It waits for one that is still stopping its command. If there is none, the
// child is nil.
func adopt(until context.Context, ctx *app.Context, cfg Config, become settings, env []string) (*child, legacy, error) {
	for {
		conn, err := knock(cfg.doorway(ctx.Instance()).Path)
		if err != nil {
			return nil, legacy{}, fmt.Errorf("osproc: look for a detached %s: %w", cfg.name(), err)
		} else if conn == nil {
			return nil, legacy{}, nil
		}
		c, told, err := claimGuard(until, conn, ctx, cfg, become, env)
		if err == nil {
			return c, told, nil
		}
		_ = conn.Close()
		select {
		case <-until.Done():
			return nil, legacy{}, fmt.Errorf("osproc: an earlier %s has not ended, and cannot be adopted: %w", cfg.name(), err)
		case <-time.After(askAgain / 10):
		}
	}
}

func claimGuard(until context.Context, conn *net.UnixConn, ctx *app.Context, cfg Config, become settings, env []string) (*child, legacy, error) {
	var told legacy
	slot, ledger, at, err := tree.Offer() // not released after an error: the guard may have moved in
	if err != nil {
		return nil, told, err
	}
	inTime := context.AfterFunc(until, func() { _ = conn.Close() })
	defer inTime()
	if err := sendFiles(conn, ledger); err != nil {
		return nil, told, err
	}
	if _, err := fmt.Fprintln(conn, encode(claim{Slot: at})); err != nil {
		return nil, told, err
	}
	outputs, err := receiveFiles(conn, 2)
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
	c := newChild(ctx, cfg, told.Around, become, told.file(become), env)
	c.guard, _ = os.FindProcess(told.Guard) // which never fails on Linux
	c.slot, c.control, c.status, c.answers, c.owes = slot, conn, conn, answers, !told.Around.none()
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
	if !c.slot.Await(guardAnswer) {
		_ = c.guard.Kill()
		c.slot.Await(killGrace)
	}
	if !c.outcome.over {
		return true, errors.New("its guard was killed")
	}
	return false, nil
}

// open has the guard listen at its door. With verbMaintain it also drops its deadline.
func (c *child) open(how verb, way doorway) error {
	err := os.MkdirAll(filepath.Dir(way.Path), 0o700)
	if err == nil {
		if err = checkPrivate(filepath.Dir(way.Path)); err == nil {
			return c.call(request{Verb: how, Door: &way})
		}
	}
	return fmt.Errorf("osproc: the socket of a guard: %w", err)
}

// resume ends maintenance: the lease of ctx guards the command again, if that is active. Without a lease it is demoted or killed at once.
func (c *child) resume(ctx *app.Context) error {
	c.stopRenewing()
	if ctx.Role() != app.Active {
		return c.call(request{Verb: verbResume, Until: lineUntil + " 0"})
	}
	line, ok := c.around.deadline(ctx.NoticeSuspend, ctx.HeldUntil, 0)
	if !ok { // nobody else is active yet, so there is time to demote
		now := sinceBoot()
		if line = fmt.Sprint(lineUntil, " ", now); c.around.Roles {
			line += fmt.Sprint(" ", now+c.stopTimeout.Nanoseconds())
		}
	}
	c.delegateProof(ctx)
	err := c.call(request{Verb: verbResume, Until: line})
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
