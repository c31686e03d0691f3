package clients

import (
	"path"
	"slices"
	"strings"
)

var (
	// startVerbs are the subcommands that have a daemon start a service.
	startVerbs = []string{"run", "start", "restart", "up", "launch"}
	// nouns stand between a client and its subcommand.
	nouns = []string{"compose", "container", "pod", "task", "tasks"}
	// switches are the options before a subcommand that take no value.
	switches = []string{"-D", "--debug", "--tls", "--tlsverify", "-r", "--remote"}
)

// Starts returns the words of a command line, such as "docker run", that start a service which outlives the command; "" if there are none.
// Unlike In, it passes over a client that only looks at a service or connects to it, as "docker logs" and "kubectl proxy" do.
func Starts(line []string) string {
	if In(line) == "" {
		return ""
	}
	words := wordsOf(line)
	for i, word := range words {
		switch client := path.Base(word); {
		case client == "systemd-run" && !slices.Contains(words[i:], "--scope"): // a scope's process is a descendant
			return client
		case slices.Contains(known, client):
			if verb := subcommand(words[i+1:]); slices.Contains(startVerbs, verb) {
				return client + " " + verb
			}
		}
	}
	return ""
}

// subcommand returns the first argument that is no option, no value of one, and no noun.
func subcommand(args []string) string {
	mayBeValue := false
	for _, arg := range args {
		isOption := strings.HasPrefix(arg, "-")
		isOtherVerb := !isOption && !mayBeValue && !slices.Contains(nouns, arg)
		if isOtherVerb || slices.Contains(startVerbs, arg) {
			return arg
		}
		mayBeValue = isOption && !strings.Contains(arg, "=") && !slices.Contains(switches, arg)
	}
	return ""
}
