package admin

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
)

const maxReply = 16 << 20 // bytes of one message

// A Client asks the member whose admin API listens at Addr (host:port, https://host:port, or unix:PATH). It keeps no connection open between
// requests, unless Keeping has made it, and is safe for many goroutines. A context without a deadline gets RequestTimeout.
type Client struct {
	Addr string
	// By and Why are the caller's name and reason for the audit. A request's own values take precedence.
	By, Why string
	// Token is the secret of a token, if the member wants one.
	Token string
	// TLS is for an Addr that begins with https://.
	TLS TLS
	// Member names another member that is to answer; the one at Addr forwards the request. It applies to Status, Overview, Journal, Log,
	// Actors and Holds.
	Member string

	kept   *connection       // nil: one for each request
	direct http.RoundTripper // nil: the member is at Addr
}

// A connection is the way to one member for many requests.
type connection struct {
	client *http.Client
	base   string
}

// keptConnections is how many connections a client keeps at most. A member has places for 64 of all its clients.
const keptConnections = 8

// Keeping returns a copy of the client that keeps up to eight connections open between requests. Do not change its fields. Call
// release when you are done.
func (c Client) Keeping() (kept Client, release func()) { return c.KeepingUpTo(keptConnections) }

// KeepingUpTo is Keeping with another number of connections, for calls of entities. A member has 512 further places for those.
func (c Client) KeepingUpTo(connections int) (kept Client, release func()) {
	if c.direct != nil {
		return c, func() {}
	}
	c.kept = nil
	client, base := c.http()
	way := client.Transport.(*stated).RoundTripper.(*http.Transport)
	way.DisableKeepAlives, way.IdleConnTimeout = false, RequestTimeout/2 // before the member ends them
	way.MaxConnsPerHost, way.MaxIdleConnsPerHost = connections, connections
	c.kept = &connection{client, base}
	return c, way.CloseIdleConnections
}

// Via returns a copy of the client whose requests go to way. Addr then only names the member in errors, and Token and TLS are not used.
func (c Client) Via(way http.RoundTripper) Client {
	c.kept, c.direct = nil, way
	return c
}

// rpc returns a client for one call.
func (c Client) rpc() *connect.Client {
	client, base := c.http()
	return connect.NewClient(connecthttp.NewTransport(client, base, connecthttp.WithReadMaxBytes(maxReply), connecthttp.WithCompressors()))
}

// question makes a call that changes nothing.
func question[Q, A any](ctx context.Context, c Client, call func(context.Context, Q) (A, error), q Q) (A, error) {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	answer, err := call(ctx, q)
	return answer, c.failed(err, ErrUnreachable)
}

// order makes a call that changes something. If its answer is lost or cannot be read, the error matches ErrUncertain.
func order[Q, A any](ctx context.Context, c Client, call func(context.Context, Q) (A, error), q Q) (A, error) {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	answer, err := call(ctx, q)
	return answer, c.failed(err, ErrUncertain)
}

// http returns a client for one request, and the URL of the member. It uses no proxy from the environment, and no connection outlives
// the request, unless Keeping has made c.
func (c Client) http() (client *http.Client, base string) {
	if c.kept != nil {
		return c.kept.client, c.kept.base
	}
	if c.direct != nil {
		return &http.Client{Transport: &stated{RoundTripper: c.direct, by: c.By, why: c.Why, member: c.Member}, CheckRedirect: noRedirect}, "http://localhost"
	}
	path, isUnix := strings.CutPrefix(c.Addr, UnixPrefix)
	switch {
	case isUnix:
		base = "http://localhost" // not used to connect
	case strings.HasPrefix(c.Addr, TLSPrefix):
		base = c.Addr
	default:
		base = "http://" + c.Addr
	}
	dial := func(ctx context.Context, network, addr string) (net.Conn, error) {
		if isUnix {
			network, addr = "unix", path
		}
		conn, err := new(net.Dialer).DialContext(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		if strings.HasPrefix(c.Addr, TLSPrefix) {
			if conn, err = c.TLS.secure(ctx, conn, addr); err != nil {
				return nil, err
			}
		}
		return &wary{Conn: conn}, nil
	}
	way := &stated{RoundTripper: &http.Transport{DisableKeepAlives: true, DialContext: dial, DialTLSContext: dial}, by: c.By, why: c.Why, token: c.token(), member: c.Member}
	return &http.Client{Transport: way, CheckRedirect: noRedirect}, base
}

func noRedirect(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// failed gives an error of a call the form of this package: a *Refusal for what the member said, else what became of the request. Without an
// answer that is lost.
func (c Client) failed(err, lost error) error {
	said := (*connect.Error)(nil)
	if err == nil {
		return nil
	}
	switch errors.As(err, &said); {
	case said == nil || !said.IsRemote() && said.Unwrap() != nil:
		return c.unanswered(err, lost)
	case said.Code() == connect.CodeUnimplemented && len(said.Details()) == 0:
		return &Refusal{Text: said.Message() + ": the member may run an older release", Code: "not_found"}
	}
	if code := adminwire.CodeIn(said); code != "" {
		return &Refusal{Text: said.Message(), Code: Code(code)}
	}
	if _, bad := url.Parse("http://" + strings.TrimPrefix(c.Addr, TLSPrefix)); bad != nil && !strings.HasPrefix(c.Addr, UnixPrefix) {
		return fmt.Errorf("%w: address %q: %w", ErrBadRequest, c.Addr, adminwire.RootCause(bad))
	}
	if errors.Is(lost, ErrUncertain) {
		return fmt.Errorf("%w: %s: %w: %s", ErrUncertain, c.Addr, ErrBadReply, said.Message())
	}
	return fmt.Errorf("%w: %s: %s", ErrBadReply, c.Addr, said.Message())
}

// unanswered tells a request that was never sent from one whose answer did not arrive, and from one that was sent to somebody else.
func (c Client) unanswered(err, lost error) error {
	if errors.Is(err, errNotHTTP) {
		return fmt.Errorf("%w: %s: %w", ErrBadReply, c.Addr, errNotHTTP)
	}
	if never := (*neverSent)(nil); errors.As(err, &never) {
		return fmt.Errorf("%w: %s: %w", ErrUnreachable, c.Addr, never)
	}
	var op *net.OpError
	var dns *net.DNSError
	if errors.As(err, &dns) || errors.As(err, &op) && op.Op == "dial" {
		lost = ErrUnreachable // it was never sent
	}
	return fmt.Errorf("%w: %s: %w", lost, c.Addr, adminwire.RootCause(err))
}

var errNotHTTP = errors.New("this is no admin address, it answers something else than HTTP")

// A wary connection fails with errNotHTTP if the other side speaks something else. Only then is it certain that an order was not understood:
// any other end of a connection may have followed it.
type wary struct {
	net.Conn
	heard   bool // guarded by being read by one goroutine
	strange atomic.Bool
}

func (w *wary) Read(p []byte) (int, error) {
	n, err := w.Conn.Read(p)
	if !w.heard && n > 0 {
		w.heard = true
		const begins = "HTTP/"
		w.strange.Store(!strings.HasPrefix(string(p[:n]), begins[:min(n, len(begins))]))
	}
	if w.strange.Load() {
		return 0, errNotHTTP
	}
	return n, err
}

// Write fails for the same reason, if the other side spoke before it was asked.
func (w *wary) Write(p []byte) (int, error) {
	n, err := w.Conn.Write(p)
	if err != nil && w.strange.Load() {
		err = errNotHTTP
	}
	return n, err
}

// RequestTimeout bounds one request at the server, and at a client whose context has no deadline.
const RequestTimeout = 10 * time.Second

// UnixPrefix begins an address that is the path of a Unix socket: "unix:/run/gendac/a1.sock".
const UnixPrefix = "unix:"

// UIPath begins the paths of the web page.
const UIPath = "/ui/"

// Transport returns what carries any request to the member with the client's credentials, and the URL that such requests begin with.
func (c Client) Transport() (way http.RoundTripper, base string) {
	client, base := c.http()
	return client.Transport, base
}
