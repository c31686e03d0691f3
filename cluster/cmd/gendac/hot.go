package main

import (
	"context"
	"fmt"
	"io"
	"math"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
)

func hotCommand() *cobra.Command {
	var f askFlags
	var top int
	cmd := &cobra.Command{
		Use:   "hot [GROUP]",
		Short: "Show the busiest keys of entities, and those with the longest queues",
		Long: `hot asks all members what their entities are doing. It prints the rate of each group, the keys that get the most messages, and the keys
for which the most messages wait now. Rates cover the last five to ten seconds, and count calls, casts and durable messages.`,
		Example: "  gendac hot\n  gendac hot wallets --top 3 --watch",
		Args:    named("[GROUP]", cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if top < 1 || top > entity.MaxHotKeys {
				return usage("hot: --top %d: want 1 to %d", top, entity.MaxHotKeys)
			}
			group := append(args, "")[0]
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (hotJSON, error) {
				a, err := c.Activity(ctx, group, top)
				return hotJSONOf(a), err
			}, whole(f.form, printHot))
		},
	}
	f.register(cmd)
	watchFlag(cmd, &f.every)
	cmd.Flags().IntVar(&top, "top", 5, "how many keys each list has for a group, up to 20")
	return cmd
}

type hotJSON struct {
	Groups  []hotGroupJSON  `json:"groups"`
	Unheard []admin.Unheard `json:"unheard,omitempty"`
}

type hotGroupJSON struct {
	Group   string       `json:"group"`
	Rate    float64      `json:"rate"`
	Live    int          `json:"live"`
	Queued  int          `json:"queued"`
	Overdue int          `json:"overdue"`
	Failing int          `json:"failing"`
	Parked  int          `json:"parked"`
	Busiest []hotKeyJSON `json:"busiest"`
	Longest []hotKeyJSON `json:"longest"`
}

type hotKeyJSON struct {
	Key    string  `json:"key"`
	Unit   string  `json:"unit"`
	Member string  `json:"member"`
	Rate   float64 `json:"rate"`
	Queued int     `json:"queued"`
	Waited int64   `json:"waited_ms"`

	shown string // the key for a terminal
}

func hotJSONOf(a admin.Activity) hotJSON {
	rounded := func(rate float64) float64 { return math.Round(rate*10) / 10 }
	keys := func(all []entity.HotKey) []hotKeyJSON {
		out := []hotKeyJSON{}
		for _, k := range all {
			out = append(out, hotKeyJSON{
				Key: admin.KeyText(k.Key), Unit: k.Unit, Member: k.Member, Rate: rounded(k.Rate), Queued: k.Queued, Waited: k.Waited.Milliseconds(), shown: shown(k.Key),
			})
		}
		return out
	}
	out := hotJSON{Groups: []hotGroupJSON{}, Unheard: a.Unheard}
	for _, g := range a.Groups {
		out.Groups = append(out.Groups, hotGroupJSON{
			Group: g.Group, Rate: rounded(g.Rate), Live: g.Live, Queued: g.Queued, Overdue: g.Overdue, Failing: g.Failing, Parked: g.Parked,
			Busiest: keys(g.Busiest), Longest: keys(g.Longest),
		})
	}
	return out
}

func printHot(out io.Writer, h hotJSON) error {
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	if len(h.Groups) == 0 {
		fmt.Fprintln(t, "no active unit runs entities")
	} else {
		fmt.Fprintln(t, "GROUP\tPER SECOND\tLIVE\tQUEUED\tOVERDUE\tFAILING\tPARKED")
	}
	var busiest, longest []hotKeyJSON
	for _, g := range h.Groups {
		fmt.Fprintf(t, "%s\t%.1f\t%d\t%d\t%d\t%d\t%d\n", g.Group, g.Rate, g.Live, g.Queued, g.Overdue, g.Failing, g.Parked)
		busiest, longest = append(busiest, g.Busiest...), append(longest, g.Longest...)
	}
	printHotKeys(t, "BUSIEST KEY", busiest)
	printHotKeys(t, "LONGEST QUEUE", longest)
	for _, m := range h.Unheard {
		fmt.Fprintf(t, "\nthe entities of %s are left out: %s\n", m.Member, shown(m.Why))
	}
	return t.Flush()
}

func printHotKeys(t io.Writer, title string, keys []hotKeyJSON) {
	if len(keys) > 0 {
		fmt.Fprintf(t, "\n%s\tUNIT\tMEMBER\tPER SECOND\tQUEUED\tWAITED\n", title)
	}
	for _, k := range keys {
		fmt.Fprintf(t, "%s\t%s\t%s\t%.1f\t%d\t%v\n", k.shown, k.Unit, k.Member, k.Rate, k.Queued, time.Duration(k.Waited)*time.Millisecond)
	}
}
