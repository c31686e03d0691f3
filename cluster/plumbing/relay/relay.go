// Package relay is not for users: it brings a member's web page to a browser, which can use neither a Unix socket nor a token. It listens
// on loopback, lets in browsers that have opened a one-time link, and passes their requests on with the credentials of an admin.Client.
package relay

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
)

const cookieName = "gendac"

// Serve relays on addr, a loopback HOST:PORT, until ctx ends; then it returns nil. It calls offer with a link that lets one browser in, and
// with a new one whenever that was used. The error matches admin.ErrBadRequest if addr is no loopback address.
func Serve(ctx context.Context, addr string, member admin.Client, offer func(link string)) error {
	if !adminserver.IsLocal(addr) || strings.HasPrefix(addr, admin.UnixPrefix) {
		return fmt.Errorf("%w: address %q: want a loopback HOST:PORT; from another machine, forward the port with ssh -L", admin.ErrBadRequest, addr)
	}
	proxy, err := proxyTo(member)
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return fmt.Errorf("relay: %w", err)
	}
	r := &relay{origin: "http://" + l.Addr().String(), path: "/" + rand.Text() + "/", session: rand.Text(), offer: offer}
	mux := http.NewServeMux()
	mux.HandleFunc("/", refuse)
	mux.HandleFunc("GET /open/{ticket}", r.open)
	mux.Handle(r.path, r.admitted(http.StripPrefix(r.path, proxy)))
	server := &http.Server{Handler: http.NewCrossOriginProtection().Handler(mux), ReadTimeout: admin.RequestTimeout}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })() // Serve tells what matters
	r.renew()
	if err := server.Serve(l); ctx.Err() == nil {
		return fmt.Errorf("relay: %w", err)
	}
	return nil
}

type relay struct {
	origin string
	// path begins the paths of the page. A browser sends a cookie to every port of a host, also to that of another user. It does not for a path
	// that the other user cannot guess.
	path    string
	session string // the value of the cookie
	offer   func(link string)

	mu     sync.Mutex
	ticket string // of the link that has not been used
}

func (r *relay) renew() {
	r.ticket = rand.Text()
	r.offer(r.origin + "/open/" + r.ticket)
}

// open exchanges the ticket for the cookie.
func (r *relay) open(w http.ResponseWriter, req *http.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !same(req.PathValue("ticket"), r.ticket) {
		refuse(w, req)
		return
	}
	r.renew()
	http.SetCookie(w, &http.Cookie{Name: cookieName, Value: r.session, Path: r.path, HttpOnly: true, SameSite: http.SameSiteLaxMode})
	http.Redirect(w, req, r.path, http.StatusSeeOther)
}

// admitted passes on the requests that have the cookie. The path must not lead out of the page, into the rest of the API.
func (r *relay) admitted(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if c, err := req.Cookie(cookieName); err != nil || !same(c.Value, r.session) || strings.Contains(req.URL.Path, "..") {
			refuse(w, req)
			return
		}
		h.ServeHTTP(w, req)
	})
}

func same(a, b string) bool { return subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }

func refuse(w http.ResponseWriter, _ *http.Request) {
	http.Error(w, "Each link works once. Open the latest link that your terminal shows.", http.StatusForbidden)
}

func proxyTo(member admin.Client) (http.Handler, error) {
	way, base := member.Transport()
	to, err := url.Parse(base + admin.UIPath)
	if err != nil {
		return nil, fmt.Errorf("%w: address %q: %w", admin.ErrBadRequest, member.Addr, err)
	}
	return &httputil.ReverseProxy{
		Transport: way,
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(to)
			r.Out.Header = http.Header{"Content-Type": r.In.Header["Content-Type"]} // the browser does not say who calls
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			w.Header().Set("Refresh", "2")
			http.Error(w, fmt.Sprintf("The member at %s does not answer: %v\nThis page tries again. Every other member has the same page.", member.Addr, err), http.StatusServiceUnavailable)
		},
		ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug), // the page shows that a stream was cut
	}, nil
}
