package osproc

import (
	"cmp"
	"context"
	"log/slog"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc/internal/listener"
)

// A Survivor is the sign that a service without a probe has outlived its command: the socket behind the address of its Check or Ready began
// to listen while the command started, and still listens after its end. That fails no stop, because the socket may be that of a proxy which
// happened to start at the same time.
type Survivor struct {
	Instance string
	socket   listener.Socket
}

// Addr is where the socket listens.
func (s Survivor) Addr() netip.AddrPort { return s.socket.Addr }

// Listens reports whether that very socket still listens.
func (s Survivor) Listens() bool { return slices.Contains(listener.All(), s.socket) }

// resolveWithin bounds the look-up of a name that a check has just looked up.
const resolveWithin = 100 * time.Millisecond

// A socketWatch finds the sockets of one process's service. Its methods are safe for any goroutine, and do nothing if it is nil.
type socketWatch struct {
	instance string
	stateDir string // holds a socketNote for each of own; empty: there is no such directory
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
	for _, note := range listeningNotes(c.StateDir) {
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
	addrs := resolve(address)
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
	if err := (socketNote{w.instance, socket, w.guard}).store(w.stateDir); err != nil {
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
		if s := (Survivor{w.instance, socket}); s.Listens() {
			w.log.Warn("the process has ended, but its socket still listens: the service can be active twice", slog.String("addr", s.Addr().String()))
			if report != nil {
				report(s)
			}
			break
		}
	}
	w.own = nil
	listeningNotes(w.stateDir) // removes the records of closed sockets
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

// resolve returns nothing if it fails.
func resolve(address string) (addrs []netip.AddrPort) {
	ctx, cancel := context.WithTimeout(context.Background(), resolveWithin)
	defer cancel()
	host, service, _ := net.SplitHostPort(address)
	port, _ := net.DefaultResolver.LookupPort(ctx, "tcp", service)
	hosts, _ := net.DefaultResolver.LookupNetIP(ctx, "ip", cmp.Or(host, "localhost"))
	for _, addr := range hosts {
		addrs = append(addrs, netip.AddrPortFrom(addr, uint16(port)))
	}
	return addrs
}
