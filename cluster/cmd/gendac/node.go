package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/systemd"
)

// nodeFlags are what the command line says about one member.
type nodeFlags struct {
	applyFile                   bool
	file, name, bind, advertise string
	admin, adminAlso            []string
	cluster                     string
	join                        []string
	adminHosts                  []string
	adminGroup                  string
	adminAccess                 map[string]string
	adminTokens                 bool
	adminTLS                    tlsFlags
	discovery, agentCheck       string
	consul                      consulFlags
	tls                         tlsFlags
	telemetry                   telemetryFlags
	data                        string
	memory, unguarded, witness  bool
	open                        openFlags
	pod                         podFlags
	logLevel, logFormat         string
	guard                       string
}

func nodeCommand() *cobra.Command {
	var f nodeFlags
	cmd := &cobra.Command{
		Use:   "node (-f FILE | --cluster NAME) (--name MEMBER | --type TYPE)",
		Short: "Run one member",
		Long: `node runs one member of the cluster that the specification describes. Its applications are OS processes: each needs a
command in the specification. These variables tell the process why it runs: GENDAC_START (normal, failover, takeover, restart),
GENDAC_FROM (the member that was active before), GENDAC_EPOCH (rises with every activation, so that receivers can refuse a
predecessor), GENDAC_ROLE, GENDAC_INSTANCE and GENDAC_MEMBER. GENDAC_CONFIG is its configuration as a JSON object. If it has a
reload_signal, GENDAC_CONFIG_FILE is a file that has the latest. The process runs on the active member only; a standby is ready to start
it. It is killed when its member dies, is paused, or loses its lease.

Without -f the member fetches the specification from the members of --join, from those that --discovery finds, and from
those of its last run. If none answers, it uses its stored copy. Once it has joined, it follows the specification of the
cluster.

The member keeps its state (the dictionary and the epochs of all groups) in a directory: --data, else CLUSTER/MEMBER below
$STATE_DIRECTORY, which systemd sets, else gendac/CLUSTER/MEMBER below $XDG_STATE_HOME, else below ~/.local/state. With --memory
it keeps nothing.

Its admin API listens at the socket gendac/admin.sock below /run, or below $XDG_RUNTIME_DIR for another user than root. Only
that user and root may use it. A second member of the same user needs an --admin of its own.

On SIGINT or SIGTERM the member stops its applications, and then leaves the cluster. With --memory it first waits until the
others have all state; if that takes too long, it logs why and keeps running. A second signal ends it at once. It reloads
its certificate files when they change, and on SIGHUP.`,
		Example: "  gendac node -f cluster.yaml --name a1\n" +
			"  gendac node -f cluster.yaml --name a1 --discovery consul --bind 10.0.0.1:7100\n" +
			"  gendac node --cluster demo --join 10.0.0.1:7100,10.0.0.2:7100 --name b1\n" +
			"  gendac node -f cluster.yaml --type worker --discovery consul --label zone=a",
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f, err := f.trimmed().named()
			if err != nil {
				return err
			}
			return runNode(cmd.Context(), f, verbatim(cmd.ErrOrStderr()))
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.file, "file", "f", "", "the specification, YAML; the cluster's stored one takes precedence")
	flags.StringVar(&f.cluster, "cluster", "", "name of the cluster whose members are asked for the specification, without -f")
	flags.StringSliceVar(&f.join, "join", nil, "HOST:PORT of members to ask for the specification and for admission")
	flags.StringVar(&f.name, "name", "", "this member's name in the specification; with --type any name (default: the host's)")
	f.open.register(cmd)
	flags.StringVar(&f.bind, "bind", "", "HOST:PORT to listen on for the other members (default: addr in the specification, or port 7100)")
	flags.StringVar(&f.advertise, "advertise", "", "HOST:PORT at which the others reach this member (default: as --bind)")
	flags.StringSliceVar(&f.admin, "admin", []string{ownSocket()}, `admin API, or several: unix:PATH, HOST:PORT (TLS if not loopback), or "" (default: see above)`)
	flags.Lookup("admin").DefValue = "[]"
	flags.StringSliceVar(&f.adminAlso, "admin-also", nil, "further addresses of the admin API; unlike --admin, it keeps the default socket")
	flags.StringSliceVar(&f.adminHosts, "admin-host", nil, "HOST:PORT that the admin API also answers to, as of a forwarded port")
	flags.StringVar(&f.adminGroup, "admin-group", "", "group that may use the socket of --admin unix:PATH, too")
	flags.StringToStringVar(&f.adminAccess, "admin-access", nil, "GROUP=ACCESS: what a group may do by that socket, as caller, viewer, operator or admin")
	flags.BoolVar(&f.adminTokens, "admin-tokens", false, "ask callers on a loopback address for a token; \"gendac token\" makes them")
	flags.StringVar(&f.adminTLS.cert, "admin-cert", "", "file with the certificate of the admin API (if not loopback, default: the files of --tls)")
	flags.StringVar(&f.adminTLS.key, "admin-key", "", "file with the key of that certificate")
	flags.StringVar(&f.adminTLS.ca, "admin-ca", "", "file with the authority of its users' certificates; without one they need tokens")
	flags.StringVar(&f.discovery, "discovery", "static", "how members find each other: static (addr in the specification) or consul")
	f.consul.register(cmd)
	flags.StringVar(&f.agentCheck, "agent-check", "", "HOST:PORT at which HAProxy's agent-check may ask for this member's roles")
	flags.StringVar(&f.data, "data", "", "directory that keeps this member's state through restarts (default: see above)")
	flags.BoolVar(&f.applyFile, "apply-file", false, "apply the file of -f once all members were started with it, unless a later apply has come")
	flags.BoolVar(&f.memory, "memory", false, "keep no state on disk: if a majority of members ends at once, the dictionary and all epochs are lost")
	flags.StringVar(&f.guard, "guard", "", "gendac executable for the guards of processes and addresses, if they need other rights")
	flags.BoolVar(&f.unguarded, "no-member-guard", false, "run without a guard: after a kill, safe units wait for the lease to expire")
	flags.BoolVar(&f.witness, "witness", false, "start only if the specification makes this member a witness")
	f.pod.register(cmd)
	flags.StringVar(&f.tls.cert, "tls-cert", "", "file with this member's certificate; with all three, members prove who they are")
	flags.StringVar(&f.tls.key, "tls-key", "", "file with the key of the certificate")
	flags.StringVar(&f.tls.ca, "tls-ca", "", "file with the authority that signs all members' certificates")
	f.telemetry.register(cmd)
	flags.StringVar(&f.logLevel, "log-level", "info", "debug, info, warn or error")
	flags.StringVar(&f.logFormat, "log-format", "text", "text or json; the log goes to stderr")
	return cmd
}

// runNode runs the member until ctx ends and then stops it in order.
func runNode(ctx context.Context, f nodeFlags, stderr io.Writer) error {
	cfg, err := f.config(ctx, stderr)
	if ctx.Err() != nil {
		return nil // told to stop while it asked for the specification: nothing has been started
	}
	if err != nil {
		return err
	}
	if err := makeSocketDir(f.admin); err != nil {
		return err
	}
	inPod, err := f.pod.prepare(cfg.Logger)
	if err != nil {
		return err
	}
	flush, err := f.telemetry.start(&cfg)
	if err != nil {
		return err
	}
	defer flush()
	hangUp := make(chan os.Signal, 1)
	signal.Notify(hangUp, syscall.SIGHUP) // from here on it ends nothing
	defer signal.Stop(hangUp)
	n, err := node.Start(cfg)
	if err != nil {
		return fmt.Errorf("node: %w", elsewhere(err))
	}
	go reloadOn(hangUp, n, cfg.Logger)
	go systemd.Notify(n, cfg.Logger)
	defer inPod(n)()
	cfg.Logger.Info("running", slog.String("member", f.name), slog.String("admin", n.Admin()))
	select {
	case <-n.Done():
		return endOf(n)
	case <-ctx.Done():
	}
	cfg.Logger.Info("stopping")
	bounded, cancel := context.WithTimeout(context.Background(), stopWithin(cfg.Spec)+n.StopTimeout())
	defer cancel()
	switch err := n.Stop(bounded); {
	case errors.Is(err, node.ErrHeld):
		cfg.Logger.Error("not stopped", slog.Any("err", err), slog.String("do", "start the others, or end it all the same with "+
			"gendac stop --force or a second signal: that loses what only this member has"))
		<-n.Done()
		return endOf(n)
	case err != nil:
		return fmt.Errorf("node: stop: %w", err)
	}
	return nil
}

// endOf is why a member failed; nil if somebody stopped it, or removed it from the cluster.
func endOf(n *node.Node) error {
	if err := n.Err(); err != nil && !errors.Is(err, node.ErrRemoved) { // that one has ended in order, and has said why
		return fmt.Errorf("node: %w", err)
	}
	return nil
}

// reloadOn reads the member's files again at each signal, until the member has ended.
func reloadOn(signals <-chan os.Signal, n *node.Node, log *slog.Logger) {
	for {
		select {
		case <-signals:
			if err := n.Reload(); err != nil {
				log.Warn("files cannot be used, what was read before stays in use", slog.Any("err", err))
				continue
			}
			log.Info("files read again, at a signal")
		case <-n.Done():
			return
		}
	}
}

// elsewhere says what to do about an admin address that somebody has, such as another member on the same machine.
func elsewhere(err error) error {
	var at *admin.AddressError
	if errors.As(err, &at) && errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("%w: give another --admin, or 127.0.0.1:0, which picks a free port", err)
	}
	return err
}

// stopWithin is how long all applications may take to stop: those of a group stop one after the other.
func stopWithin(s *spec.Spec) time.Duration {
	var all time.Duration
	for _, a := range s.Applications {
		all += a.StopWithin()
	}
	return all
}

// accessOf reads --admin-access.
func accessOf(byGroup map[string]string) (map[string]admin.Access, error) {
	granted := map[string]admin.Access{}
	for group, name := range byGroup {
		access, err := admin.ParseAccess(name)
		if err != nil {
			return nil, usage("node: --admin-access %s=%s: %w", group, name, err)
		}
		granted[group] = access
	}
	return granted, nil
}

// config checks everything that can be checked without the network; errors in that are matters of usage. Without a specification it then
// asks the cluster for one, until ctx ends.
func (f nodeFlags) config(ctx context.Context, stderr io.Writer) (node.Config, error) {
	logger, err := f.logger(stderr)
	if err != nil {
		return node.Config{}, err
	}
	cfg := node.Config{
		Name: f.name, Cluster: f.cluster, Join: f.join, Bind: f.bind, Advertise: f.advertise, Logger: logger,
		Type: f.open.openType, Labels: f.open.labels, Capacity: f.open.capacity, Bootstrap: f.open.found, ApplyFile: f.applyFile,
		AdminHosts: f.adminHosts, AdminGroup: f.adminGroup, AdminTokens: f.adminTokens, Unguarded: f.unguarded, AgentCheck: f.agentCheck,
	}
	if cfg.AdminListeners, err = systemd.Listeners(); err != nil {
		return node.Config{}, usage("node: %w", err)
	}
	f.admin = admin.WithAddrsOf(slices.Concat(f.admin, f.adminAlso), cfg.AdminListeners)
	if cfg.AdminAccess, err = accessOf(f.adminAccess); err != nil {
		return node.Config{}, err
	}
	if err := f.specification(&cfg); err != nil {
		return node.Config{}, err
	}
	if err := f.certificates(&cfg); err != nil {
		return node.Config{}, err
	}
	if cfg.DataDir, cfg.InMemory, err = f.state(cfg.Cluster); err != nil {
		return node.Config{}, err
	}
	if cfg.Discovery, err = f.discover(cfg.Cluster, logger); err != nil {
		return node.Config{}, err
	}
	if cfg, err = cfg.WithSpec(ctx); err != nil {
		return node.Config{}, fmt.Errorf("node: %w", err)
	}
	installed, _ := os.Executable() // guardOf reports an error
	cfg.CheckRestart = func(ctx context.Context) error { return f.checkRestart(ctx, installed) }
	if f.witness { // it needs no commands, so it also serves a cluster whose applications are written in Go
		return cfg, f.checkWitness(cfg.Spec)
	}
	if cfg.Spec.FrontEnd(cfg.Type) && cfg.Spec.Registered(func(string) bool { return false }) != nil { // likewise
		return cfg, f.checkAddresses(cfg.Spec)
	}
	if cfg.Publisher, err = f.consul.publisher(cfg.Spec, logger); err != nil {
		return node.Config{}, err
	}
	if err := cfg.Spec.Registered(func(string) bool { return false }); err != nil { // this program has no Go code to run
		return node.Config{}, err
	}
	if cfg.CommandGuard, err = guardOf(f.guard); err != nil {
		return node.Config{}, err
	}
	return cfg, f.checkAddresses(cfg.Spec)
}

// state is where the member keeps its state, or that it keeps it in memory.
func (f nodeFlags) state(cluster string) (dir string, memory bool, err error) {
	switch {
	case f.memory && f.data != "":
		return "", false, usage("node: --data %q and --memory: give one of the two; a member keeps its state in a directory or in memory", f.data)
	case f.memory || f.data != "":
		return f.data, f.memory, nil
	}
	dir, err = node.StateDir(cluster, f.name)
	if err != nil {
		return "", false, usage("%w; give --data DIR, or --memory to keep nothing", err)
	}
	return dir, false, nil
}

func (f nodeFlags) logger(w io.Writer) (*slog.Logger, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(f.logLevel)); err != nil || strings.ContainsAny(f.logLevel, "+-") {
		return nil, usage("node: --log-level %q: want debug, info, warn or error", f.logLevel)
	}
	options := &slog.HandlerOptions{Level: level}
	switch f.logFormat {
	case "text":
		return slog.New(slog.NewTextHandler(w, options)), nil
	case "json":
		return slog.New(slog.NewJSONHandler(w, options)), nil
	default:
		return nil, usage("node: --log-format %q: want text or json", f.logFormat)
	}
}

func (f nodeFlags) checkMember(s *spec.Spec) error {
	if f.open.openType != "" {
		if err := s.Admits(f.name, spec.Member{Type: f.open.openType, Labels: f.open.labels, Capacity: f.open.capacity}); err != nil {
			return usage("node: %w", err)
		}
		return nil
	}
	if _, ok := s.Members[f.name]; ok {
		return nil
	}
	if open := s.OpenTypes(); len(open) > 0 {
		return usage("node: --name %q: not a named member of cluster %s: give --type, one of %s", f.name, s.Cluster, strings.Join(open, ", "))
	}
	return usage("node: --name %q: not a member of cluster %s, which has %s", f.name, s.Cluster, strings.Join(memberNames(s), ", "))
}

func (f nodeFlags) checkWitness(s *spec.Spec) error {
	if !s.Members[f.name].Witness {
		return usage("node: --witness: member %q is no witness in the specification: give it witness: true there", f.name)
	}
	return f.checkAddresses(s)
}

// checkAddresses is for what discovery does not know. With static discovery everybody must know where everybody is.
func (f nodeFlags) checkAddresses(s *spec.Spec) error {
	if f.discovery != "static" {
		if f.bind == "" && f.open.openType == "" && s.Members[f.name].Addr == "" {
			return usage("node: --bind: needed, the specification has no addr for member %q", f.name)
		}
		return nil
	}
	for _, name := range memberNames(s) {
		if s.Members[name].Addr == "" {
			return &spec.Error{Field: "members." + name + ".addr", Problem: "missing, and static discovery needs it: add host:port or use --discovery consul"}
		}
	}
	return nil
}

func memberNames(s *spec.Spec) []string { return slices.Sorted(maps.Keys(s.Members)) }
