package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
)

func callCommand() *cobra.Command {
	var addr, reason, id string
	var timeout time.Duration
	cmd := &cobra.Command{
		Use:   "call GROUP KEY TYPE [JSON]",
		Short: "Call the entity of a key, and print its reply",
		Long: `call sends a request that the group's program has exposed, and prints the reply as JSON. Without JSON the request is empty, and
with - it is read from the standard input. It needs caller, operator or admin access.

Exit status 5 says that the call may have taken effect. With --id it takes effect once, however often you repeat it.`,
		Example: `  gendac call wallets ann Deposit '{"Cents": 50}' --id payment-17`,
		Args:    named("GROUP KEY TYPE", cobra.RangeArgs(3, 4)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if timeout <= 0 || timeout > admin.MaxCallTimeout {
				return usage("call: --timeout %s: want more than 0s and at most %s", timeout, admin.MaxCallTimeout)
			}
			if id == "" && cmd.Flags().Changed("id") {
				return usage("call: --id is empty")
			}
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			body, err := requestBody(cmd.InOrStdin(), args[3:])
			if err != nil {
				return failed(cmd, err)
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
			defer cancel()
			reply, err := order(addr, reason).CallEntity(ctx, admin.EntityCall{Group: args[0], Key: keyOfArgument(args[1]), Type: args[2], ID: id, Body: body})
			if errors.Is(err, admin.ErrUncertain) && id != "" {
				err = fmt.Errorf("%w; repeat it with the same --id", err)
			}
			if err == nil {
				_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s\n", reply)
			}
			return failed(cmd, err)
		},
	}
	adminFlag(cmd, &addr)
	auditReasonFlag(cmd, &reason)
	cmd.Flags().StringVar(&id, "id", "", "request id, with which the call takes effect once")
	cmd.Flags().DurationVar(&timeout, "timeout", 5*time.Second, "how long to wait for the reply, at most 1m")
	return cmd
}

// requestBody reads one byte more than a request may have, so that the member refuses one that is too large.
func requestBody(stdin io.Reader, args []string) ([]byte, error) {
	switch {
	case len(args) == 0:
		return nil, nil
	case args[0] == "-":
		return io.ReadAll(io.LimitReader(stdin, entity.MaxJSON+1))
	}
	return []byte(args[0]), nil
}
