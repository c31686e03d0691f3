package main

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"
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
