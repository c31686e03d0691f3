package node

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/osproc"
	"github.com/gendac/gendac/behaviours/genleader"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/usergroups"
	"github.com/gendac/gendac/cluster/internal/control/record"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/internal/operate/page"
	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/member/static"
	"github.com/gendac/gendac/cluster/placement"
	"github.com/gendac/gendac/cluster/roles"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/telemetry"
)

// A Config describes this member. It needs a Name or a Type, and a Spec or a Cluster; [Config.WithSpec] explains the latter.
type Config struct {
	Name      string                    // this member's name in the specification; with Type any unique name, default: DefaultName
	Cluster   string                    // the cluster's name; must match Spec if both are given
	Join      []string                  // host:port of members to ask for the specification if Spec is nil, and with Type for admission
	JoinFor   time.Duration             // how long to ask for the specification if none is stored here; default 1 min
	Bind      string                    // host:port to listen on for the other members; default: the spec's address of this member
	Advertise string                    // host:port at which the other members reach this one; default: Bind
	Discovery member.Discovery          // finds the other members, see consul.Discovery; default: the addresses in Spec
	Spec      *spec.Spec                // the first specification; once the cluster has stored one, only the addresses are used
	Apps      app.Registry              // constructors of the applications that run here, by name; prefer program.Program, which fills it
	Placement map[string]placement.Func // placement functions by name; give them to every member, since any may lead
	// Type is an open type of the spec. The leader admits this process under its Name, with these Labels and this Capacity; if it refuses,
	// the member ends with ErrNotAdmitted. Bind defaults to port 7100 of this machine. See docs/operate/open-membership.md.
	Type     string
	Labels   map[string]string
	Capacity map[string]int
	// Bootstrap makes this process found a cluster that has no named members. It does nothing if the process has state or finds the
	// cluster. It waits until every address of Join has answered. It is not needed with a Discovery that
	// is a member.Arbiter, such as Consul.
	//
	// Outside of tests, run "gendac bootstrap" instead. A process that keeps this setting founds a second cluster if it loses its state
	// while it is cut off.
	Bootstrap bool
	// ApplyFile makes this member apply Spec once all running members that have one were started with the same new one, as after a
	// rollout. A version that was applied during the rollout or after it stays.
	ApplyFile bool
	// MayReplace, if it is not nil, is asked before ApplyFile replaces the cluster's specification, which it must not change. If it returns
	// an error, that specification stays, and the alarm file-not-applied gives the reason.
	MayReplace func(current *spec.Spec) error
	// LenientIfNew gives a new cluster spec.LenientTiming, if Spec has the default timing. ApplyFile then keeps the timing that the cluster has.
	LenientIfNew bool
	// Process returns the constructor for an application that has a command, a VIP or a driver. If it is nil, the member runs such
	// applications as "gendac node" does, unless Apps has an entry of the same name.
	Process func(definition spec.Application) func() app.App
	// CommandGuard is the osproc.Config.Guard of those applications. Default: this program.
	CommandGuard []string
	// CheckRestart returns an error if the program could not start this member again. The doctor and ok-to-stop report it. The member
	// checks its certificates itself.
	CheckRestart func(context.Context) error
	Outputs      *osproc.Outputs // where the applications of Process keep their output, for "gendac logs"
	Admin        string          // address of the admin API: host:port or unix:PATH; empty for none. Beyond loopback it needs a secret or TLS
	TLS          *TLS            // certificates for the links between members, in place of a secret
	// Secret closes the cluster to processes that lack it. It has at least 24 random characters, and is the same on all members. During a
	// change it is two secrets, with a comma between them. SecretFile names a file with that text, whose changes take effect within seconds.
	// Default: the variable GENDAC_SECRET. See docs/operate/security.md.
	//
	// Without a secret or TLS, Bind and Advertise must be loopback addresses, and the member accepts only its own user and root.
	Secret, SecretFile string
	// TrustNetwork lets a member without a secret or TLS run at any address. Whoever reaches that is then an admin of the cluster, so use it
	// only behind WireGuard or a service mesh.
	TrustNetwork bool
	DataDir      string // directory for the member's state, created if necessary; default: StateDir
	// InMemory keeps nothing on disk. If a majority of the members ends at once, the dictionary and the epochs are lost, with every
	// acknowledged write. So Stop first waits until the other members have all state.
	InMemory bool
	// System is an existing actor system for the member to run in. It keeps its address and its remote, and outlives Stop. If it has a
	// remote, start that first. Default: a new system. See docs/behaviours/guide-system.md.
	System *actor.ActorSystem
	// MaxDictionary bounds the dictionary, in bytes as gdict.MaxTotal counts them, while this member leads; default 1 GiB,
	// or a quarter of the member's memory if that is less. That memory is the least of GOMEMLIMIT, its cgroup's limit, and its machine's.
	MaxDictionary int
	// AgentCheck is the host:port at which HAProxy's agent checks are answered; empty for none. See docs/operate/balancers.md.
	AgentCheck string
	// Publisher shows this member's roles in a service catalogue: see consul.Publisher. Nil: they are in none.
	Publisher roles.Publisher
	// AdminHosts are further Host headers that the admin API answers to, beside loopback names. For this and the following
	// fields, see docs/operate/security.md.
	AdminHosts []string
	// AdminGroup is a group of the operating system that may use the admin API's Unix socket.
	AdminGroup string
	// AdminAccess gives further groups of the operating system limited access to the Unix socket.
	AdminAccess map[string]admin.Access
	// AdminTokens requires a token from all callers on a loopback address. Without it, the member's own user and root need none.
	AdminTokens bool
	// AdminAlso are further addresses of the admin API.
	AdminAlso []string
	// AdminListeners are further sockets of the admin API that a service manager holds open: see systemd.Listeners. With them the API
	// refuses to stop the member, because the next request would start it again.
	AdminListeners []net.Listener
	// AdminTLS has the certificates for admin addresses beyond loopback. Default: TLS, or the secret.
	AdminTLS *TLS
	// Telemetry has the providers that get this member's metrics and traces. Without any, nothing is measured. See docs/operate/observability.md.
	Telemetry telemetry.Config
	// Unguarded starts no guard beside this member. With a guard, which is another process of this very program, a safe group fails over in
	// milliseconds when this process is killed; without, it waits for the lease. See package guard.
	Unguarded bool
	// GuardProgram is the executable of that guard, such as gendac of the same version. Empty: this program, so init functions of packages
	// that do not import package guard may run in the guard too.
	GuardProgram string
	Logger       *slog.Logger // default: nothing is logged
	// Leaders are groups from genleader.Of and replicated.Of. The member opens each before it is ready, and restarts it after a failure. Give
	// them to all members, thin ones too.
	Leaders []genleader.Declaration

	now       func() time.Time // the wall clock; tests replace it
	secret    keyring.Secret   // the secret that the links use: see findSecret
	addressed bool             // the specification says where the members are
	joined    bool             // the specification is not the user's
	guardDir  record.GuardDir  // zero unless Process is the default
}

// An Error says which field of a Config cannot be used.
type Error struct{ Field, Value, Problem string }

func (e *Error) Error() string { return fmt.Sprintf("node: %s: %q: %s", e.Field, e.Value, e.Problem) }

func (c *Config) complete() error {
	if c.now == nil {
		c.now = time.Now
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if err := c.Spec.Validate(); err != nil {
		return err
	}
	c.Spec = c.Spec.Declared()
	if c.Cluster != "" && c.Cluster != c.Spec.Cluster {
		return &Error{"Cluster", c.Cluster, fmt.Sprintf("the specification is of cluster %q", c.Spec.Cluster)}
	}
	c.Cluster = c.Spec.Cluster
	c.inheritAdmin()
	self, known := c.Spec.Members[c.Name]
	switch {
	case c.Type != "":
		if err := c.completeOpen(); err != nil {
			return err
		}
	case !known && len(c.Spec.OpenTypes()) > 0:
		return &Error{"Name", c.Name, fmt.Sprintf("is not a member of the spec; add it under members, or give Type one of %q", c.Spec.OpenTypes())}
	case !known:
		return &Error{"Name", c.Name, "is not a member of the spec; add it under members"}
	}
	hasGroups := func(openType string) bool { return !c.Spec.FrontEnd(openType) }
	if !self.Witness && slices.ContainsFunc(c.Spec.Types(spec.Member{Type: c.Type, Labels: c.Labels}), hasGroups) { // the others run nothing
		if err := c.Spec.Registered(func(name string) bool { return c.Apps[name] != nil }); err != nil && !c.hasSome() {
			return err
		}
	}
	if name, err := usergroups.Check(c.Leaders); err != nil {
		return &Error{"Leaders", name, err.Error()}
	}
	if err := checkDictionary(c.MaxDictionary); err != nil {
		return err
	}
	if err := c.keepState(); err != nil {
		return err
	}
	if c.Bind == "" {
		c.Bind = self.Addr
	}
	if c.Bind == "" {
		return &Error{"Bind", "", fmt.Sprintf("the spec has no addr for member %s; give one", c.Name)}
	}
	if _, locates := c.Discovery.(member.Locator); locates && c.Type == "" && strings.HasPrefix(c.Bind, ":") {
		if err := c.locate(); err != nil {
			return err
		}
	}
	if host, port, err := net.SplitHostPort(c.Bind); c.Advertise == "" && err == nil && dialable(host, port) {
		c.Advertise = c.Bind // as it is written, because the others' lists of members have it so too
	}
	if c.Discovery == nil {
		discovery, err := c.fromSpec("")
		if err != nil {
			return err
		}
		c.Discovery, c.addressed = discovery, true
	}
	return c.checkClosed()
}

// hasSome says whether this program has any application of the specification. Others may have the rest: the members of a rolling
// upgrade have different programs.
func (c *Config) hasSome() bool {
	for name, a := range c.Spec.Applications {
		if c.Apps[name] != nil || (a.Guarded() && (c.Process != nil || runtime.GOOS == "linux")) {
			return true
		}
	}
	return false
}

// dialable says whether other members can dial this host.
func dialable(host, port string) bool {
	ip := net.ParseIP(host)
	return host != "" && (ip == nil || !ip.IsUnspecified()) && port != "" && port != "0"
}

// fromSpec is the embedded default: everybody's address is written in the spec. A process of an open type adds its own, once it has one.
func (c *Config) fromSpec(own string) (member.Discovery, error) {
	addrs := map[string]string{}
	if c.Type != "" {
		addrs[c.Name] = own
	}
	for name, m := range c.Spec.Members {
		if m.Addr == "" {
			return nil, &Error{"Spec.members." + name + ".addr", "", "static discovery needs every member's address"}
		}
		addrs[name] = m.Addr
	}
	return static.Discovery(addrs), nil
}

// inheritAdmin adds the addresses of AdminListeners to those of the admin API.
func (c *Config) inheritAdmin() {
	if len(c.AdminListeners) > 0 {
		all := adminserver.WithAddrsOf(append([]string{c.Admin}, c.AdminAlso...), c.AdminListeners)
		c.Admin, c.AdminAlso = all[0], all[1:]
	}
}

func (c *Config) adminOptions() []adminserver.Option {
	options := []adminserver.Option{adminserver.Also(c.AdminAlso...), adminserver.Hosts(c.AdminHosts...), adminserver.SocketGroup(c.AdminGroup), adminserver.WithUI(page.New(c.Spec.Cluster))}
	for group, access := range c.AdminAccess {
		options = append(options, adminserver.SocketAccess(group, access))
	}
	options = append(options, adminserver.Inherited(c.AdminListeners...))
	if c.AdminTokens {
		options = append(options, adminserver.WantTokens())
	}
	return options
}
