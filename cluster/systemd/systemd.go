// Package systemd makes a member a service of Type=notify. A program that embeds a member needs two calls:
//
//	cfg.AdminListeners, err = systemd.Listeners() // before anything starts a process
//	n, err := node.Start(cfg)
//	go systemd.Notify(n, logger)
//
// Outside of systemd both do nothing. The directory units has the units of "gendac node", and docs/start/installing.md explains them.
package systemd

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-systemd/v22/activation"
	"github.com/coreos/go-systemd/v22/daemon"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/roles"
)

const (
	feedsPerTimeout = 4
	statusPause     = 250 * time.Millisecond // at least between two status lines
	lookForStop     = time.Second
	maxNamed        = 4 // units that a status line names; it counts more
)

// A Member is what Notify needs of a *node.Node.
type Member interface {
	Alive(ctx context.Context) error
	WatchRoles() *roles.Watch
	Done() <-chan struct{}
}

// A stopper is a Member that tells of its stop, as a *node.Node does.
type stopper interface {
	Stopping() bool
	StopTimeout() time.Duration
}

// Listeners returns the sockets that systemd has passed to this process, for node.Config.AdminListeners. It takes all of them, so a
// second call returns none. It fails if one of them is not a stream socket.
func Listeners() ([]net.Listener, error) {
	var listeners []net.Listener
	for _, file := range activation.Files(true) {
		l, err := net.FileListener(file)
		file.Close()
		if err != nil {
			for _, l := range listeners {
				l.Close()
			}
			return nil, fmt.Errorf("systemd: socket %q: use ListenStream= in its unit: %w", file.Name(), err)
		}
		listeners = append(listeners, l)
	}
	return listeners, nil
}

// Notify reports a started member to systemd until the member has ended. The program should end then, too.
//
// It says READY=1 at once: the first member of a cluster must be able to start before there is a majority. It keeps the member's roles
// and epochs in the status line. If the unit has WatchdogSec, it feeds the watchdog whenever the loop that renews the lease has
// answered. That loop also answers without a majority, so systemd kills only a member that hangs, or one whose abandoned
// application keeps its unit down. When the member stops,
// it extends TimeoutStopSec to what the applications may need.
//
// Problems go to log, which may be nil. If systemd has not asked for notifications, Notify returns at once.
func Notify(m Member, log *slog.Logger) {
	if os.Getenv("NOTIFY_SOCKET") == "" {
		return
	}
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	timeout, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		log.Error("watchdog of systemd not fed", slog.Any("err", err))
	}
	notifier{member: m, log: log, send: func(state string) {
		if _, err := daemon.SdNotify(false, state); err != nil {
			log.Warn("systemd not notified", slog.Any("err", err))
		}
	}}.run(timeout)
}

type notifier struct {
	member Member
	log    *slog.Logger
	send   func(state string)
}

// run returns when the member has ended. The timeout is the watchdog's; zero: there is none.
func (n notifier) run(timeout time.Duration) {
	n.send(daemon.SdNotifyReady)
	var feeding sync.WaitGroup
	if timeout > 0 {
		feeding.Go(func() { n.feed(timeout) })
	}
	if m, tells := n.member.(stopper); tells {
		feeding.Go(func() { n.extendStop(m) })
	}
	n.showRoles()
	n.send(daemon.SdNotifyStopping) // from here on TimeoutStopSec counts, and not the watchdog
	feeding.Wait()
}

func (n notifier) feed(timeout time.Duration) {
	for n.pause(timeout / feedsPerTimeout) {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		err := n.member.Alive(ctx)
		cancel()
		if err != nil {
			n.log.Warn("watchdog of systemd not fed", slog.Any("err", err))
			continue
		}
		n.send(daemon.SdNotifyWatchdog)
	}
}

// extendStop asks for the time that the applications' stops may take, which TimeoutStopSec cannot know: once for the handover, and once for
// the units that found no successor.
func (n notifier) extendStop(m stopper) {
	for n.pause(lookForStop) {
		if m.Stopping() {
			n.send(fmt.Sprintf("EXTEND_TIMEOUT_USEC=%d", 2*m.StopTimeout().Microseconds()))
			return
		}
	}
}

// showRoles returns when the member begins to end. A change of one unit costs the work of one unit.
func (n notifier) showRoles() {
	w := n.member.WatchRoles()
	defer w.Close()
	held := map[app.Role]map[model.Unit]bool{app.Active: {}, app.Standby: {}}
	shown := ""
	for range w.Changed() {
		for _, s := range w.Take() {
			for _, units := range held {
				delete(units, s.Unit)
			}
			if s.Held {
				held[s.Role][s.Unit] = true
			}
		}
		if line := statusLine(w, len(held[app.Active]), len(held[app.Standby])); line != shown {
			shown = line
			n.send("STATUS=" + line)
			n.pause(statusPause)
		}
	}
}

func statusLine(w *roles.Watch, active, standby int) string {
	if active+standby == 0 {
		return "no role"
	}
	if active+standby > maxNamed {
		return fmt.Sprintf("units: %d active, %d standby", active, standby)
	}
	var each []string
	for _, s := range w.Held() {
		each = append(each, s.String())
	}
	return strings.Join(each, "; ")
}

// pause returns false if the member has ended.
func (n notifier) pause(d time.Duration) bool {
	select {
	case <-n.member.Done():
		return false
	case <-time.After(d):
		return true
	}
}
