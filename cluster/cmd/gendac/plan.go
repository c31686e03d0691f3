package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/nodecmd"
	"github.com/gendac/gendac/cluster/internal/operate/wishes"
	"github.com/gendac/gendac/cluster/internal/plural"
	"github.com/gendac/gendac/cluster/model"
)

func planCommand() *cobra.Command {
	var f askFlags
	var ifs []string
	var file, saved string
	var steps bool
	cmd := &cobra.Command{
		Use:   "plan --if EVENT [-f FILE]",
		Short: "Predict the effect of a failure or a change",
		Long: `plan says which units would move or stop, what would be refused, and which alarms would be left, if something happened now. An
EVENT is one of

  down MEMBER    its machine or its network is lost; LABEL=VALUE stands for all members with that label
  kill MEMBER    its process is killed, and its guard, if it has one, tells the others
  or what can be asked of the cluster: "block MEMBER", "move UNIT MEMBER", "halt UNIT" and so on

Several events happen at once. FILE is a specification that is applied. The times do not include the stops and starts of the applications
themselves: "gendac history" has these. A forecast runs no fence command.`,
		Example: "  gendac plan --if \"down m2\"\n  gendac plan --if \"down m2\" --if \"block m3\" -f new.yaml\n" +
			"  gendac status --save monday.json && gendac plan --saved monday.json --if \"down m2\"",
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			what, err := supposed(ifs)
			if err != nil {
				return usage("plan: %w", err)
			}
			if file != "" {
				if what.Spec, err = nodecmd.Load(file, warnOnStderr(cmd)); err != nil {
					return err
				}
			}
			if len(ifs) == 0 && file == "" {
				return usage("plan: say what may happen: --if \"down MEMBER\", or -f FILE")
			}
			show := whole(f.form, func(out io.Writer, o admin.Outlook) error { return printOutlook(out, o, steps) })
			if saved != "" {
				o, err := foreseeSaved(saved, what)
				if err != nil {
					return failed(cmd, err)
				}
				return show(cmd.OutOrStdout(), o)
			}
			return askMember(cmd, f, func(ctx context.Context, c admin.Client) (admin.Outlook, error) {
				return c.Specifications().Foresee(ctx, what)
			}, show)
		},
	}
	f.register(cmd)
	cmd.Flags().StringArrayVar(&ifs, "if", nil, "what happens; may be repeated")
	cmd.Flags().StringVarP(&file, "file", "f", "", "a specification that is applied, YAML")
	cmd.Flags().StringVar(&saved, "saved", "", "a file of \"gendac status --save\": say what would have happened then, and ask no member")
	cmd.Flags().BoolVar(&steps, "steps", false, "print each step of the leader, too")
	return cmd
}

// supposed reads what may happen.
func supposed(ifs []string) (what admin.Supposition, err error) {
	for _, text := range ifs {
		event := strings.Fields(text)
		switch {
		case len(event) == 2 && event[0] == "down":
			what.Lost = append(what.Lost, event[1])
			continue
		case len(event) == 2 && event[0] == "kill":
			what.Killed = append(what.Killed, event[1])
			continue
		}
		i := slices.IndexFunc(verbs, func(v verb) bool { return len(event) > 0 && !v.back && v.name() == event[0] })
		if i < 0 {
			return what, fmt.Errorf("--if %q: want \"down MEMBER\", \"kill MEMBER\", or what can be asked of the cluster, such as \"block MEMBER\"", text)
		}
		if least, most := verbs[i].arguments(); len(event)-1 < least || len(event)-1 > most {
			return what, fmt.Errorf("--if %q: want %q", text, verbs[i].use)
		}
		w, err := verbs[i].wish(event[1:])
		if err != nil {
			return what, fmt.Errorf("--if %q: %w", text, err)
		}
		w.By = whoAsks()
		what.Wishes = append(what.Wishes, w)
	}
	return what, nil
}

func dryRunFlag(cmd *cobra.Command, dry *bool) {
	cmd.Flags().BoolVar(dry, "dry-run", false, "say what would happen, as \"gendac plan\" does, and change nothing")
}

func expectFlag(cmd *cobra.Command, expect *string) {
	cmd.Flags().StringVar(expect, "expect", "", "do it once, and only if the forecast of --dry-run that printed this value still holds")
}

// dryRun says what would happen if somebody asked for something.
func dryRun(cmd *cobra.Command, addr string, f form, w model.Wish) error {
	w.By = whoAsks()
	o, err := order(addr, "").Specifications().Foresee(cmd.Context(), admin.Supposition{Wishes: []model.Wish{w}})
	if err != nil {
		return failed(cmd, err)
	}
	return whole(f, func(out io.Writer, o admin.Outlook) error {
		err := printOutlook(out, o, len(o.Moved) == 0) // what is stopped does not move
		if o.Basis != "" && len(o.Refused) == 0 {
			fmt.Fprintf(out, "to do just this: --expect %s\n", o.Basis)
		}
		return err
	})(cmd.OutOrStdout(), o)
}

func printOutlook(out io.Writer, o admin.Outlook, steps bool) error {
	if why, lost := o.NoMajority(); lost {
		_, err := fmt.Fprintf(out, "everything stops, and nothing fails over: %s\n", why)
		return err
	}
	news := slices.Concat(o.Refused, o.Waiting)
	if stops := o.Stops(); stops != "" {
		news = append(news, stops)
	}
	if len(news)+len(o.Moved) == 0 {
		news = []string{"no unit moves or stops"}
	}
	for _, line := range news {
		fmt.Fprintln(out, line)
	}
	if len(o.Moved) > 0 {
		t := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
		fmt.Fprintln(t, "UNIT\tFROM\tTO\tKIND\tOUTAGE\tCAUSE")
		for _, m := range o.Moved[:min(mostMoves, len(o.Moved))] {
			fmt.Fprintf(t, "%v\t%s\t%s\t%s\t%s\t%s\n", m.Unit, m.From.Name, m.To.Name, kindOfMove(m.Kind.String()), short(m.Lasted), wishes.CauseOf(m))
		}
		if err := t.Flush(); err != nil {
			return err
		}
		if more := len(o.Moved) + o.MoreMoved - mostMoves; more > 0 {
			fmt.Fprintf(out, "and %s\n", plural.Of(more, "more unit"))
		}
	}
	if steps {
		for _, s := range o.Steps {
			fmt.Fprintf(out, "then: %s\n", wishes.Spelled(s.String()))
		}
		if o.MoreSteps > 0 {
			fmt.Fprintf(out, "then: %s\n", plural.Of(o.MoreSteps, "more step"))
		}
	}
	printFirst(out, "alarm: ", o.Alarms)
	if !o.Rest {
		fmt.Fprintf(out, "this goes on for longer than %v\n", admin.Ahead)
	}
	return nil
}

// mostMoves is how many units are printed of many.
const mostMoves = 20
