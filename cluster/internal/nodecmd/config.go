package nodecmd

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/cluster/systemd"
)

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
	if f.ignored != "" {
		logger.Warn("a flag is ignored", slog.String("reason", f.ignored+" needs --discovery consul or --consul-services"))
	}
	cfg := node.Config{
		Name: f.name, Cluster: f.cluster, Join: f.join, Bind: f.bind, Advertise: f.advertise, Logger: logger,
		Type: f.open.openType, Labels: f.open.labels, Capacity: f.open.capacity, Bootstrap: f.open.found, ApplyFile: f.applyFile,
		MayReplace: f.mayReplace, LenientIfNew: f.lenientIfNew,
		AdminHosts: f.adminHosts, AdminGroup: f.adminGroup, AdminTokens: f.adminTokens, Unguarded: f.unguarded, AgentCheck: f.agentCheck,
	}
	if cfg.AdminListeners, err = systemd.Listeners(); err != nil {
		return node.Config{}, usage("node: %w", err)
	}
	f.admin = adminserver.WithAddrsOf(slices.Concat(f.admin, f.adminAlso), cfg.AdminListeners)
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
	if f.program != nil {
		return f.withProgram(cfg)
	}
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

func (f nodeFlags) checkMemberAs(name string, s *spec.Spec) error {
	if f.open.openType != "" {
		if err := s.Admits(name, spec.Member{Type: f.open.openType, Labels: f.open.labels, Capacity: f.open.capacity}); err != nil {
			return usage("node: %w", err)
		}
		return nil
	}
	if _, ok := s.Members[name]; ok {
		return nil
	}
	if open := s.OpenTypes(); len(open) > 0 {
		return usage("node: --name %q: not a named member of cluster %s: give --type, one of %s", name, s.Cluster, strings.Join(open, ", "))
	}
	return usage("node: --name %q: not a member of cluster %s, which has %s", name, s.Cluster, strings.Join(memberNames(s), ", "))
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
