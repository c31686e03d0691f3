package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
)

func statusCommand() *cobra.Command {
	var f statusFlags
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show members, leader, groups and instances",
		Long: `status shows the cluster as one running member sees it: the members, the voters and the leader. For each unit it shows the
active and the standbys, the epoch, the kind and time of the last start, the last outage, and the state of each instance.

Above 100 units it shows counts by member and by state instead, and the most urgent alarms with their remedies. --group,
--member and --state select units. "gendac units" lists any number of them. JSON output never lists units, so its size is
bounded.

If that member knows no leader, status still prints what it knows, and exits with 6.`,
		Example: "  gendac status\n  gendac status --member m7 --state failed\n  gendac status --alarms\n  gendac status --admin 127.0.0.1:7401 --json",
		Args:    noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.summary && f.alarms {
				return usage("status: want only one of --summary and --alarms")
			}
			if f.save != "" {
				if err := f.check(cmd); err != nil {
					return err
				}
				return saveView(cmd, f.askFlags, f.save)
			}
			return askMember(cmd, f.askFlags, f.ask, func(w io.Writer, o overview) error {
				if err := f.print(w, o); err != nil {
					return err
				}
				return led(cmd, o.Status)
			})
		},
	}
	f.register(cmd)
	return cmd
}

// led fails if the member knows no leader: a script that looks at the exit status must not take a cluster that cannot decide for one that is
// well.
func led(cmd *cobra.Command, s admin.Status) error {
	if s.Leader != "" {
		return nil
	}
	return failed(cmd, fmt.Errorf("%s is %s: %w", s.Member, cmp.Or(s.Role, "without a group"), errWithoutLeader))
}

// errWithoutLeader is that of a status which was printed.
var errWithoutLeader = errors.New("it knows no leader; see the alarms for the cause")

// printHead writes who answers, and what holds for the whole cluster.
func printHead(w io.Writer, s admin.Status) {
	leader := fmt.Sprintf("leader %s, term %d", s.Leader, s.Term)
	if s.Leader == "" {
		leader = fmt.Sprintf("no leader, term %d", s.Term)
	}
	discovery := s.Discovery.Kind + " " + s.Discovery.Source
	if s.Discovery.Err != "" {
		discovery += " (" + s.Discovery.Err + ")"
	}
	lease := fmt.Sprintf("lease %d ms", s.Lease)
	if s.Lease <= 0 {
		lease = "no lease"
	}
	log := fmt.Sprintf("log %d of %d", s.Applied, s.Commit)
	fmt.Fprintf(w, "cluster %s as %s sees it: %s, %s, %s, discovery %s\n", s.Cluster, s.Member, leader, log, lease, discovery)
	if s.Leader == "" {
		fmt.Fprintln(w, asOf(s))
	}
}

// asOf says what a member without a leader can know.
func asOf(s admin.Status) string {
	if s.AsOf.IsZero() {
		return "without a leader nothing is known of other members yet"
	}
	return fmt.Sprintf("without a leader only %s's own instances are known; the rest is as of %s", s.Member, s.AsOf.Format(time.RFC3339))
}

// was adds what was known last to what is not known now.
func was(now, last string) string {
	if last == "" {
		return now
	}
	return fmt.Sprintf("%s (was %s)", now, last)
}

// part is what a member does in elections.
func part(m admin.Member, leader string) string {
	var parts []string
	if m.Name == leader {
		parts = append(parts, "leader")
	} else if m.Voter {
		parts = append(parts, "voter")
	} else if m.Learner {
		parts = append(parts, "learner")
	}
	if m.Witness {
		parts = append(parts, "witness")
	}
	if m.Unlisted {
		parts = append(parts, "unlisted")
	}
	return orDash(strings.Join(parts, ","))
}

// progress is how far a member has the log, if the one that answers leads.
func progress(m admin.Member) string {
	switch m.Sending {
	case "":
		return "-"
	case "replicate":
		return fmt.Sprint(m.Log)
	default:
		return fmt.Sprintf("%d (%s)", m.Log, m.Sending)
	}
}

func incarnation(n uint64) string {
	if n == 0 {
		return "-"
	}
	return fmt.Sprint(n)
}

// orDash keeps a column visible and puts what came from elsewhere on one line.
func orDash(text string) string {
	return cmp.Or(strings.Join(strings.Fields(text), " "), "-")
}
