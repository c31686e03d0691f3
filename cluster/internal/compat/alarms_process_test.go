//go:build process && linux

package compat

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

//check:release it builds an earlier release
func TestNewMembersShowTheAlarmOfAnOldOne(t *testing.T) {
	t.Parallel()
	gendac(t, head) // not while members run
	gendac(t, fourth)
	c := newCluster(t)
	c.write("cluster.yaml", fmt.Sprintf("cluster: mixed\nmembers: {a: {addr: %q}, b: {addr: %q}, c: {addr: %q}}\n", rig.Addr(t), rig.Addr(t), rig.Addr(t))+`
timing: {election: 1s, lease: 3s, start_after: 3600ms}
applications:
  shaky: {command: [sh, -c, 'echo >>starts; sleep 1; [ $(wc -l <starts) -gt 2 ] && exec sleep 3600']}
groups: [{name: pair, on: [c], run: [shaky]}]
`)
	c.start(fourth, "c")
	c.start(head, "a", "b")
	loop := regexp.MustCompile(`restart-loop: pair/shaky has been restarted 2 times[^(]* \(on c\)`)
	for _, name := range []string{"a", "b"} {
		c.await(name, "the alarm of c", func(s status) bool { return loop.MatchString(strings.Join(s.Alarms, "\n")) })
	}
	if log := c.running["c"].Log.String(); strings.Contains(log, "kind=alarms") {
		t.Errorf("c was sent what it does not know:\n%s", log)
	}
}
