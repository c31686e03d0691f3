package main

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// sampleArguments fill in a usage line.
var sampleArguments = strings.NewReplacer(
	"[", "", "]", "", "UNIT", "billing", "MEMBER", "a1", "MODE", "night", "WISH", "7", "VERSION", "3", "NAME", "ci", "FILE", "journal.json",
)

// completeHelp gives an example to each command below parent that has none, and makes those with subcommands refuse an unknown one.
func completeHelp(parent *cobra.Command) {
	for _, cmd := range parent.Commands() {
		if !cmd.HasSubCommands() {
			cmd.Example = cmp.Or(cmd.Example, "  "+parent.CommandPath()+" "+sampleArguments.Replace(cmd.Use))
			continue
		}
		completeHelp(cmd)
		var examples []string
		for _, sub := range cmd.Commands() {
			first, _, _ := strings.Cut(sub.Example, "\n")
			examples = append(examples, first)
		}
		cmd.Example = cmp.Or(cmd.Example, strings.Join(examples, "\n"))
		if !cmd.Runnable() { // cobra would print the help and succeed, whatever the arguments are
			cmd.Args, cmd.RunE = cobra.NoArgs, func(cmd *cobra.Command, _ []string) error { return cmd.Help() }
		}
	}
}

// addBuiltins adds cobra's commands help and completion, and makes them refuse what is no command.
func addBuiltins(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	completeHelp(root)
	for _, cmd := range root.Commands() {
		if cmd.Name() != "help" {
			continue
		}
		cmd.Example = "  gendac help spec rollback"
		cmd.Args = func(_ *cobra.Command, args []string) error {
			topic, rest, err := root.Find(args)
			if err == nil && topic.HasSubCommands() {
				return cobra.NoArgs(topic, rest)
			}
			return err
		}
	}
}

// A flagSection is a heading in the help, for the flags whose names begin with one of the prefixes.
type flagSection struct {
	title    string
	prefixes []string
}

var nodeSections = []flagSection{
	{"Flags", nil},
	{"Network flags", []string{"bind", "advertise", "join", "discovery", "tls-"}},
	{"Admin API flags", []string{"admin"}},
	{"Consul flags", []string{"consul"}},
	{"Load balancer and Kubernetes flags", []string{"agent-check", "pod"}},
	{"Log, metrics and trace flags", []string{"log-", "metrics", "otlp-"}},
}

// sectioned lists a command's flags under headings. The first section takes those that no other does.
func sectioned(cmd *cobra.Command, sections []flagSection) *cobra.Command {
	cmd.SetUsageFunc(func(cmd *cobra.Command) error {
		sets := make([]pflag.FlagSet, len(sections))
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			i := slices.IndexFunc(sections, func(s flagSection) bool {
				return slices.ContainsFunc(s.prefixes, func(prefix string) bool { return strings.HasPrefix(f.Name, prefix) })
			})
			sets[max(i, 0)].AddFlag(f)
		})
		cmd.Printf("Usage:\n  %s\n\nExamples:\n%s\n", cmd.UseLine(), cmd.Example)
		for i, s := range sections {
			cmd.Printf("\n%s:\n%s", s.title, sets[i].FlagUsages())
		}
		return nil
	})
	return cmd
}
