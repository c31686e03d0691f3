package adminserver

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/user"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

// maxPath is the longest path of a socket, in bytes, on the platforms that the product runs on.
const maxPath = 103

// An Option of NewServer.
type Option func(*options)

type options struct {
	hosts   []string
	group   string
	further map[string]admin.Access
	tokens  bool
	count   counter
	keys    *keyring.Ring
	also    []string
	open    map[string]net.Listener // by their addresses
	ui      UI
}

// Also makes the server listen on further addresses.
func Also(addrs ...string) Option { return func(o *options) { o.also = append(o.also, addrs...) } }

// Inherited gives the server sockets that are open already, such as those of systemd. If the server is to listen on the address of one of
// them (see WithAddrsOf), it uses that socket, and closes it in the end. The rules for callers are those of the address, but the server leaves
// the owner and the mode of a Unix socket as they are.
func Inherited(listeners ...net.Listener) Option {
	return func(o *options) {
		o.open = map[string]net.Listener{}
		for _, l := range listeners {
			o.open[addrOf(l)] = l
		}
	}
}

// WithAddrsOf returns those of addrs that are not empty, followed by the addresses of the listeners that are not among them.
func WithAddrsOf(addrs []string, listeners []net.Listener) []string {
	all := slices.DeleteFunc(slices.Clone(addrs), func(addr string) bool { return addr == "" })
	for _, l := range listeners {
		if !slices.Contains(all, addrOf(l)) {
			all = append(all, addrOf(l))
		}
	}
	return all
}

func addrOf(l net.Listener) string {
	if l.Addr().Network() == "unix" {
		return admin.UnixPrefix + l.Addr().String()
	}
	return l.Addr().String()
}

// Hosts also accepts requests whose Host header is one of these, besides the loopback names with the listener's port:
// HOST:PORT as the clients write it, for example behind a port that is forwarded.
func Hosts(hosts ...string) Option { return func(o *options) { o.hosts = append(o.hosts, hosts...) } }

// SocketGroup lets the members of a group of the operating system, a name or a number, use a Unix socket. Without it only the user
// that the process runs as, and root, may.
func SocketGroup(group string) Option { return func(o *options) { o.group = group } }

// SocketAccess gives the users of another group limited access to a Unix socket. A user in several groups gets the highest access.
// Any user can then connect, and the peer's credentials decide, so it needs Linux.
func SocketAccess(group string, access admin.Access) Option {
	return func(o *options) {
		if o.further == nil {
			o.further = map[string]admin.Access{}
		}
		o.further[group] = access
	}
}

// WantTokens requires a token from all callers on a loopback address, also from the member's user. Probes and users of a Unix socket need none.
func WantTokens() Option { return func(o *options) { o.tokens = true } }

// Secured lets the server listen on addresses that other machines reach. It speaks TLS there, and whoever calls needs a token, or a certificate
// of the ring's authorities that says what it allows: see keyring.Access. Probes need neither.
func Secured(keys *keyring.Ring) Option { return func(o *options) { o.keys = keys } }

// CheckAddr returns an error if no server can listen on addr, which must be HOST:PORT or unix:PATH. Without TLS the host must be a loopback
// one. The error is an *AddressError.
func CheckAddr(addr string, secured bool) error {
	path, isUnix := strings.CutPrefix(addr, admin.UnixPrefix)
	err := error(nil)
	switch {
	case !isUnix:
		if _, _, bad := net.SplitHostPort(addr); bad != nil {
			err = errors.New("not host:port")
		} else if !secured && !IsLocal(addr) {
			err = errNotLocal
		}
	case path == "":
		err = errors.New("the path of the socket is missing")
	case len(path) > maxPath:
		err = fmt.Errorf("the path of a socket has at most %d bytes, this one has %d", maxPath, len(path))
	}
	if err != nil {
		return &AddressError{Addr: addr, Err: err}
	}
	return nil
}

// listen opens the address that the server was given. The errors are about the address and do not repeat it.
func listen(addr string, o options) (net.Listener, peerRule, error) {
	path, isUnix := strings.CutPrefix(addr, admin.UnixPrefix)
	inherited := o.open[addr]
	if !isUnix {
		if inherited != nil {
			return inherited, peerRule{}, nil
		}
		l, err := net.Listen("tcp", addr)
		return l, peerRule{}, err
	}
	rule := peerRule{on: true, uid: os.Geteuid(), gid: -1}
	mode := fs.FileMode(0o600)
	if o.group != "" {
		gid, err := groupID(o.group)
		if err != nil {
			return nil, rule, err
		}
		rule.gid, mode = gid, 0o660
	}
	if len(o.further) > 0 {
		var err error
		if rule.further, err = accessOf(o.further); err != nil {
			return nil, rule, err
		}
		mode = 0o666 // a file has one group only
	}
	if inherited != nil {
		return inherited, rule, nil
	}
	l, err := listenUnix(path)
	if err != nil {
		return nil, rule, err
	}
	// The server answers nobody before this is done, and checks the credentials of clients that have connected by then.
	if err = os.Chmod(path, mode); err == nil && rule.gid >= 0 {
		err = os.Chown(path, -1, rule.gid)
	}
	if err != nil {
		l.Close()
		return nil, rule, err
	}
	return l, rule, nil
}

// listenUnix replaces a socket file that an ended process has left behind.
func listenUnix(path string) (net.Listener, error) {
	l, err := net.Listen("unix", path)
	if !errors.Is(err, syscall.EADDRINUSE) || !abandoned(path) {
		return l, err
	}
	if err := os.Remove(path); err != nil {
		return nil, err
	}
	return net.Listen("unix", path)
}

// abandoned says whether path is a socket at which nobody listens.
func abandoned(path string) bool {
	info, err := os.Lstat(path)
	if err != nil || info.Mode().Type() != fs.ModeSocket {
		return false
	}
	conn, err := net.Dial("unix", path)
	if err == nil {
		conn.Close()
	}
	return errors.Is(err, syscall.ECONNREFUSED)
}

func groupID(group string) (int, error) {
	if n, err := strconv.ParseUint(group, 10, 31); err == nil {
		return int(n), nil
	}
	g, err := user.LookupGroup(group)
	if err != nil {
		return 0, fmt.Errorf("group %q: %w", group, err)
	}
	return strconv.Atoi(g.Gid)
}

// IsLocal says that no other machine can reach a server on addr.
func IsLocal(addr string) bool {
	host, _, _ := net.SplitHostPort(addr)
	return strings.HasPrefix(addr, admin.UnixPrefix) || adminwire.IsLoopback(host)
}
