package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
)

func entityCommand() *cobra.Command {
	var f askFlags
	cmd := &cobra.Command{
		Use:   "entity GROUP KEY",
		Short: "Say where the entity of a key lives, and show its state",
		Long: `entity prints the unit and the member that have a key, its stored state, and its first 20 durable messages, from whichever store the
group uses. It does not start the entity. If the unit cannot answer, it prints where the key belongs, and fails.`,
		Example: "  gendac entity wallets ann",
		Args:    named("GROUP KEY", cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return showAnswer(cmd, f, func(ctx context.Context, c admin.Client, out io.Writer) error {
				e, err := c.Entity(ctx, args[0], keyOfArgument(args[1]))
				if err == nil {
					err = whole(f.form, printEntity)(out, entityJSONOf(e))
				}
				if err == nil && e.Problem != "" {
					err = fmt.Errorf("its state is not known: %s", e.Problem)
				}
				return failed(cmd, err)
			})
		},
	}
	f.register(cmd)
	return cmd
}

// entityJSON is an entity as data has it. State that is no JSON stands in base64.
type entityJSON struct {
	Unit        string          `json:"unit"`
	Member      string          `json:"member,omitempty"`
	Epoch       uint64          `json:"epoch,omitempty"`
	Problem     string          `json:"problem,omitempty"`
	Live        bool            `json:"live"`
	Version     int             `json:"version,omitempty"`
	State       json.RawMessage `json:"state,omitempty"`
	StateBase64 []byte          `json:"state_base64,omitempty"`
	Machine     json.RawMessage `json:"machine,omitempty"`
	Pending     []pendingJSON   `json:"pending,omitempty"`
}

type pendingJSON struct {
	FromGroup string    `json:"from_group"`
	FromKey   string    `json:"from_key"`
	Name      string    `json:"name,omitempty"`
	Type      string    `json:"type"`
	Due       time.Time `json:"due,omitzero"`
}

func entityJSONOf(e admin.Entity) entityJSON {
	out := entityJSON{Unit: e.Unit, Member: e.Member, Epoch: e.Epoch, Problem: e.Problem, Live: e.Live, Version: e.Version, StateBase64: e.State}
	// Protobuf whose first field has the number 1 may begin with white space, and happen to be JSON too.
	if json.Valid(e.State) && e.State[0] > ' ' {
		out.State, out.StateBase64 = e.State, nil
	}
	if json.Valid(e.Machine) {
		out.Machine = e.Machine
	}
	for _, m := range e.Pending {
		out.Pending = append(out.Pending, pendingJSON{FromGroup: m.From.Group, FromKey: m.From.Key, Name: m.Name, Type: m.Type, Due: m.Due.UTC()})
	}
	return out
}

func printEntity(out io.Writer, e entityJSON) error {
	if e.Member == "" {
		fmt.Fprintf(out, "unit:    %s, no active member\n", e.Unit)
	} else {
		fmt.Fprintf(out, "unit:    %s on %s, epoch %d\n", e.Unit, e.Member, e.Epoch)
	}
	if e.Problem != "" {
		return nil
	}
	fmt.Fprintf(out, "live:    %s\n", map[bool]string{true: "yes", false: "no"}[e.Live])
	switch {
	case e.Version == 0:
		fmt.Fprintln(out, "state:   none")
	case e.State != nil:
		fmt.Fprintf(out, "state:   %s (version %d)\n", e.State, e.Version)
	default:
		fmt.Fprintf(out, "state:   %q (version %d, protobuf)\n", e.StateBase64, e.Version)
	}
	if e.Machine != nil {
		fmt.Fprintf(out, "machine: %s\n", e.Machine)
	}
	if len(e.Pending) == 0 {
		return nil
	}
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "\nDUE\tFROM\tMESSAGE\tNAME")
	for _, m := range e.Pending {
		due, name := "at once", "-"
		if !m.Due.IsZero() {
			due = m.Due.Format(time.RFC3339)
		}
		if m.Name != "" {
			name = shown(m.Name)
		}
		fmt.Fprintf(t, "%s\t%s %s\t%s\t%s\n", due, m.FromGroup, shown(m.FromKey), cmp.Or(m.Type, "-"), name)
	}
	return t.Flush()
}
