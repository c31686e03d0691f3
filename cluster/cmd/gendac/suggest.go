package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// suggested adds to an error about a command or a flag that does not exist the one that was probably meant.
func suggested(cmd *cobra.Command, err error) error {
	var word string
	if n, _ := fmt.Sscanf(err.Error(), "unknown command %q", &word); n == 1 {
		if meant := commandsMeant(cmd, strings.ToLower(word)); meant != "" {
			return fmt.Errorf("%w: did you mean %s?", err, meant)
		}
	}
	if n, _ := fmt.Sscanf(err.Error(), "unknown flag: --%s", &word); n == 1 {
		var names []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
		if meant := nearest(strings.TrimRight(word, ":;"), names); meant != "" {
			return fmt.Errorf("%w: did you mean --%s?", err, meant)
		}
	}
	return err
}

// synonyms lead from the words of other tools to our commands.
var synonyms = map[string][]string{
	"failover": {"switchover", "move"},
	"takeover": {"switchover", "move"},
	"promote":  {"switchover", "move"},
	"list":     {"status", "units", "members"},
	"ls":       {"list", "status"},
	"rm":       {"remove", "del", "revoke"},
	"delete":   {"remove", "del", "revoke"},
	"set":      {"put"},
	"cordon":   {"block"},
	"uncordon": {"unblock"},
	"validate": {"check"},
}

// commandsMeant names the commands below parent that word may stand for: as a synonym, a typo, or a subcommand of one of them.
func commandsMeant(parent *cobra.Command, word string) string {
	var names, deeper []string
	for _, cmd := range parent.Commands() {
		if cmd.IsAvailableCommand() {
			names = append(names, cmd.Name())
		}
		if slices.ContainsFunc(cmd.Commands(), func(sub *cobra.Command) bool { return sub.Name() == word }) {
			deeper = append(deeper, cmd.Name()+" "+word)
		}
	}
	same := slices.DeleteFunc(slices.Clone(synonyms[word]), func(name string) bool { return !slices.Contains(names, name) })
	return cmp.Or(strings.Join(same, " or "), strings.Join(deeper, " or "), nearest(word, names))
}

// nearest returns the name that word becomes with the fewest changes, if these are few for its length, or "".
func nearest(word string, names []string) string {
	best, fewest := "", 1+max(1, min(len(word), 8)/3)
	for _, name := range names {
		if d := distance(word, name); d < fewest {
			best, fewest = name, d
		}
	}
	return best
}

// distance is how many letters must be put in, taken out, changed or swapped with the next to make b of a.
func distance(a, b string) int {
	older, last, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		older, last, row = last, row, older
		row[0] = i + 1
		for j := range len(b) {
			change := last[j]
			if a[i] != b[j] {
				change++
			}
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				change = min(change, older[j-1]+1)
			}
			row[j+1] = min(change, row[j]+1, last[j+1]+1)
		}
	}
	return row[len(b)]
}
