package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/kubernetes"
	"github.com/gendac/gendac/cluster/model"
)

func preStopCommand() *cobra.Command {
	var f wishFlags
	cmd := &cobra.Command{
		Use:   "pre-stop",
		Short: "Drain the local member until it starts again, as the preStop hook of a pod",
		Long: `pre-stop drains the member that it asks, and waits until that is done. The member withdraws this drain when it starts again with
--pod. A drain or a block that an operator has asked for stays in force.`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.until <= 0 {
				return usage("pre-stop: --deadline %s: want more than 0s", f.until)
			}
			if err := checkAdmin(cmd, f.addr); err != nil {
				return err
			}
			o, err := order(f.addr, "").Overview(cmd.Context(), admin.Selection{})
			if err != nil {
				return failed(cmd, err)
			}
			w := kubernetes.PreStop(o.Status.Member, o.Status.Incarnation)
			f.reason, f.wait = w.Why, f.until+time.Second
			return verb{what: model.Drain}.run(cmd, f, w)
		},
	}
	adminFlag(cmd, &f.addr)
	cmd.Flags().DurationVar(&f.until, "deadline", 30*time.Second, "how long it may take")
	return cmd
}

func aliveCommand() *cobra.Command {
	var addr string
	cmd := &cobra.Command{
		Use:   "alive",
		Short: "Check that a member does not hang",
		Long: `alive exits with 1 if the loop that renews the member's lease does not answer. A member without a majority is alive. Use it as a
liveness probe: it asks what GET /livez answers.`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			if err := order(addr, "").Alive(cmd.Context()); err != nil {
				return failed(cmd, err)
			}
			_, err := fmt.Fprintln(cmd.OutOrStdout(), "alive")
			return err
		},
	}
	adminFlag(cmd, &addr)
	return cmd
}
