package nodecmd

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// A flagSection is a heading in the help, for the flags whose names begin with one of the prefixes.
type flagSection struct {
	title    string
	prefixes []string
}

var nodeSections = []flagSection{
	{"Flags", nil},
	{"Network flags", []string{"bind", "advertise", "join", "discovery", "secret", "trust", "tls-"}},
	{"Admin API flags", []string{"admin"}},
	{"Consul flags", []string{"consul"}},
	{"Load balancer and Kubernetes flags", []string{"agent-check", "pod"}},
	{"Log, metrics and trace flags", []string{"log-", "metrics", "otlp-"}},
}

// sectioned lists a command's flags under headings. The first section takes those that no other does.
func sectioned(cmd *cobra.Command, sections []flagSection) {
	cmd.SetUsageFunc(func(cmd *cobra.Command) error {
		sets := make([]pflag.FlagSet, len(sections))
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			i := slices.IndexFunc(sections, func(s flagSection) bool {
				return slices.ContainsFunc(s.prefixes, func(prefix string) bool { return strings.HasPrefix(f.Name, prefix) })
			})
			sets[max(i, 0)].AddFlag(f)
		})
		cmd.Printf("Usage:\n  %s\n\nExamples:\n%s\n", cmd.UseLine(), cmd.Example)
		for i, s := range sections {
			cmd.Printf("\n%s:\n%s", s.title, sets[i].FlagUsages())
		}
		return nil
	})
}

// describeForProgram rewords the flags whose defaults differ in a Go program.
func describeForProgram(cmd *cobra.Command) {
	for name, text := range map[string]string{
		"file":       "the specification, YAML (default: derived from the program); the cluster's stored one takes precedence",
		"cluster":    "name of the cluster, without -f (default: as in the program)",
		"type":       "an open type of the specification, such as worker (default: server, or the type that votes)",
		"name":       "this member's name (default: the host's)",
		"join":       "HOST:PORT of members to ask for admission, without Consul",
		"discovery":  "how members find each other: consul, local (this machine; the default), or static (the default with --name, --bind or --join)",
		"data":       "directory that keeps this member's state; with local discovery, that of all members (default: see above)",
		"log-level":  "debug, info, warn or error (default: info, and with local discovery warn)",
		"apply-file": "apply the specification once all members were started with it, also a derived one over one that somebody has written",
	} {
		cmd.Flag(name).Usage = text
	}
	cmd.Flag("discovery").DefValue, cmd.Flag("log-level").DefValue = "", ""
}
