// Package nodecmd is the command that runs one member: "gendac node", and the main function of package program.
package nodecmd

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/internal/nodecmd/local"
	"github.com/gendac/gendac/cluster/spec"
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
	ignored                     string // see ignoredConsulFlag
	tls                         tlsFlags
	secretFile                  string
	trustNetwork                bool
	telemetry                   telemetryFlags
	data                        string
	memory, unguarded, witness  bool
	open                        openFlags
	pod                         podFlags
	logLevel, logFormat         string
	guard                       string

	// These are for a Go program.
	program      *Program
	loaded       *spec.Spec // from the file, or derived
	warnings     []string   // about the file
	mayReplace   func(current *spec.Spec) error
	lenientIfNew bool
	shared       local.Dir // of the processes on this machine
	// freeAdmin returns admin addresses that nobody has now. It is nil unless the member chooses its own.
	freeAdmin func() ([]string, error)
}

// Equip makes cmd run a member, and gives it the flags for that. Program is nil for "gendac node". The log goes to what logTo returns for
// the command's stderr.
func Equip(cmd *cobra.Command, program *Program, logTo func(stderr io.Writer) io.Writer) {
	f := nodeFlags{program: program}
	f.register(cmd)
	if program != nil {
		describeForProgram(cmd)
	}
	sectioned(cmd, nodeSections)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return f.trimmed().run(cmd.Context(), cmd.Flags().Changed, logTo(cmd.ErrOrStderr()))
	}
}

// run completes the flags with what they may leave out, and runs the member.
func (f nodeFlags) run(ctx context.Context, isGiven func(flag string) bool, stderr io.Writer) (err error) {
	if f.program != nil {
		if f, err = f.forProgram(isGiven); err != nil {
			return err
		}
		if f.discovery == localDiscovery {
			return f.runLocally(ctx, isGiven, stderr)
		}
	}
	if f, err = f.named(); err != nil {
		return err
	}
	f.ignored = f.ignoredConsulFlag(isGiven)
	return runNode(ctx, f, stderr)
}

func (f *nodeFlags) register(cmd *cobra.Command) {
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
	flags.BoolVar(&f.adminTokens, "admin-tokens", false, "ask all callers on a loopback address for a token, not only other users; \"gendac token\" makes them")
	flags.StringVar(&f.adminTLS.cert, "admin-cert", "", "file with the certificate of the admin API (if not loopback; default: as for the members)")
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
	flags.StringVar(&f.secretFile, "secret-file", "", "file with the secret that all members share (default: $GENDAC_SECRET); needed beyond loopback")
	flags.BoolVar(&f.trustNetwork, "trust-network", false, "run without a secret or certificates: whoever reaches --bind is an admin of the cluster")
	flags.StringVar(&f.tls.cert, "tls-cert", "", "file with this member's certificate; all three take the place of a secret")
	flags.StringVar(&f.tls.key, "tls-key", "", "file with the key of the certificate")
	flags.StringVar(&f.tls.ca, "tls-ca", "", "file with the authority that signs all members' certificates")
	f.telemetry.register(cmd)
	flags.StringVar(&f.logLevel, "log-level", "info", "debug, info, warn or error")
	flags.StringVar(&f.logFormat, "log-format", "text", "text or json; the log goes to stderr")
}
