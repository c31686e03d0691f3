// Gendac runs a member of a cluster and talks to running ones.
//
//	gendac check -f cluster.yaml                 check a specification
//	gendac node -f cluster.yaml --name a1        run member a1; its applications are OS processes
//	gendac status                                members, groups and instances, as the local member sees them
//	gendac ui                                    a one-time link to the web page
//	gendac members                               each member: its state, version, and what is asked of it
//	gendac units billing --state failed          where units are active and stand by, however many they are
//	gendac ready --wait 30s                      wait until the local member is ready
//	gendac plan --if "down a1"                   what would happen
//	gendac doctor                                what is wrong, and what to do about it
//	gendac bundle                                a file for a colleague who helps, without secrets
//	gendac drill pair --kill --reason test       make the active fail on purpose, and measure the outage
//	gendac ok-to-stop a1                         may a1 stop without a loss?
//	gendac stop                                  stop the local member, in order
//	gendac switchover pair                       make the standby of group pair take over
//	gendac block a1 --reason upgrade             move everything away from a1; unblock, pause, move, restart, halt and more
//	gendac wishes                                what has been asked, by whom and why
//	gendac history                               what has moved units, and their outages
//	gendac events --follow                       what happens, with reasons and outages
//	gendac audit                                 who has given orders, and what came of them
//	gendac apply -f cluster.yaml                 change the specification of the running cluster
//	gendac spec history                          its versions, and who stored them: show, diff, rollback
//	gendac journal pair                          what the member's instances were told lately; replay takes the steps again
//	gendac trace pair                            through which phases a unit's instances went, and where they are
//	gendac log b1 --follow                       what a member logs
//	gendac group list                            groups that elect a leader, as the local member sees them: list, show, transfer
//	gendac dict get orders/pair                  the shared dictionary: get, put, del, cas, list, watch, export, import
//	gendac call wallets ann Deposit '{}'         call the entity of a key
//	gendac messages list wallets --failed        durable messages: list, retry, park, drop
//	gendac keys list wallets                     the keys of entities: list, delete
//	gendac hot wallets                           the busiest keys, and those with the longest queues
//	gendac token create ci --access operator     tokens for the admin API: create, list, revoke
//	gendac version
//
// Exit status: 0 when all went well, 2 when the command line or the specification is wrong, 3 when there is no such thing, 4 when
// a precondition failed or the cluster has refused it, 5 when it is not known whether the change was made, 6 when there
// is no leader or the member is not in its group yet, 1 for everything else. An error is one line on stderr that names the thing.
//
// This program runs commands. To run applications written in Go, write a program that calls Main of package cluster/program.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/guard"
	"github.com/gendac/gendac/cluster/internal/nodecmd"
)

// The exit statuses are those of the admin API's refusals.
const (
	exitOK        = 0
	exitRun       = admin.ExitOther
	exitUsage     = admin.ExitUsage
	exitNotFound  = admin.ExitNotFound
	exitConflict  = admin.ExitConflict
	exitUncertain = admin.ExitUncertain
	exitNoLeader  = admin.ExitNoLeader
)

func main() {
	if len(os.Args) > 1 && os.Args[1] == "node" {
		guard.Init()
	}
	os.Exit(run(nodecmd.UntilSignal("gendac"), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// run is the whole program without the process around it, so that tests can call it. It returns the exit status.
func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	if status, ok := nodecmd.RunGuard(args); ok {
		return status
	}
	root := rootCommand()
	root.SetArgs(args)
	root.SetIn(stdin)
	stdout, stderr = escaper{stdout}, escaper{stderr}
	root.SetOut(stdout)
	root.SetErr(stderr)
	addBuiltins(root)
	started := false // what fails before the command itself starts is a matter of usage
	onStart(root, func() { started = true })
	cmd, err := root.ExecuteContextC(ctx)
	if err == nil {
		return exitOK
	}
	if !started {
		err = explained(cmd, err)
	}
	status := nodecmd.ExitStatus(err, exitStatus(err))
	tell(stderr, err, status, wantsJSON(cmd, args))
	return status
}

// tell prints an error on one line.
func tell(stderr io.Writer, err error, status int, asJSON bool) {
	text := strings.Join(strings.Fields(err.Error()), " ")
	if asJSON {
		said := errorJSON{Error: text, Status: status}
		if refused := (*admin.Refusal)(nil); errors.As(err, &refused) {
			said.Code = refused.Code
		}
		_ = printJSON(stderr, said)
		return
	}
	fmt.Fprintf(stderr, "gendac: %s\n", text)
}

// errorJSON is an error where JSON was asked for.
type errorJSON struct {
	Error  string     `json:"error"`
	Code   admin.Code `json:"code,omitempty"` // if a member has refused it
	Status int        `json:"status"`         // of the exit
}

// wantsJSON also holds where the command line could not be read to its end.
func wantsJSON(cmd *cobra.Command, args []string) bool {
	if f := cmd.Flags().Lookup("output"); f != nil && f.Value.String() == string(asJSON) {
		return true
	}
	return slices.Contains(args, "--json") && !slices.Contains(args, "--")
}

// exitStatus is that of a command which could not do its work.
func exitStatus(err error) int {
	var ended *unfulfilled
	code := admin.CodeOf(err)
	switch {
	case errors.As(err, &ended):
		return exitConflict
	case errors.Is(err, admin.ErrUncertain): // also where no answer came
		return exitUncertain
	case errors.Is(err, errWithoutLeader):
		return exitNoLeader
	case code == admin.CodeOf(admin.ErrUncertain): // a question whose time was over
		return exitRun
	default:
		return code.Exit()
	}
}

// onStart has f called when a command under cmd starts.
func onStart(cmd *cobra.Command, f func()) {
	for _, sub := range cmd.Commands() {
		onStart(sub, f)
		if inner := sub.RunE; inner != nil {
			sub.RunE = func(cmd *cobra.Command, args []string) error {
				f()
				return inner(cmd, args)
			}
		}
	}
}

func rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "gendac",
		Short: "Active/standby pairs and singletons that fail over",
		Long: `gendac keeps applications running on a group of machines: every application is active on one member at a time,
stands by on another, and moves there when its member dies or when you say so.

Write a specification, check it, run one "gendac node" per machine, and look at it with "gendac status".

These variables say which member is asked, and by whom:
  GENDAC_ADMIN                         its address; https://HOST:PORT if it is on another machine
  GENDAC_SECRET                        the cluster's secret, which makes you an admin there
  GENDAC_ADMIN_CA                      or a file with the authority of its certificate
  GENDAC_ADMIN_NAME                    the name in that certificate, if it is not HOST
  GENDAC_ADMIN_CERT, GENDAC_ADMIN_KEY  files with your own certificate
  GENDAC_TOKEN                         or the secret of a token`,
		Example:            "  gendac check -f cluster.yaml\n  gendac node -f cluster.yaml --name a1\n  gendac status",
		SilenceUsage:       true,
		SilenceErrors:      true,
		DisableSuggestions: true, // an error is one line
		Version:            version(),
	}
	root.SetVersionTemplate(versionLine())
	root.SetFlagErrorFunc(badFlag)
	for _, group := range []struct {
		title    string
		commands []*cobra.Command
	}{
		{"Look:", []*cobra.Command{
			statusCommand(), membersCommand(), unitsCommand(), whyCommand(), historyCommand(), wishesCommand(), eventsCommand(), auditCommand(), journalCommand(), replayCommand(), readyCommand(), okToStopCommand(),
			planCommand(), doctorCommand(), uiCommand(),
			traceCommand(), logCommand(), logsCommand(), bundleCommand(),
		}},
		{"Ask the cluster for something:", append(wishCommands(), switchoverCommand(), cancelCommand())},
		{"Entities:", []*cobra.Command{callCommand(), hotCommand(), entityCommand(), keysCommand(), messagesCommand(), purgeCommand()}},
		{"Run a member:", []*cobra.Command{initCommand(), checkCommand(), nodeCommand(), bootstrapCommand(), aliveCommand(), preStopCommand(), stopCommand(), recloneCommand(), drillCommand()}},
		{"The specification:", []*cobra.Command{applyCommand(), approveCommand(), specCommand(), memberCommand()}},
		{"Backup and migration:", []*cobra.Command{backupCommand(), restoreCommand(), migrateCommand()}},
		{"The dictionary, and who leads:", []*cobra.Command{dictCommand(), groupCommand(), tokenCommand()}},
	} {
		root.AddGroup(&cobra.Group{ID: group.title, Title: group.title})
		for _, cmd := range group.commands {
			cmd.GroupID = group.title
			root.AddCommand(cmd)
		}
	}
	root.AddCommand(versionCommand())
	completeNames(root)
	widenDurations(root)
	return root
}
