package nodecmd

import (
	"log/slog"
	"net"
	"strings"

	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
)

// specification reads the file into cfg, or checks that the cluster can be asked for what would be in it.
func (f nodeFlags) specification(cfg *node.Config) error {
	for _, addr := range f.join {
		if host, port, err := net.SplitHostPort(addr); err != nil || host == "" || port == "" || strings.Contains(addr, " ") {
			return usage("node: --join %q: want HOST:PORT of a member", addr)
		}
	}
	if f.file == "" && f.loaded == nil {
		if f.applyFile {
			return usage("node: --apply-file needs -f FILE")
		}
		if f.cluster == "" {
			return usage("node: -f FILE is missing; without it, give --cluster NAME, and --join or --discovery consul to ask the others for the specification")
		}
		return nil
	}
	if len(f.join) > 0 && f.open.openType == "" {
		return usage("node: -f and --join: give one of the two; members are asked for the specification only if there is no file")
	}
	s, err := f.load(func(warning string) {
		cfg.Logger.Warn("a value in the specification is probably a mistake", slog.String("reason", warning))
	})
	if err != nil {
		return err
	}
	if f.cluster != "" && f.cluster != s.Cluster {
		return usage("node: --cluster %q: the specification is of cluster %q", f.cluster, s.Cluster)
	}
	cfg.Spec, cfg.Cluster = s, s.Cluster
	return f.checkMemberAs(f.name, s)
}

// load reads the file, unless a Go program has its specification already.
func (f nodeFlags) load(warn func(string)) (*spec.Spec, error) {
	if f.loaded == nil {
		return Load(f.file, warn)
	}
	for _, warning := range f.warnings {
		warn(warning)
	}
	return f.loaded, nil
}

// discover is how members find each other; nil: by the specification.
func (f nodeFlags) discover(cluster string, logger *slog.Logger) (member.Discovery, error) {
	switch {
	case f.discovery == "static":
		return nil, nil
	case f.discovery == "consul":
		return f.consul.discovery(cluster, logger), f.consul.check()
	case f.shared != "":
		return f.shared, nil
	case f.program != nil:
		return nil, usage("node: --discovery %q: want consul, local or static", f.discovery)
	default:
		return nil, usage("node: --discovery %q: want static or consul", f.discovery)
	}
}
