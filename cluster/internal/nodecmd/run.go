package nodecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/systemd"
)

// runNode runs the member until ctx ends and then stops it in order.
func runNode(ctx context.Context, f nodeFlags, stderr io.Writer) error {
	cfg, err := f.config(ctx, stderr)
	if err == nil && f.program != nil {
		err = f.program.Setup(ctx, &cfg)
	}
	if ctx.Err() != nil {
		return nil // told to stop during Setup, or while it asked for the specification: nothing has been started
	}
	if err != nil {
		return err
	}
	if err := makeSocketDir(f.admin); err != nil {
		return err
	}
	inPod, err := f.pod.prepare(cfg.Logger)
	if err != nil {
		return err
	}
	flush, err := f.telemetry.start(&cfg)
	if err != nil {
		return err
	}
	defer flush()
	hangUp := make(chan os.Signal, 1)
	signal.Notify(hangUp, syscall.SIGHUP) // from here on it ends nothing
	defer signal.Stop(hangUp)
	n, err := f.start(cfg)
	if err != nil {
		return fmt.Errorf("node: %w", elsewhere(err))
	}
	go reloadOn(hangUp, n, cfg.Logger)
	go systemd.Notify(n, cfg.Logger)
	defer inPod(n)()
	cfg.Logger.Info("running", slog.String("member", f.name), slog.String("admin", n.Admin()))
	failure := f.serve(ctx, n, f.greeter(cfg.Logger, stderr), stderr)
	select {
	case <-n.Done():
		if err := cmp.Or(endOf(n), failure); err != nil {
			return err
		}
		return n.Stop(context.Background(), node.Force()) // a command has stopped the member, and only Stop tells what that has lost
	default:
		err := stop(n, cfg)
		if failure != nil && err != nil {
			return fmt.Errorf("%w; %v", failure, err) //nolint:errorlint // the failure decides the exit status, so that the member is restarted
		}
		return cmp.Or(failure, err)
	}
}

func stop(n *node.Node, cfg node.Config) error {
	cfg.Logger.Info("stopping")
	bounded, cancel := context.WithTimeout(context.Background(), stopWithin(cfg.Spec)+n.StopTimeout())
	defer cancel()
	switch err := n.Stop(bounded); {
	case errors.Is(err, node.ErrHeld):
		cfg.Logger.Error("not stopped", slog.Any("err", err), slog.String("do", "start the others, or end it all the same with "+
			"gendac stop --force or a second signal: that loses what only this member has"))
		<-n.Done()
		return endOf(n)
	case err != nil:
		return fmt.Errorf("node: stop: %w", err)
	}
	return nil
}

// exitIncomplete is the exit status of a member that was told to stop, and has lost work in that. The shipped unit does not restart it.
const exitIncomplete = 7

// ExitStatus returns the exit status for the errors that have their own, and otherwise fallback.
func ExitStatus(err error, fallback int) int {
	switch {
	case IsUsage(err):
		return admin.ExitUsage
	case errors.Is(err, assembly.ErrIncomplete):
		return exitIncomplete
	default:
		return fallback
	}
}

// endOf is why a member failed; nil if somebody stopped it, or removed it from the cluster.
func endOf(n *node.Node) error {
	if err := n.Err(); err != nil && !errors.Is(err, node.ErrRemoved) { // that one has ended in order, and has said why
		return fmt.Errorf("node: %w", err)
	}
	return nil
}

// reloadOn reads the member's files again at each signal, until the member has ended.
func reloadOn(signals <-chan os.Signal, n *node.Node, log *slog.Logger) {
	for {
		select {
		case <-signals:
			if err := n.Reload(); err != nil {
				log.Warn("files cannot be used, what was read before stays in use", slog.Any("err", err))
				continue
			}
			log.Info("files read again, at a signal")
		case <-n.Done():
			return
		}
	}
}

// elsewhere says what to do about an admin address that somebody has, such as another member on the same machine.
func elsewhere(err error) error {
	if isAdminTaken(err) {
		return fmt.Errorf("%w: give another --admin, or 127.0.0.1:0, which picks a free port", err)
	}
	return err
}

func isAdminTaken(err error) bool {
	_, isAdmin := errors.AsType[*adminserver.AddressError](err)
	return isAdmin && errors.Is(err, syscall.EADDRINUSE)
}

// stopWithin is how long all applications may take to stop: those of a group stop one after the other.
func stopWithin(s *spec.Spec) time.Duration {
	var all time.Duration
	for _, a := range s.Applications {
		all += a.StopWithin()
	}
	return all
}
