package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/nodecmd"
)

// adminFlag adds the address of the member to ask; the environment may hold it for a whole shell session.
func adminFlag(cmd *cobra.Command, addr *string) {
	cmd.Flags().StringVar(addr, "admin", cmp.Or(os.Getenv("GENDAC_ADMIN"), nodecmd.NearSocket()),
		"member to ask: unix:PATH, HOST:PORT or https://HOST:PORT (also $GENDAC_ADMIN; default: the one here)")
	cmd.Flag("admin").DefValue = "" // it depends on who asks
}

// checkAdmin refuses what can be no address before anybody is asked for it.
func checkAdmin(cmd *cobra.Command, addr string) error {
	if path, isUnix := strings.CutPrefix(addr, admin.UnixPrefix); isUnix && path != "" {
		return nil
	}
	if _, _, err := net.SplitHostPort(strings.TrimPrefix(addr, admin.TLSPrefix)); err != nil {
		return usage("%s: --admin %q: want HOST:PORT, https://HOST:PORT or unix:PATH", words(cmd), addr)
	}
	return nil
}

// askFlags are what commands have in common that ask a member and print what it says.
type askFlags struct {
	addr    string
	reason  string // of an order; see auditReasonFlag
	timeout time.Duration
	every   time.Duration // see watchFlag
	form    form
}

// register adds the flags.
func (f *askFlags) register(cmd *cobra.Command) {
	adminFlag(cmd, &f.addr)
	cmd.Flags().DurationVar(&f.timeout, "timeout", 5*time.Second, "how long to wait for the member's answer, at most 10s")
	formFlags(cmd, &f.form)
}

// check refuses flags that cannot be meant.
func (f *askFlags) check(cmd *cobra.Command) error {
	if f.timeout <= 0 || f.timeout > admin.RequestTimeout {
		return usage("%s: --timeout %s: want more than 0s and at most %s", words(cmd), f.timeout, admin.RequestTimeout)
	}
	if f.every < 0 {
		return usage("%s: --watch %s: want more than 0s", words(cmd), f.every)
	}
	return checkAdmin(cmd, f.addr)
}

// bounded returns a context with the deadline of one request.
func (f *askFlags) bounded(cmd *cobra.Command) (context.Context, context.CancelFunc) {
	return context.WithTimeout(cmd.Context(), f.timeout)
}

// failed puts the command in front of an error.
func failed(cmd *cobra.Command, err error) error {
	if err == nil {
		return nil
	}
	if errors.Is(err, admin.ErrUnreachable) {
		return fmt.Errorf("%s: %w (--admin or $GENDAC_ADMIN says which member is asked)", words(cmd), err)
	}
	return fmt.Errorf("%s: %w", words(cmd), err)
}

// askMember asks the member that the flags name, and prints its answer.
func askMember[T any](cmd *cobra.Command, f askFlags, ask func(context.Context, admin.Client) (T, error), show func(io.Writer, T) error) error {
	return showAnswer(cmd, f, func(ctx context.Context, c admin.Client, out io.Writer) error {
		answer, err := ask(ctx, c)
		if err != nil {
			return failed(cmd, err)
		}
		return show(out, answer)
	})
}

// showAnswer has show ask and print, once or for as long as it is to be watched.
func showAnswer(cmd *cobra.Command, f askFlags, show func(context.Context, admin.Client, io.Writer) error) error {
	if err := f.check(cmd); err != nil {
		return err
	}
	once := func(out io.Writer) error {
		ctx, cancel := f.bounded(cmd)
		defer cancel()
		return show(ctx, order(f.addr, f.reason), out)
	}
	if f.every > 0 {
		return watch(cmd, f, once)
	}
	if f.form.data() {
		return once(cmd.OutOrStdout())
	}
	return once(colored(cmd.OutOrStdout()))
}
