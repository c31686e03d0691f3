package main

import (
	"context"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/model"
)

func tokenCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "token",
		Short: "Make and revoke tokens for the admin API",
		Long: `token manages tokens for the admin API. A caller on another machine needs a token, a certificate or the cluster's secret.
On loopback, all users but the member's and root need a token, and with "gendac node --admin-tokens" these too. gendac
reads its own token from $GENDAC_TOKEN.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(tokenCreate(), tokenList(), tokenRevoke())
	return cmd
}

func tokenCreate() *cobra.Command {
	var f askFlags
	var name string
	var valid time.Duration
	cmd := &cobra.Command{
		Use:     "create NAME --access caller|viewer|operator|admin",
		Short:   "Make a token, and print its secret",
		Long:    `create prints the secret of a new token. The cluster keeps only a hash of it, so nobody can print it again.`,
		Example: "  gendac token create dashboard --access viewer --valid 720h",
		Args:    named("NAME", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			access, err := admin.ParseAccess(name)
			if err != nil {
				return usage("token create: --access: %w", err)
			}
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (string, error) {
				return c.CreateToken(ctx, args[0], access, valid)
			}, func(w io.Writer, secret string) error {
				_, err := fmt.Fprintln(w, secret)
				return err
			})
		},
	}
	adminFlag(cmd, &f.addr)
	f.timeout = admin.RequestTimeout / 2
	auditReasonFlag(cmd, &f.reason)
	cmd.Flags().StringVar(&name, "access", "", "what it allows: caller, viewer, operator or admin (required)")
	cmd.Flags().DurationVar(&valid, "valid", 30*24*time.Hour, "for how long, at most a year")
	return cmd
}

func tokenList() *cobra.Command {
	var f askFlags
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the tokens, without their secrets",
		Args:  noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) ([]model.Token, error) { return c.Tokens(ctx) }, each(f.form, printTokens))
		},
	}
	f.register(cmd)
	return cmd
}

func printTokens(out io.Writer, tokens []model.Token) error {
	if len(tokens) == 0 {
		_, err := fmt.Fprintln(out, "there are no tokens")
		return err
	}
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "TOKEN\tACCESS\tUNTIL\tBY")
	for _, one := range tokens {
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\n", one.Name, one.Access, clock(one.Until), orDash(one.By))
	}
	return t.Flush()
}

func tokenRevoke() *cobra.Command {
	var f askFlags
	cmd := &cobra.Command{
		Use:   "revoke NAME",
		Short: "End a token",
		Args:  named("NAME", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (string, error) {
				return fmt.Sprintf("token %s: revoked", args[0]), c.RevokeToken(ctx, args[0])
			}, func(w io.Writer, line string) error {
				_, err := fmt.Fprintln(w, line)
				return err
			})
		},
	}
	adminFlag(cmd, &f.addr)
	f.timeout = admin.RequestTimeout / 2
	auditReasonFlag(cmd, &f.reason)
	return cmd
}
