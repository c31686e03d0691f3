package nodecmd

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// A Program is what a user's Go program adds to the command.
type Program struct {
	Apps app.Registry
	// Derive returns the specification for a start without -f. Cluster is the flag, and may be empty.
	Derive func(cluster string, isDevelopment bool) (Derived, error)
	// Setup completes the configuration, once, before the member starts.
	Setup func(context.Context, *node.Config) error
	// Run runs beside the member. It may be nil.
	Run func(context.Context, *node.Node) error
	// Shown are the groups whose roles a member for development logs.
	Shown []string
	// FirstCall returns a command that calls the program at an admin address, or "". A member for development prints it.
	FirstCall func(addr string) string
}

// Derived is the specification of a program without a file.
type Derived struct {
	Spec         *spec.Spec
	MayReplace   func(current *spec.Spec) error // see node.Config.MayReplace
	LenientIfNew bool                           // see node.Config.LenientIfNew
}

// forProgram fills in what the flags of a Go program may leave out: the specification, the type, and how members find each other.
func (f nodeFlags) forProgram(isGiven func(flag string) bool) (_ nodeFlags, err error) {
	placed := slices.IndexFunc(placingFlags, isGiven)
	isUnplaced := !isGiven("discovery") && placed < 0
	if f.file == "" {
		var derived Derived
		derived, err = f.program.Derive(f.cluster, isUnplaced || f.discovery == localDiscovery)
		f.loaded, f.lenientIfNew = derived.Spec, derived.LenientIfNew
		if !isGiven("apply-file") {
			f.applyFile, f.mayReplace = true, derived.MayReplace
		}
	} else {
		f.loaded, err = Load(f.file, func(warning string) { f.warnings = append(f.warnings, warning) })
	}
	if err != nil {
		return f, err
	}
	if _, isNamed := f.loaded.Members[f.name]; !isNamed && f.loaded.Nameless() {
		f.open.openType = cmp.Or(f.open.openType, usualType(f.loaded))
	}
	ofConsul := slices.IndexFunc(consulOnlyFlags, isGiven)
	switch {
	case isUnplaced && ofConsul >= 0 && !isGiven("consul-services"):
		return f, usage("node: --%s needs --discovery consul; without that, this process would be a cluster of its own", consulOnlyFlags[ofConsul])
	case isUnplaced && f.loaded.Nameless():
		f.discovery = localDiscovery
	case !isGiven("discovery"):
		f.discovery = "static"
	case f.discovery == localDiscovery && placed >= 0:
		return f, usage("node: --discovery local chooses names and addresses itself: leave out --%s", placingFlags[placed])
	case f.discovery == localDiscovery && !f.loaded.Nameless():
		return f, usage("node: --discovery local: %s has named members; give --name", f.file)
	}
	return f, nil
}

// placingFlags say that a process is not to find its name and its cluster by itself.
var placingFlags = []string{"name", "bind", "advertise", "join"}

var consulOnlyFlags = []string{"consul", "consul-token-file", "consul-ca", "consul-cert", "consul-datacenter", "consul-namespace"}

// usualType is that of a process without --type: the one that votes, or else the only open one. It is empty if there is no such type.
func usualType(s *spec.Spec) string {
	open := s.OpenTypes()
	if i := slices.IndexFunc(open, func(name string) bool { return s.MemberTypes[name].Votes }); i >= 0 {
		return open[i]
	}
	if len(open) == 1 {
		return open[0]
	}
	return ""
}

// withProgram is the end of config for a Go program. Its member checks the applications itself, and has guards of its own.
func (f nodeFlags) withProgram(cfg node.Config) (_ node.Config, err error) {
	cfg.Apps = f.program.Apps
	for _, name := range slices.Sorted(maps.Keys(cfg.Apps)) {
		if _, isKnown := cfg.Spec.Applications[name]; !isKnown {
			cfg.Logger.Warn("the file lacks an application of this program, so nothing runs it", slog.String("kind", name))
		}
	}
	if f.witness {
		return cfg, f.checkWitness(cfg.Spec)
	}
	if cfg.Publisher, err = f.consul.publisher(cfg.Spec, cfg.Logger); err != nil {
		return cfg, err
	}
	if f.guard != "" {
		if cfg.CommandGuard, err = guardOf(f.guard); err != nil {
			return cfg, err
		}
	}
	return cfg, f.checkAddresses(cfg.Spec)
}
