package adminserver

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/tail"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/descriptors"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/localuser"
	"github.com/gendac/gendac/cluster/internal/operate/adminwire"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/gdict"
)

// A Backend is the member behind the API. Its methods are called from many goroutines at once. Their errors match those of this package, or of
// the floors below.
type Backend interface {
	Name() string
	// Status describes the member now. It waits for nothing but the member itself, and not long for that.
	Status() admin.Status
	// Overview summarizes the status. The error is that of Overlook.
	Overview(what admin.Selection) (admin.Overview, error)
	// Units is a page of the units that are selected, after the one that is named. The error is that of PageOf.
	Units(what admin.Selection, after string) (admin.Page, error)
	// Examine asks the named members how they are, or all if none is named. A member that does not answer in time has an Err in its Checkup.
	Examine(ctx context.Context, only []string) []admin.Checkup
	// Forward puts a question of a caller to another member, which answers it with Forwarded. If that does not answer, the error matches
	// ErrSilent.
	Forward(ctx context.Context, member string, question []byte) ([]byte, error)
	// Drill injects a fault into another member, and returns nil just before it takes effect.
	Drill(ctx context.Context, f admin.Failure) error
	// Ready returns nil if the member has joined, has the state, and votes if it should; else what is missing.
	Ready(ctx context.Context) error
	// Alive returns nil if the member's own loop runs.
	Alive(ctx context.Context) error
	// Role returns nil if the member has the role for a unit, under a lease that holds. Else the error matches ErrNotHeld or
	// ErrUnknownGroup. It waits for no other member.
	Role(unit string, role app.Role) (admin.Held, error)
	// Shutdown returns nil when the stop no longer waits for other members; the member then ends by itself. If ctx ends
	// first, it returns ErrHeld.
	Shutdown(ctx context.Context, force bool) error

	// Switchover orders the unit's standby to take over from its active, and returns when that has begun.
	Switchover(ctx context.Context, unit string) error
	// Controls returns the interface for operating the cluster.
	Controls() admin.Controls
	Specifications() admin.Specifications
	// Audit returns the audit, which records every call that could change something.
	Audit() Audit
	// Journal yields what the member's instances were told lately, each as one line of JSON: of all, or of a group or unit.
	Journal(ctx context.Context, unit model.Unit) iter.Seq2[[]byte, error]
	// Log is what the member has logged lately, and its incarnation.
	Log() (lines *tail.Lines, incarnation uint64)
	// Output returns the latest lines that a unit's processes have written here, and a number that changes when their numbering
	// restarts.
	Output(unit model.Unit) (lines *tail.Lines, incarnation uint64)
	// Actors are those of the member's process whose ids contain match.
	Actors(ctx context.Context, match string) admin.ActorTree
	// Tokens are what callers may identify themselves with.
	Tokens() Tokens

	// Dict is the dictionary that the members share. It is valid once Joined returns nil; before that the error matches ErrNotJoined.
	Dict() *gdict.Dict
	Joined() error
	// OpenedDict is a dictionary that the member's program has opened; joined is Joined for it. Errors: ErrGroupNotOpen.
	OpenedDict(name string) (dict *gdict.Dict, joined func() error, err error)

	// RaftGroups describes the groups that are open on the member: the cluster's own first, then the others by name.
	RaftGroups(ctx context.Context) []admin.RaftGroup
	// RaftGroup describes one of them, or returns ErrGroupNotOpen.
	RaftGroup(ctx context.Context, name string) (admin.RaftGroup, error)
	// TransferLeadership makes a member lead a group and returns when a majority has confirmed that.
	TransferLeadership(ctx context.Context, group, to string) (admin.Transfer, error)
}

// An AddressError says that the API cannot listen on the address it was given.
type AddressError struct {
	Addr string
	Err  error
}

// Error names the address and what is wrong with it.
func (e *AddressError) Error() string { return fmt.Sprintf("admin: address %q: %v", e.Addr, e.Err) }

// Unwrap returns what the operating system said.
func (e *AddressError) Unwrap() error { return e.Err }

var errNotLocal = errors.New("other machines reach this address, and it needs TLS: give a secret, or --admin-cert and --admin-key, or use 127.0.0.1:PORT, [::1]:PORT or unix:PATH")

// A Server answers one member's admin requests.
type Server struct {
	doors   []*door // one for each address
	http    *http.Server
	gate    gate
	serving bool
	served  sync.WaitGroup
	streams context.Context
	ending  context.CancelFunc // of the streams
}

// NewServer listens on addr and answers from then on. addr is HOST:PORT (port 0 picks a free one, see Addr), or unix:PATH, a socket that only
// the user of this process and root may use. On a loopback address or localhost, other users need a token. Any other host needs Secured. A used port or another
// unusable address is an *AddressError.
func NewServer(addr string, backend Backend, opts ...Option) (*Server, error) {
	s, err := Listen(addr, opts...)
	if err != nil {
		return nil, err
	}
	s.Serve(backend)
	return s, nil
}

// Listen is the first half of NewServer: it takes the address. Clients can connect, and wait for Serve.
func Listen(addr string, opts ...Option) (*Server, error) {
	var o options
	for _, option := range opts {
		option(&o)
	}
	s := &Server{gate: gate{hosts: o.hosts, tokens: o.tokens, keys: o.keys, count: o.count, ui: o.ui}, http: newHTTPServer(nil)}
	s.streams, s.ending = context.WithCancel(context.Background())
	addrs := append([]string{addr}, o.also...)
	isSocket := func(addr string) bool { return strings.HasPrefix(addr, admin.UnixPrefix) }
	if (o.group != "" || len(o.further) > 0) && !slices.ContainsFunc(addrs, isSocket) {
		return nil, &AddressError{Addr: addr, Err: errors.New("a group can be given for a Unix socket only, unix:PATH")}
	}
	for _, at := range addrs {
		if err := s.open(at, o); err != nil {
			s.shut()
			return nil, err
		}
	}
	return s, nil
}

// open takes one address.
func (s *Server) open(addr string, o options) error {
	if err := CheckAddr(addr, o.keys != nil); err != nil {
		return err
	}
	isLoopbackPort := IsLocal(addr) && !strings.HasPrefix(addr, admin.UnixPrefix)
	if isLoopbackPort && !o.tokens && !localuser.CanCheck() {
		var err error
		if s.gate.own, err = localuser.Secret(); err != nil {
			return &AddressError{Addr: addr, Err: err}
		}
	}
	listener, rule, err := listen(addr, o)
	if err != nil {
		return &AddressError{Addr: addr, Err: adminwire.RootCause(err)}
	}
	s.doors = append(s.doors, &door{Listener: listener, rule: rule, most: descriptors.Share(maxConnections), tls: !IsLocal(addr)})
	return nil
}

// shut gives the addresses back while nobody has been let in.
func (s *Server) shut() {
	for _, d := range s.doors {
		_ = d.Close() // closing it again is harmless
	}
}

// Serve is the second half: from now on backend answers. Call it once, and not after Close.
func (s *Server) Serve(backend Backend) {
	s.http.Handler = newHandler(s.streams, backend, s.gate)
	s.serving = true
	for _, d := range s.doors {
		d.further = placesForCalls(backend)
		listener := net.Listener(d)
		if d.tls {
			listener = tls.NewListener(listener, s.gate.tlsConfig())
		}
		s.served.Go(func() { _ = s.http.Serve(listener) }) // always ErrServerClosed: nobody else closes the listener
	}
}

func newHTTPServer(handler http.Handler) *http.Server {
	return &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: admin.RequestTimeout / 2,
		ReadTimeout:       admin.RequestTimeout,
		WriteTimeout:      2 * admin.RequestTimeout,
		IdleTimeout:       admin.RequestTimeout,
		MaxHeaderBytes:    adminwire.MaxHeaders,
		ConnContext:       welcome,
		ConnState:         moved,
		// A stranger's bytes on the port are no news for the member's log.
		ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelDebug),
	}
}

// Addr is the address that is listened on, with the port that was picked: the first, if there are several.
func (s *Server) Addr() string { return addrOf(s.doors[0]) }

// Keys are those of Secured; nil without TLS.
func (s *Server) Keys() *keyring.Ring { return s.gate.keys }

// Close stops listening, and lets running requests finish until ctx ends. Then it cuts the rest and returns ctx's error.
// Closing twice is harmless.
func (s *Server) Close(ctx context.Context) error {
	s.ending()
	if !s.serving {
		s.shut()
		return nil
	}
	err := s.http.Shutdown(ctx)
	if err != nil {
		_ = s.http.Close() // the deadline is over; what is still open is cut, and err tells
	}
	s.served.Wait()
	return err
}

// Handler answers the API's requests, for programs that have their own listener. It answers requests whose Host is a loopback name, with the
// port of the listener where that is known, or one of hosts.
func Handler(backend Backend, hosts ...string) http.Handler {
	return newHandler(context.Background(), backend, gate{hosts: hosts})
}

// newHandler is Handler; ending ends the streams that run.
func newHandler(ending context.Context, backend Backend, g gate) http.Handler {
	mux := http.NewServeMux()
	running := &streams{slots: make(chan struct{}, maxStreams), ending: ending}
	mountRPC(running, mux, backend)
	mux.Handle("GET /v1/events", &eventPage{backend: backend, running: running})
	(&probes{backend}).register(mux)
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if g.ui != nil && browserAtRoot(r) {
			http.Redirect(w, r, admin.UIPath, http.StatusFound)
			return
		}
		refuse(w, fmt.Errorf("%w %q; there are /livez, /readyz, /active/UNIT, /standby/UNIT, /v1/events, and the procedures of gendac.admin.v1", admin.ErrNotFound, r.URL.Path))
	})
	sites := http.NewCrossOriginProtection()
	sites.SetDenyHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { deny(w, r, admin.ErrForbidden) }))
	api := g.identified(backend, audited(backend, g.guarded(sites.Handler(withCalls(backend, new(bodies).metered(forwarding(backend, mux)))))))
	api = g.count.around(api)
	if g.ui != nil {
		mux.Handle(admin.UIPath, visited(g.ui, backend, api))
	}
	return api
}

func refuse(w http.ResponseWriter, err error) {
	refusal, status := refusalOf(err)
	answer(w, status, refusal)
}

func answer(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(status)
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	_ = enc.Encode(body) // fails only when the client is gone, and then nobody is left to tell
}
