package program

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/assembly/fitness"
	"github.com/gendac/gendac/cluster/internal/nodecmd"
)

const help = `%[1]s runs one member of a gendac cluster.

Without flags it is for development: it listens on loopback only, and every further start on this machine adds a member. The first
one has its web page, and takes calls over HTTP, at 127.0.0.1:7401, the second at 7402, and so on. Each logs its addresses.

In production, start three servers with lasting disks and --discovery consul, and any number of workers with --type worker. A server
with --type server,bill also runs the groups of the type bill. The name of a member is that of its host. Its admin API listens at the
socket gendac/admin.sock below /run, or below $XDG_RUNTIME_DIR for another user than root.

State is kept in --data, else below $STATE_DIRECTORY, $XDG_STATE_HOME/gendac or ~/.local/state/gendac.

Without -f the specification is derived from the program. A release that has further groups applies its own once all members run it,
unless the cluster uses a specification that somebody has written.

On SIGINT or SIGTERM the member hands its work over, and stops. A second signal ends it at once. SIGHUP reloads its certificates.`

// run is the whole program without the process around it. It returns the exit status.
func (p Program) run(ctx context.Context, name string, args []string, stdout, stderr io.Writer) int {
	cmd := p.command(name, flag.CommandLine)
	cmd.SetArgs(append([]string{}, args...)) // cobra takes nil for the arguments of the process
	cmd.SetOut(stdout)
	cmd.SetErr(stderr)
	err := cmd.ExecuteContext(ctx)
	if err == nil {
		return 0
	}
	text := strings.Join(strings.Fields(err.Error()), " ")
	fmt.Fprintf(stderr, "%s: %s\n", name, strings.TrimPrefix(text, "node: "))
	return nodecmd.ExitStatus(err, admin.ExitOther)
}

func (p Program) command(name string, own *flag.FlagSet) *cobra.Command {
	cmd := &cobra.Command{
		Use:               name,
		Long:              fmt.Sprintf(help, name),
		Example:           fmt.Sprintf("  %[1]s\n  %[1]s --discovery consul\n  %[1]s --discovery consul --type worker\n  %[1]s --print-spec > cluster.yaml", name),
		SilenceUsage:      true,
		SilenceErrors:     true,
		CompletionOptions: cobra.CompletionOptions{DisableDefaultCmd: true},
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 {
				return nodecmd.Usage("takes no argument %q; see %s --help", args[0], name)
			}
			return nil
		},
	}
	cmd.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return nodecmd.Usage("%w; see %s --help", err, name) })
	equipped := &nodecmd.Program{Apps: p.Registry(), Derive: p.derive, Setup: p.setUp, Run: p.Run}
	for _, g := range p.Groups {
		equipped.Shown = append(equipped.Shown, g.name)
	}
	equipped.FirstCall = func(addr string) string { return firstCall(p.Entities, addr) }
	nodecmd.Equip(cmd, equipped, func(w io.Writer) io.Writer { return w })
	prints := cmd.Flags().Bool("print-spec", false, "print the specification that is derived from the program, and exit")
	addFlags(cmd, own)
	runMember := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		_ = own.Parse(nil) // libraries ask whether the flags are parsed
		if *prints {
			return p.print(cmd)
		}
		return runMember(cmd, args)
	}
	return cmd
}

func (p Program) derive(cluster string, isDevelopment bool) (nodecmd.Derived, error) {
	if isDevelopment {
		p = p.inDevelopment()
	}
	s, err := parse(p.derived(cmp.Or(cluster, p.Cluster)), p.Edit)
	return nodecmd.Derived{Spec: s, MayReplace: p.mayReplaceFounded, LenientIfNew: p.leavesTiming()}, err
}

func (p Program) print(cmd *cobra.Command) error {
	if cmd.Flags().Changed("file") {
		return nodecmd.Usage("--print-spec and -f: give one of the two; \"gendac spec show\" prints the specification of a running cluster")
	}
	if cmd.Flags().Changed("discovery") && cmd.Flag("discovery").Value.String() == "local" {
		p = p.inDevelopment()
	}
	text := p.derived(cmp.Or(cmd.Flag("cluster").Value.String(), p.Cluster))
	s, err := parse(text, p.Edit)
	if err != nil {
		return err
	}
	if lenient := fitness.WithLenientTimings(s); p.leavesTiming() && len(lenient) > 0 { // a file without a timing would have the short one
		s = lenient[0]
		text = fmt.Appendln(text, fitness.TimingLine(s.Timing))
	}
	if p.Edit != nil {
		if text, err = s.YAML(); err != nil {
			return err
		}
	}
	_, err = cmd.OutOrStdout().Write(text)
	return err
}

// addFlags adds the flags that the program has defined.
func addFlags(cmd *cobra.Command, own *flag.FlagSet) {
	own.VisitAll(func(f *flag.Flag) {
		isShorthand := len(f.Name) == 1 && cmd.Flags().ShorthandLookup(f.Name) != nil
		if isShorthand || cmd.Flags().Lookup(f.Name) != nil {
			panic(fmt.Sprintf("program: Main has a flag %q itself: give yours another name", f.Name))
		}
		cmd.Flags().AddGoFlag(f)
	})
}
