package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/links/keyring"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

// order returns a client. If the command changes something, the audit names the user of this process. The environment may hold a token.
func order(addr, reason string) admin.Client {
	return admin.Client{Addr: addr, By: whoAsks(), Why: reason, Token: os.Getenv("GENDAC_TOKEN"), TLS: admin.TLS{
		CAFile: os.Getenv("GENDAC_ADMIN_CA"), CertFile: os.Getenv("GENDAC_ADMIN_CERT"), KeyFile: os.Getenv("GENDAC_ADMIN_KEY"), Name: os.Getenv("GENDAC_ADMIN_NAME"),
		Secret: os.Getenv(keyring.SecretVariable),
	}}
}

// auditReasonFlag adds the reason of a command for which only the audit asks.
func auditReasonFlag(cmd *cobra.Command, reason *string) {
	cmd.Flags().StringVar(reason, "reason", "", "reason to record for \"gendac audit\"")
}

func auditCommand() *cobra.Command {
	var f askFlags
	var last int
	cmd := &cobra.Command{
		Use:   "audit",
		Short: "Show who has changed what, and the result",
		Long: `audit lists the latest calls that could change the cluster, through any member. WHO is the caller as the member identified
it: a Unix user, a token, a certificate or an address. BY is the name that the caller gave. RESULT is ok, or the code of the
refusal, also if the leader has refused a wish later. A burst of similar calls is shown as one.`,
		Example: "  gendac audit\n  gendac audit --last 5 --json",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if last < 1 {
				return usage("audit: --last %d: want 1 or more", last)
			}
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) ([]model.Call, error) {
				calls, err := c.Calls(ctx)
				return calls[max(0, len(calls)-last):], err
			}, each(f.form, printCalls))
		},
	}
	f.register(cmd)
	cmd.Flags().IntVar(&last, "last", 50, "how many calls to show at most")
	return cmd
}

func printCalls(out io.Writer, calls []model.Call) error {
	if len(calls) == 0 {
		_, err := fmt.Fprintln(out, "no recent changes are recorded")
		return err
	}
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "WHEN\tMEMBER\tWHO\tWHAT\tRESULT\tWHY\tBY")
	for _, c := range calls {
		what := c.Command()
		if c.Of != "" {
			what = strings.TrimSpace(what + " " + shown(c.Of))
		}
		if c.More > 0 {
			what += ", and " + plural.Of(c.More, "more call")
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", clock(c.At), c.Caller.Member, c.Caller.Who, what, c.Outcome(), orDash(c.Why), orDash(c.By))
	}
	return t.Flush()
}
