package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/plumbing/relay"
)

func uiCommand() *cobra.Command {
	var addr, listen string
	cmd := &cobra.Command{
		Use:   "ui",
		Short: "Print a one-time link to the member's web page",
		Long: `ui prints a link for one browser, and passes that browser's requests to the member until you press Ctrl-C. The page may do what you
may do, and the audit names you. When the link has been used, ui prints another one.`,
		Example: "  gendac ui\n  ssh -t -L 7180:127.0.0.1:7180 a1 gendac ui --listen 127.0.0.1:7180",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			member := order(addr, "")
			if _, err := member.Overview(cmd.Context(), admin.Selection{}); err != nil {
				return failed(cmd, err)
			}
			hint := "Open this link. It works once, and the page works until you press Ctrl-C."
			return failed(cmd, relay.Serve(cmd.Context(), listen, member, func(link string) {
				fmt.Fprintln(cmd.ErrOrStderr(), hint)
				fmt.Fprintln(cmd.OutOrStdout(), link)
				hint = "A browser has used the link. For another browser:"
			}))
		},
	}
	adminFlag(cmd, &addr)
	cmd.Flags().StringVar(&listen, "listen", "127.0.0.1:0", "loopback address for the browser; port 0: a free one")
	return cmd
}
