// Package clients knows the programs whose services outlive them, and is not for users.
package clients

import (
	"path"
	"slices"
	"strings"
)

// known are the programs that have a daemon run the service.
var known = []string{"ctr", "docker", "docker-compose", "incus", "kubectl", "lxc", "nerdctl", "podman", "podman-compose", "systemd-run"}

// wrappers are the programs that run a command of their arguments.
var wrappers = []string{
	"sh", "ash", "bash", "dash", "ksh", "zsh", "env", "sudo", "doas", "su", "runuser", "setpriv",
	"nice", "ionice", "chrt", "taskset", "nohup", "setsid", "stdbuf", "timeout", "flock",
}

// wordsOf also splits the commands of a shell's script.
func wordsOf(line []string) []string {
	return strings.FieldsFunc(strings.Join(line, " "), func(r rune) bool { return strings.ContainsRune(" \t\n;&|()\"'", r) })
}

// In returns the program in a command line whose service is known to go on when that program is killed; "" if there is none.
// It looks behind shells and other wrappers, such as sudo and timeout.
func In(line []string) string {
	words := wordsOf(line)
	if len(words) > 0 && !slices.Contains(wrappers, path.Base(words[0])) {
		words = words[:1]
	}
	for _, word := range words {
		if name := path.Base(word); slices.Contains(known, name) {
			return name
		}
	}
	return ""
}
