package nodecmd

import (
	"cmp"
	"log/slog"
	"os"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/member"
	"github.com/gendac/gendac/cluster/member/consul"
	"github.com/gendac/gendac/cluster/roles"
	"github.com/gendac/gendac/cluster/spec"
)

// consulFlags are what the command line says about the Consul agent.
type consulFlags struct {
	addr, tokenFile       string
	ca, cert, key, server string
	datacenter, namespace string
	publish               bool
	services              consul.Services
}

func (f *consulFlags) register(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&f.addr, "consul", "127.0.0.1:8500", "Consul agent: [https://]HOST:PORT or unix:///PATH; also $CONSUL_HTTP_ADDR")
	f.addr = cmp.Or(os.Getenv("CONSUL_HTTP_ADDR"), f.addr) // Consul's client reads its other variables itself
	flags.StringVar(&f.tokenFile, "consul-token-file", "", "file with the ACL token for Consul; read again for every request")
	flags.StringVar(&f.ca, "consul-ca", "", "file with the authority that signs the Consul agent's certificate; implies https")
	flags.StringVar(&f.cert, "consul-cert", "", "file with this member's certificate for the Consul agent; implies https")
	flags.StringVar(&f.key, "consul-key", "", "file with the key of that certificate")
	flags.StringVar(&f.server, "consul-server-name", "", "name in the Consul agent's certificate (default: its host); implies https")
	flags.StringVar(&f.datacenter, "consul-datacenter", "", "datacenter of the Consul agent (default: its own)")
	flags.StringVar(&f.namespace, "consul-namespace", "", "namespace of Consul Enterprise to register in")
	flags.BoolVar(&f.publish, "consul-services", false, "show each group in Consul as a service, with the tags active and standby")
	flags.StringToStringVar(&f.services.Addrs, "consul-at", nil, "GROUP=[HOST]:PORT: address to publish for that group's service")
	flags.StringVar(&f.services.Prefix, "consul-prefix", "", "prefix for the names of --consul-services")
}

// check refuses files that cannot be used before anything is started.
func (f *consulFlags) check() error {
	for _, file := range []struct{ flag, path string }{
		{"--consul-token-file", f.tokenFile}, {"--consul-ca", f.ca}, {"--consul-cert", f.cert}, {"--consul-key", f.key},
	} {
		if file.path == "" {
			continue
		}
		if _, err := os.Stat(file.path); err != nil {
			return usage("node: %s: %w", file.flag, err)
		}
	}
	if (f.cert == "") != (f.key == "") {
		return usage("node: --consul-cert and --consul-key go together")
	}
	return nil
}

func (f *consulFlags) discovery(cluster string, logger *slog.Logger) member.Discovery {
	return consul.Discovery(f.addr, f.options(cluster, logger)...)
}

// publisher is nil without --consul-services.
func (f *consulFlags) publisher(s *spec.Spec, logger *slog.Logger) (roles.Publisher, error) {
	if !f.publish {
		if len(f.services.Addrs) > 0 || f.services.Prefix != "" {
			return nil, usage("node: --consul-at and --consul-prefix need --consul-services")
		}
		return nil, nil
	}
	for group := range f.services.Addrs {
		if _, known := s.Group(group); !known { // no error: a later version of the specification may have it
			logger.Warn("--consul-at names a group that the specification does not have", slog.String("group", group))
		}
	}
	p, err := consul.Publisher(f.addr, f.services, f.options(s.Cluster, logger)...)
	if err != nil {
		return nil, usage("node: --consul-services: %w", err)
	}
	return p, f.check()
}

func (f *consulFlags) options(cluster string, logger *slog.Logger) []consul.Option {
	opts := []consul.Option{
		consul.WithCluster(cluster), consul.WithLogger(logger), consul.WithTokenFile(f.tokenFile),
		consul.WithDatacenter(f.datacenter), consul.WithNamespace(f.namespace),
	}
	if f.ca != "" || f.cert != "" || f.server != "" {
		opts = append(opts, consul.WithTLS(consul.TLS{CAFile: f.ca, CertFile: f.cert, KeyFile: f.key, ServerName: f.server}))
	}
	return opts
}
