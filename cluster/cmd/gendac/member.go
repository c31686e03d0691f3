package main

import (
	"fmt"

	"github.com/spf13/cobra"
)

func memberCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "member",
		Short: "Remove a member from the cluster",
	}
	cmd.AddCommand(memberRemoveCommand())
	return cmd
}

func memberRemoveCommand() *cobra.Command {
	var f applyFlags
	cmd := &cobra.Command{
		Use:   "remove MEMBER",
		Short: "Take a member out of the specification, and apply that",
		Long: `remove applies a version of the specification without the member. The member hands over its units, loses its vote, and
exits. A lost member can be removed too. Remove the member from your own file as well, or the next apply brings it back.`,
		Example: "  gendac ok-to-stop d1 && gendac member remove d1 --reason \"the machine is sold\"",
		Args:    named("MEMBER", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkAdmin(cmd, f.addr); err != nil {
				return err
			}
			version, s, err := order(f.addr, f.reason).Specifications().Version(cmd.Context(), 0)
			if err != nil {
				return failed(cmd, err)
			}
			next, err := s.Without(args[0])
			if err != nil {
				return failed(cmd, err)
			}
			if f.options.Expect == 0 {
				f.options.Expect = version.Number
			}
			if f.reason == "" {
				f.reason = fmt.Sprintf("%s is removed", args[0])
			}
			return f.run(cmd, next)
		},
	}
	f.register(cmd)
	return cmd
}
