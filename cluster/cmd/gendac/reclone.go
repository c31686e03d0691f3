package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/driver"
	"github.com/gendac/gendac/cluster/spec"
)

// recloneWithin bounds the request: the standby's server shuts down before the answer.
const recloneWithin = 2 * time.Minute

func recloneCommand() *cobra.Command {
	var addr string
	cmd := &cobra.Command{
		Use:   "reclone UNIT",
		Short: "Clone the PostgreSQL standby of this machine anew",
		Long: `reclone has the PostgreSQL standby of a unit copy its primary again. Run it on the standby's machine, as root or as the
database's user. It returns when the clone has been ordered; "gendac why UNIT" shows when the standby streams again.

Nothing is deleted: when the clone is whole, the former data becomes data.old. It refuses a primary, and a standby that cannot
reach its primary or already has a data.old.`,
		Example: "  sudo gendac reclone db",
		Args:    named("UNIT", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkAdmin(cmd, addr); err != nil {
				return err
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), recloneWithin)
			defer cancel()
			member, err := reclone(ctx, order(addr, ""), args[0])
			if err != nil {
				return failed(cmd, err)
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: %s clones the primary\n", args[0], member)
			return err
		},
	}
	adminFlag(cmd, &addr)
	return cmd
}

// reclone asks the driver on this machine, with what the member's hooks would be told. It returns the member's name.
func reclone(ctx context.Context, c admin.Client, unit string) (string, error) {
	quick, cancel := context.WithTimeout(ctx, admin.RequestTimeout)
	defer cancel()
	status, err := c.Status(quick)
	if err != nil {
		return "", err
	}
	_, s, err := c.Specifications().Version(quick, 0)
	if err != nil {
		return "", err
	}
	database, err := postgresOf(s, unit)
	if err != nil {
		return "", err
	}
	host := func(member string) (host string) {
		if at := slices.IndexFunc(status.Members, func(m admin.Member) bool { return m.Name == member }); at >= 0 {
			host, _, _ = net.SplitHostPort(status.Members[at].Addr) // without a host, the driver cannot reach the primary and says so
		}
		return host
	}
	group, _ := status.Group(unit) // without it, there is no active
	argv := driver.Command("postgres", "reclone")
	action := exec.CommandContext(ctx, argv[0], argv[1:]...)
	action.Env = []string{
		driver.Settings + "=" + database.Expanded().Env[driver.Settings],
		"GENDAC_MEMBER=" + status.Member, "GENDAC_ADDR=" + host(status.Member), "GENDAC_UNIT=" + unit,
		"GENDAC_ACTIVE=" + group.Active, "GENDAC_ACTIVE_ADDR=" + host(group.Active), fmt.Sprint("GENDAC_EPOCH=", group.Epoch),
	}
	if out, err := action.CombinedOutput(); err != nil && len(out) > 0 {
		return "", errors.New(strings.TrimSpace(string(out)))
	} else if err != nil {
		return "", err
	}
	return status.Member, nil
}

// postgresOf returns the one PostgreSQL application of a unit.
func postgresOf(s *spec.Spec, unit string) (spec.Application, error) {
	units := s.Units().All
	at := slices.IndexFunc(units, func(u spec.Unit) bool { return u.Name.String() == unit })
	if at < 0 {
		return spec.Application{}, usage("%q is no unit; \"gendac units\" lists them", unit)
	}
	names := slices.DeleteFunc(slices.Clone(units[at].Run), func(name string) bool { return s.Applications[name].Postgres == nil })
	if len(names) != 1 {
		return spec.Application{}, usage("%s runs %d applications with postgres, and reclone needs one", unit, len(names))
	}
	return s.Applications[names[0]], nil
}
