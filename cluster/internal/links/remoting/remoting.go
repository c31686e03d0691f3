package remoting

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/asynkron/protoactor-go/actor"
	"google.golang.org/grpc"

	"github.com/gendac/gendac/behaviours/plumbing/quota"
	"github.com/gendac/gendac/behaviours/process"
	"github.com/gendac/gendac/cluster/internal/links/demand"
	"github.com/gendac/gendac/cluster/internal/links/descriptors"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/links/remoting/internal/wire"
	"github.com/gendac/gendac/cluster/model"
)

// ShellName is the name of the one actor that a peer can reach.
const ShellName = "gendac"

// MaxBody is the largest body that Send takes, in bytes.
const MaxBody = 32 << 20

var (
	// ErrNoLink is returned by Send to a name whose link is not up at this moment.
	ErrNoLink = errors.New("remoting: no link")
	// ErrTooLarge is returned by Send for a body over MaxBody.
	ErrTooLarge = errors.New("remoting: body too large")
	// ErrBacklog is returned by Send while quota.LinkBytes wait for a peer.
	ErrBacklog = fmt.Errorf("remoting: %w", quota.ErrLinkFull)
	// ErrPortLost is what Err wraps when this member's port does not listen any more although nobody called Stop.
	ErrPortLost = errors.New("remoting: the port does not listen any more")
	// ErrTwice is returned by Start for an actor system in which another member lives.
	ErrTwice = errors.New("remoting: an actor system has room for one member at a time")
	// ErrStopped is returned after Stop.
	ErrStopped = errors.New("remoting: stopped")
)

// An AddressError says that an address cannot be served on.
type AddressError struct {
	Addr string // the bind address
	Err  error
}

func (e *AddressError) Error() string {
	return fmt.Sprintf("remoting: cannot listen on %s: %v", e.Addr, e.Err)
}
func (e *AddressError) Unwrap() error { return e.Err }

// A ConfigError names the field of a Config that cannot be used.
type ConfigError struct{ Field, Value, Problem string }

func (e *ConfigError) Error() string {
	return fmt.Sprintf("remoting: %s: %q: %s", e.Field, e.Value, e.Problem)
}

// Config names a member and its addresses.
type Config struct {
	Name        string // the member's name: not empty, unique in the cluster
	Cluster     string // members of another cluster are refused
	Incarnation uint64 // of this process; 0: process.Incarnation of the system
	Bind        string // host:port to listen on; port 0 picks one; "": 127.0.0.1:0
	Advertise   string // host:port under which peers reach it; "": what Bind became
	TLS         *TLS   // certificates from files
	// Secret gives certificates if TLS is nil. Without either, the connections are plain TCP.
	Secret keyring.Secret
	// OwnUser restricts plain TCP to the processes of this user and of root, on this machine.
	OwnUser bool
	// Seal is SealOf the secret that a guard of this process tells the peers when nothing of the process runs any more: see
	// Asker.TellEnded. Empty: there is none.
	Seal string
	// Beside leaves the address and the remote of the actor system as they are. Then see process.PublicPID.
	Beside bool
	// Known says which names are members. Hellos from other names are refused, and answered with the reason. nil: every name is a
	// member. It may change its mind: see Review.
	Known func(name string) bool
	// Type is the open type of this member, if it has one. OpenType returns that under which another member is admitted; nothing for a named
	// member. A certificate of a type speaks for just those. Nil: nobody is admitted.
	Type     string
	OpenType func(name string) string
	// OnDemand has the peers that SetPeers does not name. The link to one is made when an actor sends to it, and ends when it is idle.
	// Send makes no link, and keeps none. Nil: there are none.
	OnDemand demand.Directory
	Logger   *slog.Logger // nil: the actor system's

	poll time.Duration // between looks at the files of TLS
	idle time.Duration // for tests: after which a link on demand ends
}

// A LinkEvent is LinkUp, LinkDown, Replaced or Namesake.
type LinkEvent interface{ link() }

type (
	// LinkUp says that messages flow between us and Peer, in both directions.
	LinkUp struct{ Peer model.Member }
	// LinkDown ends what LinkUp began. One that is neither Refused nor Bye is silence, or the end of an idle link. Silence may be followed
	// by a second one with Refused, when the peer's port turns out to be closed. Any may be followed by one with Ended, once.
	LinkDown struct {
		Peer    model.Member
		Refused bool // nobody, or another process, listens at its address: the process is gone
		Bye     bool // it took its leave: Stop was called there
		Ended   bool // its guard has shown that nothing of it runs any more; then it is Refused too
	}
	// Replaced says that Peer has since linked with another process under our name, and will never link with this one
	// again: this process has to end.
	Replaced struct{ Peer model.Member }
	// Namesake says that a process at Addr was refused, because the member of that name is linked at its own address.
	Namesake struct{ Name, Addr string }
)

func (LinkUp) link()   {}
func (LinkDown) link() {}
func (Replaced) link() {}
func (Namesake) link() {}

// Remoting is one member's end of all its links. Its methods are safe for many goroutines.
type Remoting struct {
	cfg    Config
	log    *slog.Logger
	ring   *keyring.Ring
	system *actor.ActorSystem
	budget *quota.Budget
	server *grpc.Server
	pid    *actor.PID

	port          *process.Port
	demand        *demand.Links                         // nil without Config.OnDemand
	handlers      map[string]func(model.Member, []byte) // written before Open only
	answers       map[string]AnswerFunc                 // likewise
	forApplicants map[string]bool                       // likewise: see AnswerApplicants
	asked         chan struct{}                         // one for each question that is being answered
	onLink        func(LinkEvent)
	opened        atomic.Bool
	stopped       atomic.Bool
	gate          chan struct{} // closed when the shell has handled Open

	admitted atomic.Pointer[admissions] // replaced by the shell only
	met      addressSet                 // of present and recent peers
	seq      atomic.Uint64
	out      *writers
	shell    *shell
	names    *resolver
	loopback error // see onlyLoopback
	stats    counters
	warn     limiter
	lost     chan struct{} // closed when the port is lost
	err      error         // why, written before
	quit     context.Context
	cancel   context.CancelFunc
	work     sync.WaitGroup // the server, and dials under way
}

// Start makes system reachable for its peers: it listens on cfg.Bind, gives the system its address, and spawns the shell.
// From Open on, calls, monitors, links and inspections of package process, and messages to PIDs of linked members, reach
// them. Call it before you spawn an actor whose PID other members use, and again only after Stop. With protoactor's own Remote, start
// that first, and set cfg.Beside. No connection is accepted until Open. Errors: *ConfigError, *AddressError, ErrTwice.
func Start(system *actor.ActorSystem, cfg Config) (*Remoting, error) {
	if err := cfg.complete(system); err != nil {
		return nil, err
	}
	ring, err := cfg.ownKeys()
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", cfg.Bind)
	if err != nil {
		return nil, &AddressError{cfg.Bind, cause(err)}
	}
	if cfg.Advertise == "" {
		cfg.Advertise = listener.Addr().String()
	}
	r := &Remoting{
		cfg: cfg, log: cfg.Logger, ring: ring, system: system, budget: process.QuotaOf(system), handlers: map[string]func(model.Member, []byte){},
		answers: map[string]AnswerFunc{}, forApplicants: map[string]bool{},
		asked:  make(chan struct{}, maxQuestions),
		onLink: func(LinkEvent) {}, gate: make(chan struct{}), lost: make(chan struct{}),
	}
	r.server = grpc.NewServer(serverOptions(cfg.porter(ring, r.refusedCaller))...)
	r.admitted.Store(&admissions{})
	r.quit, r.cancel = context.WithCancel(context.Background())
	r.names, r.loopback = newResolver(r.quit, systemLookup), onlyLoopback(cfg, listener.Addr())
	r.out = &writers{
		congestion: congestion{delay: process.GateOf(system).Delay},
		system:     system.ID, self: cfg.Advertise, control: map[endpoint]*controlLane{}, current: map[endpoint]*writer{}, most: descriptors.Share(maxGreeted),
		dial: func(peer string, control bool) []grpc.DialOption {
			creds := cfg.porter(ring, r.refusedPeer)
			creds.peer, creds.openType = peer, cfg.OpenType
			return dialOptions(creds, func(ctx context.Context, addr string) (net.Conn, error) { return r.dialLink(ctx, addr, control) })
		},
		lost: func(at endpoint) { r.tell(outLost{at}) },
		failed: func(addr string, err error) {
			r.stats.failures.Add(1)
			level := slog.LevelDebug // a peer that dies just now, or is paused
			if msg := err.Error(); strings.Contains(msg, "tls:") || strings.Contains(msg, "handshake") {
				level = slog.LevelWarn
			}
			if !keyring.IsUntrusted(err.Error()) && r.warn.allow("connect "+addr) { // refusedPeer has logged that
				r.log.Log(context.Background(), level, "cannot connect", slog.String("addr", addr), slog.Any("err", err))
			}
		},
	}
	r.shell = newShell(r)
	if cfg.OnDemand != nil {
		r.demand = demand.New(demandTransport{r}, cfg.OnDemand, cfg.idle)
	}
	props := actor.PropsFromProducer(func() actor.Actor { return r.shell }, process.WithLargeStack())
	if !cfg.Beside {
		system.ProcessRegistry.Address = cfg.Advertise
	}
	if r.pid, err = system.Root.SpawnNamed(props, ShellName); err != nil {
		r.cancel()
		listener.Close()
		return nil, fmt.Errorf("%w: the name %q is taken there: %w", ErrTwice, ShellName, err)
	}
	r.answers[endedKind] = r.hearEnded
	r.connect()
	wire.Register(r.server, (&reader{r: r}).Receive)
	r.server.RegisterService(&questions, r)
	if ring != nil {
		r.work.Go(func() { ring.Watch(r.quit.Done(), cfg.poll, r.log) })
	}
	r.work.Go(func() {
		if err := r.server.Serve(newPorch(listener)); !r.stopped.Load() {
			r.losePort(err)
		}
	})
	return r, nil
}

// complete checks the fields and fills defaults.
func (c *Config) complete(system *actor.ActorSystem) error {
	if c.Name == "" || len(c.Name) > maxName || !utf8.ValidString(c.Name) {
		return &ConfigError{"Name", c.Name, fmt.Sprintf("give a name of 1 to %d bytes of UTF-8", maxName)}
	}
	if c.Logger == nil {
		c.Logger = system.Logger()
	}
	if c.Incarnation == 0 {
		c.Incarnation = process.Incarnation(system)
	}
	if c.Bind == "" {
		c.Bind = "127.0.0.1:0"
	}
	if c.poll == 0 {
		c.poll = keyring.Poll
	}
	if c.Known == nil {
		c.Known = func(string) bool { return true }
	}
	host, port, err := net.SplitHostPort(c.Bind)
	if err != nil {
		return &ConfigError{"Bind", c.Bind, "give host:port"}
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return &ConfigError{"Bind", c.Bind, "the port must be a number from 0 to 65535"}
	}
	if ip := net.ParseIP(host); c.Advertise == "" && (host == "" || ip != nil && ip.IsUnspecified()) {
		return &ConfigError{"Advertise", "", "required because Bind " + c.Bind + " names no single host"}
	}
	if c.Advertise != "" {
		if h, p, err := net.SplitHostPort(c.Advertise); err != nil || h == "" || p == "" || p == "0" {
			return &ConfigError{"Advertise", c.Advertise, "give host:port that peers can dial"}
		}
	}
	return nil
}

// cause strips what the caller knows already from an error of package net.
func cause(err error) error {
	if op := (*net.OpError)(nil); errors.As(err, &op) {
		return op.Err
	}
	return err
}

// losePort is for a port that was closed by something else than Stop: peers that dial it are refused, and take that for
// the death of this process.
func (r *Remoting) losePort(cause error) {
	if cause == nil {
		cause = errors.New("serving ended")
	}
	r.err = fmt.Errorf("%w: %s: %w", ErrPortLost, r.cfg.Bind, cause)
	r.log.Error("serving ended", slog.String("addr", r.cfg.Bind), slog.Any("err", cause))
	close(r.lost)
}

// Lost is closed when this member's port does not listen any more although Stop was not called; Err then says why. Peers
// that dial this process then take it for dead, so it has to end.
func (r *Remoting) Lost() <-chan struct{} { return r.lost }

// Err is nil until Lost is closed, and wraps ErrPortLost then.
func (r *Remoting) Err() error {
	select {
	case <-r.lost:
		return r.err
	default:
		return nil
	}
}

// Addr returns the host:port under which peers reach this member.
func (r *Remoting) Addr() string { return r.cfg.Advertise }

// Handle registers h for envelopes of a kind. Call it before Open; a kind twice, an empty kind, or one that begins with
// "link." panics. Handlers are called one at a time, one peer's messages in the order sent; h must not block and may
// keep body. A panic of h is logged and counted, and costs that message only.
func (r *Remoting) Handle(kind string, h func(from model.Member, body []byte)) {
	_, twice := r.handlers[kind]
	if twice || r.opened.Load() || kind == "" || kind == kindProcess || reserved(kind) {
		panic(fmt.Sprintf("remoting: Handle(%q): register each kind once, before Open, not in link.* and not %q", kind, kindProcess))
	}
	r.handlers[kind] = h
}

// Links registers h for link events: LinkUp and LinkDown alternate for each name. Call it before Open; the rules of Handle
// apply.
func (r *Remoting) Links(h func(LinkEvent)) {
	if r.opened.Load() {
		panic("remoting: Links after Open")
	}
	r.onLink = h
}

// Open lets peers in and begins to look for those named by SetPeers.
func (r *Remoting) Open() {
	if r.opened.CompareAndSwap(false, true) {
		r.tell(open{})
	}
}

// SetPeers replaces the peers' addresses: name to host:port. Our own name is ignored. A peer that is no longer named
// keeps its link until that breaks; a peer with a new address is dialled there.
func (r *Remoting) SetPeers(addrs map[string]string) { r.tell(peersAre{maps.Clone(addrs)}) }

// Review ends the links of members that Config.Known does not know any more, with a goodbye. Call it when that says something else
// than before.
func (r *Remoting) Review() { r.tell(review{}) }

// Send hands body to the link of a peer. It never blocks. nil means accepted, not delivered. body is copied. Errors: ErrNoLink, ErrTooLarge, ErrBacklog, ErrStopped.
func (r *Remoting) Send(name, kind string, body []byte) error {
	if r.stopped.Load() {
		return ErrStopped
	}
	if len(body) > MaxBody || len(kind) > maxName {
		return fmt.Errorf("%w: %q to %s: %d bytes, at most %d", ErrTooLarge, kind, name, len(body), MaxBody)
	}
	to, ok := r.admitted.Load().byName[name]
	if !ok {
		return ErrNoLink
	}
	w := r.out.mainWriter(to)
	if w == nil {
		return ErrNoLink
	}
	return w.push(r.envelope(kind, to.incarnation, body), maxQueued)
}

// AddressOf returns the address that the PIDs of a member have, also of our own one. It is false while there is no link to the member,
// unless one can be made on demand.
func (r *Remoting) AddressOf(name string) (string, bool) {
	if name == r.cfg.Name {
		return r.system.Address(), true
	}
	if r.demandedAt(name) != "" {
		return r.demand.AddressOf(name)
	}
	to, linked := r.admitted.Load().byName[name]
	if !linked {
		return "", false
	}
	return to.addr, true
}

// AddressOfProcess returns the same of one process of a member, by its incarnation. It is false for an earlier or later one.
func (r *Remoting) AddressOfProcess(name string, incarnation uint64) (string, bool) {
	if name == r.cfg.Name {
		return r.cfg.Advertise, incarnation == r.cfg.Incarnation
	}
	to, linked := r.admitted.Load().byName[name]
	if !linked && r.demand != nil {
		return r.demand.AddressOfProcess(name, incarnation)
	}
	if !linked || to.incarnation != incarnation {
		return "", false
	}
	return to.addr, true
}

func (r *Remoting) envelope(kind string, to uint64, body []byte) *process.Envelope {
	return &process.Envelope{
		Version: process.EnvelopeVersion, Kind: kind, From: r.cfg.Name, FromIncarnation: r.cfg.Incarnation,
		ToIncarnation: to, Seq: r.seq.Add(1), Body: body,
	}
}

// Reload reads the files of TLS now; by itself that happens within seconds of a change. Connections that are open stay; new ones
// use what was read. If the files are not good, the error says why and what was read before stays in use.
func (r *Remoting) Reload() error {
	changed, err := r.ring.Reload()
	if changed {
		r.ring.LogChange(r.log)
	}
	return inConfig(err)
}

// Problem says that the certificate ends soon or has ended; "" if it is fine.
func (r *Remoting) Problem() string { return r.ring.Problem(time.Now()) }

// tell posts to the shell.
func (r *Remoting) tell(msg any) {
	if r.quit.Err() == nil { // afterwards it would be a dead letter
		r.system.Root.Send(r.pid, msg)
	}
}

// Stop says goodbye to the peers, waits a moment for them to hear it, and closes everything; ctx bounds it. No handler runs
// after it returns. A second call returns nil at once.
func (r *Remoting) Stop(ctx context.Context) error {
	if !r.stopped.CompareAndSwap(false, true) {
		return nil
	}
	if r.demand != nil {
		r.demand.Close()
	}
	flushed := make(chan struct{})
	r.tell(leave{flushed})
	brief := time.NewTimer(byeTimeout)
	defer brief.Stop()
	select {
	case <-flushed:
	case <-brief.C:
	case <-ctx.Done():
	}
	r.cancel()
	r.out.close()
	done := make(chan struct{})
	go func() {
		defer close(done)
		r.server.Stop()
		r.port.Close() // before the name of the shell is free for another Start
		_ = r.system.Root.StopFuture(r.pid).Wait()
		r.work.Wait()
		r.out.live.Wait()
	}()
	select {
	case <-done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("remoting: stop: not everything has ended: %w", ctx.Err())
	}
}
