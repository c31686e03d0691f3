package main

import (
	"github.com/gendac/gendac/cluster/internal/nodecmd"
	"github.com/spf13/cobra"
)

func nodeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "node (-f FILE | --cluster NAME) (--name MEMBER | --type TYPE)",
		Short: "Run one member",
		Long: `node runs one member of the cluster that the specification describes. Its applications are OS processes: each needs a
command in the specification. These variables tell the process why it runs: GENDAC_START (normal, failover, takeover, restart),
GENDAC_FROM (the member that was active before), GENDAC_EPOCH (rises with every activation, so that receivers can refuse a
predecessor), GENDAC_ROLE, GENDAC_INSTANCE and GENDAC_MEMBER. GENDAC_CONFIG is its configuration as a JSON object. If it has a
reload_signal, GENDAC_CONFIG_FILE is a file that has the latest. The process runs on the active member only; a standby is ready to start
it. It is killed when its member dies, is paused, or loses its lease.

Without -f the member fetches the specification from the members of --join, from those that --discovery finds, and from
those of its last run. If none answers, it uses its stored copy. Once it has joined, it follows the specification of the
cluster.

Members prove to each other that they have the cluster's secret, from $GENDAC_SECRET or --secret-file. Make one with
"head -c 24 /dev/urandom | base64". Without a secret or certificates a member runs only on loopback, for its own user and root.

The member keeps its state (the dictionary and the epochs of all groups) in a directory: --data, else CLUSTER/MEMBER below
$STATE_DIRECTORY, which systemd sets, else gendac/CLUSTER/MEMBER below $XDG_STATE_HOME, else below ~/.local/state. With --memory
it keeps nothing.

Its admin API listens at the socket gendac/admin.sock below /run, or below $XDG_RUNTIME_DIR for another user than root. Only
that user and root may use it. A second member of the same user needs an --admin of its own.

On SIGINT or SIGTERM the member stops its applications, and then leaves the cluster. With --memory it first waits until the
others have all state; if that takes too long, it logs why and keeps running. A second signal ends it at once. It reloads
its secret file and its certificate files when they change, and on SIGHUP.`,
		Example: "  gendac node -f cluster.yaml --name a1\n" +
			"  gendac node -f cluster.yaml --name a1 --discovery consul --bind 10.0.0.1:7100\n" +
			"  gendac node --cluster demo --join 10.0.0.1:7100,10.0.0.2:7100 --name b1\n" +
			"  gendac node -f cluster.yaml --type worker --discovery consul --label zone=a",
		Args: noArgs,
	}
	nodecmd.Equip(cmd, nil, verbatim)
	return cmd
}
