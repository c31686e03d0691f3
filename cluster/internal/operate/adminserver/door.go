package adminserver

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/localuser"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// maxConnections bounds the connections of one server; fewer if the process may have few descriptors.
const maxConnections = 64

// A door is a listener that bounds the connections that are open. At the bound a new one takes the place of the one that
// has waited longest without a request under way; if there is none, the new connection is refused with ErrOverloaded.
type door struct {
	net.Listener
	rule peerRule
	most int
	tls  bool // is spoken on the connections

	further func() int // places beyond most, for callers of entities; nil: none

	mu     sync.Mutex
	guests []*guest // in the order in which they came
}

// A guest is one connection.
type guest struct {
	net.Conn
	door     *door
	peer     credentials
	access   admin.Access // what its process may do
	refused  error        // why its process may not use the API
	stranger error        // on a loopback port: why its process needs a token
	busy     bool         // a request is being answered; guarded by door.mu
	closed   sync.Once
}

const fullAnswer = "HTTP/1.1 503 Service Unavailable\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n" +
	`{"error": "admin: the member has too much to do: too many connections", "code": "overloaded"}` + "\n"

// Accept waits for the next connection that finds a place.
func (d *door) Accept() (net.Conn, error) {
	for {
		conn, err := d.Listener.Accept()
		if err != nil {
			return nil, err
		}
		g := &guest{Conn: conn, door: d}
		g.peer, g.access, g.refused = d.rule.check(conn)
		if _, isTCP := conn.LocalAddr().(*net.TCPAddr); isTCP && !d.tls {
			g.stranger = localuser.Check(conn) // the kernel names the user only while the caller's end is open
		}
		leaves, ok := d.place(g)
		if leaves != nil {
			_ = leaves.Close()
		}
		if ok {
			return g, nil
		}
		if !d.tls {
			_ = conn.SetDeadline(time.Now().Add(time.Second)) // fails on a connection that is closed, as the next line then does
			_, _ = conn.Write([]byte(fullAnswer))             // a courtesy
		}
		conn.Close()
	}
}

// place makes room for g, if need be by the end of one that has nothing under way.
func (d *door) place(g *guest) (leaves *guest, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.isFull() {
		i := slices.IndexFunc(d.guests, func(g *guest) bool { return !g.busy })
		if i < 0 {
			return nil, false
		}
		leaves = d.guests[i]
		d.guests = slices.Delete(d.guests, i, i+1)
	}
	d.guests = append(d.guests, g)
	return leaves, true
}

func (d *door) isFull() bool {
	beyond := len(d.guests) - d.most
	return beyond >= 0 && (d.further == nil || beyond >= d.further())
}

// Close gives the place back.
func (g *guest) Close() error {
	g.closed.Do(func() {
		g.door.mu.Lock()
		defer g.door.mu.Unlock()
		g.door.guests = slices.DeleteFunc(g.door.guests, func(other *guest) bool { return other == g })
	})
	return g.Conn.Close()
}

func (g *guest) isStranger() bool { return g != nil && g.stranger != nil }

func (g *guest) setBusy(busy bool) {
	g.door.mu.Lock()
	defer g.door.mu.Unlock()
	g.busy = busy
}

type guestKey struct{}

// welcome makes the connection known to the handlers of its requests.
func welcome(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, guestKey{}, within(conn))
}

// within is the guest of a connection, also under TLS.
func within(conn net.Conn) *guest {
	if secured, is := conn.(*tls.Conn); is {
		conn = secured.NetConn()
	}
	g, _ := conn.(*guest)
	return g
}

// guestOf is the connection of a request; nil if the door is not ours.
func guestOf(ctx context.Context) *guest {
	g, _ := ctx.Value(guestKey{}).(*guest)
	return g
}

// moved notes that the answer is out and the connection waits for the next request.
func moved(conn net.Conn, state http.ConnState) {
	if g := within(conn); g != nil && state == http.StateIdle {
		g.setBusy(false)
	}
}

// guarded passes a request to h unless its Host, its origin or its user is not allowed.
func (g gate) guarded(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if guest := guestOf(r.Context()); guest != nil {
			guest.setBusy(true)
		}
		who, _ := r.Context().Value(identityKey{}).(identity)
		err := cmp.Or(who.err, g.checkHost(r))
		if need := needs(r.URL.Path); err == nil && !who.may(need) {
			err = fmt.Errorf("%w: %s has %v access, and this needs %v access", admin.ErrAccess, callerOf(r).Who, who.shownAccess(), need)
		}
		if err != nil {
			deny(w, r, err)
			return
		}
		h.ServeHTTP(w, r)
	})
}

// checkHost refuses requests to a name that is not the machine's own. A browser sends such a request when a page of another
// site has made its own name point to loopback, and then that page may read the answer. No browser uses a Unix socket. With TLS the names in the
// member's certificate are its own, and so is every address: nobody can make one point elsewhere.
func (g gate) checkHost(r *http.Request) error {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	if local != nil && local.Network() == "unix" || r.Host == "" { // HTTP/1.0, as balancers speak it; a browser always names a host
		return nil
	}
	if slices.ContainsFunc(g.hosts, func(host string) bool { return strings.EqualFold(host, r.Host) }) {
		return nil
	}
	name, port, err := net.SplitHostPort(r.Host)
	if err != nil {
		name, port = strings.TrimSuffix(strings.TrimPrefix(r.Host, "["), "]"), "80"
	}
	tcp, hasPort := local.(*net.TCPAddr)
	if adminwire.IsLoopback(strings.ToLower(name)) && (!hasPort || port == strconv.Itoa(tcp.Port)) {
		return nil
	}
	if r.TLS != nil && g.keys.IsDerived() { // no browser accepts that certificate, and it names no host
		return nil
	}
	if r.TLS != nil && g.keys != nil && (net.ParseIP(name) != nil || g.keys.Keys().Chain[0].VerifyHostname(name) == nil) {
		return nil
	}
	return fmt.Errorf("%w: %q; use the address that the member listens on, or allow this one with --admin-host", admin.ErrHost, r.Host)
}
