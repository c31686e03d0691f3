package clients

import (
	"path"
	"regexp"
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
// Unlike In, it passes over a client that only looks at a service or connects to it, as "docker logs" and "kubectl proxy" do, and over a job
// before an exec.
func Starts(line []string) string {
	if In(line) == "" {
		return ""
	}
	before, last := cutAtExec(strings.Join(line, " "))
	for _, step := range strings.Split(before, "&&") {
		words := wordsOf([]string{step})
		if starts := startsIn(words); starts != "" && !isJob(starts, words) {
			return starts
		}
	}
	return startsIn(wordsOf([]string{last}))
}

var thenExec = regexp.MustCompile(`&&\s*exec\s`)

// cutAtExec splits a script into the steps that must succeed before an exec, and the rest.
func cutAtExec(script string) (before, last string) {
	if at := thenExec.FindStringIndex(script); at != nil {
		return script[:at[0]], script[at[1]:]
	}
	return "", script
}

var detaches = regexp.MustCompile(`^(--detach|-[a-z]*d[a-z]*$)`)

// isJob reports whether a step that must succeed first waits for the end of its container, as a migration does.
func isJob(starts string, words []string) bool {
	return strings.HasSuffix(starts, " run") && slices.Contains(words, "--rm") && !slices.ContainsFunc(words, detaches.MatchString)
}

func startsIn(words []string) string {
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
