package main

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gendac/gendac/cluster/internal/nodecmd"
)

// usage returns an error that is the caller's mistake: exit status 2.
func usage(format string, args ...any) error { return nodecmd.Usage(format, args...) }

// explained is what kept a command from starting, with the command and how it is used.
func explained(cmd *cobra.Command, err error) error {
	err = suggested(cmd, miscounted(cmd, err))
	if cmd.HasSubCommands() {
		return usage("%w; see %s --help", err, cmd.CommandPath())
	}
	return usage("%s: %w; usage: %s", words(cmd), err, cmd.UseLine())
}

// miscounted replaces cobra's count of arguments by the names of the missing ones, or by the first that is too many.
func miscounted(cmd *cobra.Command, err error) error {
	if !strings.Contains(err.Error(), " arg(s), ") {
		return err
	}
	args := cmd.Flags().Args()
	for n := len(args) - 1; n >= 0; n-- {
		if cmd.ValidateArgs(args[:n]) == nil {
			return fmt.Errorf("unexpected argument %q", args[n])
		}
	}
	names := argumentNames(cmd)
	for n := len(args) + 1; n <= len(names); n++ {
		if cmd.ValidateArgs(names[:n]) == nil {
			return fmt.Errorf("missing %s", strings.Join(names[len(args):n], " and "))
		}
	}
	return err
}

// argument matches a word of a usage line, or alternatives in parentheses.
var argument = regexp.MustCompile(`\(.*?\)|\S+`)

// argumentNames are what follows the command in its usage line. "(FILE | DIR)" is one name, "FILE or DIR".
func argumentNames(cmd *cobra.Command) []string {
	names := argument.FindAllString(cmd.Use, -1)[1:]
	for i, name := range names {
		names[i] = strings.ReplaceAll(strings.Trim(name, "()"), " | ", " or ")
	}
	return names
}

// words are how a command is called, without the program.
func words(cmd *cobra.Command) string {
	_, path, _ := strings.Cut(cmd.CommandPath(), " ")
	return path
}

// badFlag says what to do about an argument that was taken for flags.
func badFlag(cmd *cobra.Command, err error) error {
	if cmd.HasSubCommands() && cmd.Flags().NArg() > 0 {
		return cobra.NoArgs(cmd, cmd.Flags().Args()) // the flag belongs to the subcommand that was meant
	}
	takesArguments := cmd.Args != nil && cmd.Args(cmd, []string{"x"}) == nil
	if takesArguments && strings.HasPrefix(err.Error(), "unknown ") {
		return fmt.Errorf("%w: put -- before an argument that begins with -", err)
	}
	return err
}

// noArgs is for commands that take flags only.
func noArgs(cmd *cobra.Command, args []string) error {
	switch {
	case len(args) == 0:
		return nil
	case cmd.Flags().Lookup("file") != nil:
		return fmt.Errorf("takes no argument %q: put -f before the name of a file", args[0])
	default:
		return fmt.Errorf("takes no argument %q", args[0])
	}
}

// named wants a first argument that is not empty, if there is any.
func named(what string, count cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) > 0 && args[0] == "" {
			return fmt.Errorf("%s is empty", what)
		}
		return count(cmd, args)
	}
}
