//go:build process && linux

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/netnstest"
	"github.com/gendac/gendac/cluster/admin"
)

// The cluster believes a fence command. The test plays the device behind it: one cuts the machine off, and one only takes its storage away.
func TestAFenceCommandHasToTakeTheAddressAway(t *testing.T) {
	for name, unplugs := range map[string]bool{"switch": true, "storage": false} {
		t.Run(name, func(t *testing.T) {
			s := newSegment(t, `timing: {lease: 6s, start_after: 8s}
applications:
  web: {command: [./answer, answer, "10.77.0.7:8080"], vip: {address: 10.77.0.7/24}}
groups:
  - {name: web, members: [a1, b1], pair: {active: [web]}, fence: [sh, -c, "touch asked; until [ -e fenced ]; do sleep 0.01; done"]}
`)
			if _, stdout, stderr := gendac(t, "check", "-f", s.file); !strings.Contains(stdout+stderr, "two machines have 10.77.0.7/24") {
				t.Errorf("no warning: %s%s", stdout, stderr)
			}
			s.start(t, "a1", "b1", "w1")
			c := newClient(t, s.Network, "10.77.0.7:8080")
			c.await(t, "a1")
			s.await(t, "w1", "b1 standing by", standsBy("b1"))
			s.running["a1"].Pause()
			s.fence(t, "a1", unplugs)
			s.await(t, "b1", "b1 with the address", func(admin.Status) bool { return s.has(t, "b1", "10.77.0.7") })
			time.Sleep(300 * time.Millisecond) // the client asks who has it
			if !s.has(t, "a1", "10.77.0.7") {
				t.Fatal("the successor has waited for the lease")
			}
			usual.Until(t, "the client has heard both, unless one is unplugged", func() bool {
				c.mu.Lock()
				defer c.mu.Unlock()
				return unplugs || len(c.both) > 0
			})
			c.await(t, "b1")
			c.mu.Lock()
			defer c.mu.Unlock()
			if (len(c.both) == 0) != unplugs {
				t.Errorf("%d times two machines answered for the address", len(c.both))
			}
		})
	}
}

// fence waits for the fence command, and lets it succeed.
func (s *segment) fence(t *testing.T, name string, unplug bool) {
	t.Helper()
	s.await(t, "w1", "a fence command", func(admin.Status) bool {
		_, err := os.Stat(filepath.Join(s.dir, "asked"))
		return err == nil
	})
	if unplug {
		rig.Run(t, s.Command(name, "ip", "link", "set", netnstest.SegmentDevice, "down")...)
	}
	rig.Write(t, s.dir, "fenced", "", 0o600)
}

// The guard takes down what the lost member has set up, and the command in the alarm is all that the operator needs.
func TestAManualFailoverTakesTheOneCommandOfItsAlarm(t *testing.T) {
	t.Parallel()
	s := newSite(t, "safe")
	s.edit(t, plainPair, rig.Find(t, "../../../docs/reference/spec.md", `({name: pair, .*failover: manual})`))
	s.edit(t, "    env:", `    on_lost: [/bin/sh, -c, 'echo "$GENDAC_END $GENDAC_MEMBER" >> "$DIARY"']`+"\n    env:")
	s.startPair(t)
	s.await(t, "w1", "a1 active", pair("a1", "b1", "normal"))
	s.acts(t, "the first process", "normal ")
	s.running["a1"].Signal(syscall.SIGKILL)
	var command []string
	s.await(t, "w1", "an alarm with a command", func(st admin.Status) bool {
		command = regexp.MustCompile(`awaits-command.*gendac (move pair \w+)`).FindStringSubmatch(fmt.Sprint(st.Alarms))
		return command != nil
	})
	time.Sleep(1500 * time.Millisecond) // beyond the lease
	if diary, err := os.ReadFile(s.diary); !strings.HasSuffix(string(diary), "\nlost a1\n") {
		t.Fatalf("want on_lost, and no start after it: %v\n%s", err, diary)
	}
	s.must(t, "w1", strings.Fields(command[1])...)
	s.acts(t, "the successor", "failover a1 ")
}

const plainPair = "{name: pair, members: [a1, b1], pair: {active: [daemon], standby: [daemon]}}"

// The lease is so long that only the script can explain a failover. A stand-in for ipmitool writes down what it is asked for.
func TestTheFenceScriptOfTheReferenceRuns(t *testing.T) {
	s, dir := newSite(t, "safe"), t.TempDir()
	for name, text := range map[string]string{
		"power-off": rig.Find(t, "../../../docs/reference/spec.md", "(?s)(#!/bin/sh\n# /usr/local/bin/power-off.*?)```"),
		"ipmitool":  "#!/bin/sh\necho \"$*\" >> \"$0.log\"\n[ $(wc -l < \"$0.log\") -lt 3 ] || echo Chassis Power is off\n",
	} {
		rig.Check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700))
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	s.edit(t, plainPair, strings.Replace(rig.Find(t, "../../../docs/reference/spec.md", `({name: pair, .*fence: .*})`), "/usr/local/bin", dir, 1))
	s.edit(t, "members:\n", "timing: {lease: 2m, start_after: 3m}\nmembers:\n")
	s.startPair(t)
	s.await(t, "w1", "a1 active", pair("a1", "b1", "normal"))
	s.running["a1"].Pause()
	s.acts(t, "the successor", "failover a1 ")
	asked, err := os.ReadFile(filepath.Join(dir, "ipmitool.log"))
	if !regexp.MustCompile(`-H a1-bmc .* power off\n(.*\n)+.* power status\n`).Match(asked) {
		t.Errorf("the script has not waited for the power to go: %v\n%s", err, asked)
	}
}
