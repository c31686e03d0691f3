package osproc

import (
	"cmp"
	"log/slog"
	"net"
	"net/url"
	"slices"
	"sync"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/internal/listener"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

// A socketWatch finds the sockets of one process's service. Its methods are safe for any goroutine, and do nothing if it is nil.
type socketWatch struct {
	instance string
	stateDir string // holds a SocketNote for each of own; empty: there is no such directory
	log      *slog.Logger

	mu     sync.Mutex
	guard  int               // the process of the command's guard
	before []listener.Socket // listened before the process started, as those of a proxy or of systemd do
	asked  []string          // the addresses that have answered
	own    []listener.Socket
}

// watchSockets has to be called before the process starts. It returns nil if there is a probe, or no address to watch.
func (c Config) watchSockets(ctx *app.Context) *socketWatch {
	if len(c.Probe) > 0 || c.Check.address()+c.Ready.address() == "" {
		return nil
	}
	return &socketWatch{instance: ctx.Instance(), stateDir: c.StateDir, log: ctx.Logger(), before: listener.All()}
}

// watchAdoptedSockets takes over the sockets that the member's earlier process has found for an adopted command.
func (c Config) watchAdoptedSockets(ctx *app.Context) *socketWatch {
	w := c.watchSockets(ctx)
	if w == nil {
		return nil
	}
	for _, note := range procguard.ListeningNotes(c.StateDir) {
		if note.Instance == w.instance {
			w.own = append(w.own, note.Socket)
		}
	}
	return w
}

// started records the guard of the process.
func (w *socketWatch) started(process *child) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.guard = process.guardPID()
}

// answered records the sockets behind a check when that first succeeds. Later ones may be those of a successor on this machine.
func (w *socketWatch) answered(check *Check) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	address := check.address()
	if address == "" || slices.Contains(w.asked, address) {
		return
	}
	w.asked = append(w.asked, address)
	addrs := procguard.Resolve(address)
	for _, s := range listener.All() {
		if slices.ContainsFunc(addrs, s.Serves) && !slices.Contains(w.before, s) {
			w.add(s)
		}
	}
}

// add needs the lock.
func (w *socketWatch) add(socket listener.Socket) {
	w.own = append(w.own, socket)
	if w.stateDir == "" {
		return
	}
	if err := (procguard.SocketNote{Instance: w.instance, Socket: socket, Guard: w.guard}).Store(w.stateDir); err != nil {
		w.log.Warn("after a restart, this member cannot tell whether the service has outlived its command", slog.Any("err", err))
	}
}

// ended reports a Survivor, if the process that has ended has left one.
func (w *socketWatch) ended(report func(Survivor)) {
	if w == nil {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, socket := range w.own {
		if s := procguard.SurvivorAt(w.instance, socket); s.Listens() {
			w.log.Warn("the process has ended, but its socket still listens: the service can be active twice", slog.String("addr", s.Addr().String()))
			if report != nil {
				report(s)
			}
			break
		}
	}
	w.own = nil
	procguard.ListeningNotes(w.stateDir) // removes the records of closed sockets
}

// address is the host and port to which a check connects; empty if it is nil or a command.
func (c *Check) address() string {
	if c == nil {
		return ""
	}
	if page, err := url.Parse(c.Get); c.Get != "" && err == nil {
		return net.JoinHostPort(page.Hostname(), cmp.Or(page.Port(), page.Scheme))
	}
	return c.Connect
}
