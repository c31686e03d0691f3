package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/actors/appctrl"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

func traceCommand() *cobra.Command {
	var f askFlags
	var form string
	show := map[string]func(io.Writer, trace) error{"text": printTrace, "dot": drawDot, "mermaid": drawMermaid}
	cmd := &cobra.Command{
		Use:   "trace UNIT",
		Short: "Count or draw the phase transitions of a unit's instances",
		Long: `trace collects the journals of a group, or of one of its copies (GROUP/COPY), from all members, and counts the phase
transitions of its instances by cause. A journal has the latest 32 steps of each instance.

As text it prints the transitions that occurred. "-o dot" (Graphviz) and "-o mermaid" draw all possible ones.`,
		Example: "  gendac trace billing/3\n  gendac trace billing -o dot | dot -Tsvg > billing.svg",
		Args:    named("UNIT", cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			var unit model.Unit
			if err := unit.UnmarshalText([]byte(args[0])); err != nil {
				return usage("trace: %q: want GROUP or GROUP/COPY", args[0])
			}
			if show[form] == nil {
				return usage("trace: --output %q: want text, dot or mermaid", form)
			}
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (trace, error) { return traceOf(ctx, c, unit) }, show[form])
		},
	}
	adminFlag(cmd, &f.addr)
	cmd.Flags().DurationVar(&f.timeout, "timeout", 5*time.Second, "how long to wait for the members' answers, at most 10s")
	cmd.Flags().StringVarP(&form, "output", "o", "text", "text, dot or mermaid")
	return cmd
}

// A trace is how the instances of a unit went from phase to phase.
type trace struct {
	unit   model.Unit
	taken  map[appctrl.Edge]int
	now    map[appctrl.Phase][]string // the instances that are in a phase, with their members
	silent []string                   // members that have not answered, and why
	steps  int
	since  time.Time
}

// traceOf reads the journals of all members. It fails if none has answered.
func traceOf(ctx context.Context, c admin.Client, unit model.Unit) (trace, error) {
	t := trace{unit: unit, taken: map[appctrl.Edge]int{}, now: map[appctrl.Phase][]string{}}
	s, err := c.Status(ctx)
	if err != nil {
		return t, err
	}
	var failed error
	heard := 0
	for _, m := range s.Members {
		if m.Witness {
			continue
		}
		c.Member = m.Name
		within, cancel := context.WithTimeout(ctx, eachMember(ctx, len(s.Members)))
		err := t.read(within, c, m.Name)
		cancel()
		switch {
		case errors.Is(err, admin.ErrUnknownGroup):
			return t, err
		case err != nil:
			failed = err
			t.silent = append(t.silent, fmt.Sprintf("%s: %v", m.Name, err))
		default:
			heard++
		}
	}
	if heard == 0 {
		return t, cmp.Or(failed, fmt.Errorf("%w: nobody but witnesses", admin.ErrUnknownMember))
	}
	return t, nil
}

// eachMember is how long one of several members may take, so that one that is silent leaves time for the others.
func eachMember(ctx context.Context, members int) time.Duration {
	left := admin.RequestTimeout
	if until, has := ctx.Deadline(); has {
		left = time.Until(until)
	}
	return min(time.Second, left/time.Duration(max(1, members)))
}

// read adds the journal of one member.
func (t *trace) read(ctx context.Context, c admin.Client, member string) error {
	at := map[string]appctrl.Phase{}
	for line, err := range c.Journal(ctx, t.unit) {
		if err != nil {
			return err
		}
		var e appctrl.Entry
		if err := json.Unmarshal(line, &e); err != nil {
			return fmt.Errorf("%w: %w", admin.ErrBadReply, err)
		}
		at[e.Instance] = e.To
		t.steps++
		if t.since.IsZero() || e.Time.Before(t.since) {
			t.since = e.Time
		}
		if e.From != e.To {
			t.taken[appctrl.Edge{From: e.From, Event: e.Input.Kind, To: e.To}]++
		}
	}
	if err := ctx.Err(); err != nil {
		return err // a journal that ends with the time may have more
	}
	for instance, phase := range at {
		t.now[phase] = append(t.now[phase], instance+" on "+member)
	}
	return nil
}

// A way leads from one phase to another, by one of several events.
type way struct {
	from, to appctrl.Phase
	taken    int
	events   []string // with how often
}

// ways are all that the controller's table has, and what was taken besides: where the lease was over, any event can lead away.
func (t trace) ways() (all []way) {
	edges := appctrl.Edges()
	for edge := range t.taken {
		if !slices.Contains(edges, edge) {
			edges = append(edges, edge)
		}
	}
	slices.SortFunc(edges, appctrl.Edge.Compare)
	for _, e := range edges {
		if len(all) == 0 || all[len(all)-1].from != e.From || all[len(all)-1].to != e.To {
			all = append(all, way{from: e.From, to: e.To})
		}
		w := &all[len(all)-1]
		name := e.Event
		if n := t.taken[e]; n > 0 {
			name = fmt.Sprintf("%s %dx", name, n)
			w.taken += n
		}
		w.events = append(w.events, name)
	}
	return all
}

func printTrace(out io.Writer, t trace) error {
	fmt.Fprintf(out, "%v: %s since %s\n", t.unit, plural.Of(t.steps, "step"), clock(t.since))
	for _, p := range t.phases() {
		fmt.Fprintf(out, "now %v: %s\n", p, strings.Join(t.now[p], ", "))
	}
	for _, text := range t.silent {
		fmt.Fprintf(out, "missing: %s\n", text)
	}
	if len(t.taken) == 0 {
		return nil
	}
	fmt.Fprintln(out)
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "FROM\tTO\tTAKEN\tBY")
	for _, w := range t.ways() {
		if w.taken > 0 {
			by := slices.DeleteFunc(w.events, func(event string) bool { return !strings.Contains(event, " ") })
			fmt.Fprintf(table, "%v\t%v\t%d\t%s\n", w.from, w.to, w.taken, strings.Join(by, ", "))
		}
	}
	return table.Flush()
}

// phases are those in which an instance is, in their order.
func (t trace) phases() (all []appctrl.Phase) {
	for p := range t.now {
		all = append(all, p)
		slices.Sort(t.now[p])
	}
	slices.Sort(all)
	return all
}

func drawDot(out io.Writer, t trace) error {
	fmt.Fprintf(out, "digraph %q {\n", t.unit)
	for _, text := range t.silent {
		fmt.Fprintf(out, "  // missing: %s\n", oneLine(text))
	}
	for _, p := range t.phases() {
		fmt.Fprintf(out, "  %v [style=bold, label=%q]\n", p, p.String()+"\n"+strings.Join(t.now[p], "\n"))
	}
	for _, w := range t.ways() {
		style := "style=dotted"
		if w.taken > 0 {
			style = "style=bold"
		}
		fmt.Fprintf(out, "  %v -> %v [%s, label=%q]\n", w.from, w.to, style, strings.Join(w.events, "\n"))
	}
	_, err := fmt.Fprintln(out, "}")
	return err
}

func drawMermaid(out io.Writer, t trace) error {
	fmt.Fprintln(out, "stateDiagram-v2")
	for _, text := range t.silent {
		fmt.Fprintf(out, "    %%%% missing: %s\n", oneLine(text))
	}
	for _, w := range t.ways() {
		fmt.Fprintf(out, "    %v --> %v: %s\n", w.from, w.to, strings.Join(w.events, ", "))
	}
	for _, p := range t.phases() {
		fmt.Fprintf(out, "    note right of %v: %s\n", p, strings.Join(t.now[p], ", "))
	}
	return nil
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
