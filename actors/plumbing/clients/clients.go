// Package clients knows the programs whose services outlive them, and is not for users.
package clients

import (
	"path"
	"slices"
	"strings"
)

// known are the programs that have a daemon run the service.
var known = []string{"ctr", "docker", "docker-compose", "incus", "kubectl", "lxc", "nerdctl", "podman", "podman-compose", "systemd-run"}

// In returns the program in a command line whose service is known to go on when that program is killed; "" if there is none.
// It looks behind sudo, env and shells.
func In(line []string) string {
	words := strings.Fields(strings.Join(line, " "))
	if len(words) > 0 && !slices.Contains([]string{"sudo", "env", "sh", "bash"}, path.Base(words[0])) {
		words = words[:1]
	}
	for _, word := range words {
		if name := path.Base(word); slices.Contains(known, name) {
			return name
		}
	}
	return ""
}
