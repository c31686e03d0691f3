//go:build process && linux

package main

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

// The unit is restarted at once by systemd, and notes each start, and each stop in order.
const tillUnit = `[Unit]
Wants=client.service
[Service]
ExecStart=/bin/sh -c 'echo started >>/run/acts; trap "echo stopped >>/run/acts; exit" TERM; sleep 4321 & wait'
Restart=always
RestartSec=0
`

// The client depends on the unit, and notes which of its processes are frozen when the client stops.
const clientUnit = `[Unit]
Requires=till@1.service
After=till@1.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
ExecStop=-/bin/sh -c 'pgrep --runstates T -af "^sleep 4321" >>/run/acts'
`

// slowSystemctl gives systemd time to act between two commands of the tether, as a busy machine does.
const slowSystemctl = `#!/bin/sh
case "$*" in *"stop --no-block"* | *"--signal=KILL"*) sleep 0.5 ;; esac
exec /usr/bin/systemctl "$@"
`

func needSystemd(t *testing.T) {
	t.Helper()
	rig.Need(t, "Debian's systemd", exec.Command("ls", "/usr/lib/systemd/systemd").Run())
}

func TestAUnitOfARealSystemdFollowsTheLease(t *testing.T) {
	t.Parallel()
	needSystemd(t)
	r := newRack(t, true, `applications:
  till: {<<: *slow, systemd: till@1, on_stop_failure: continue, probe: {interval: 2s}}
  broken: {<<: *slow, systemd: broken.service, restarts: 0}
  absent: {<<: *slow, systemd: absent.service, restarts: 0}
  deaf: {<<: *slow, systemd: deaf.service, restarts: 0}
`+pairsOf("till")+"  - {name: broken, on: [a1], run: [broken]}\n  - {name: absent, on: [a1], run: [absent]}\n  - {name: deaf, on: [a1], run: [deaf]}\n")
	r.write("units/till@.service", tillUnit)
	r.write("units/client.service", clientUnit)
	r.write("units/deaf.service", "[Unit]\nRefuseManualStop=yes\n[Service]\nExecStart=/bin/sleep 1234\nRestart=always\n")
	r.write("units/broken.service", "[Service]\nType=notify\nExecStart=/bin/false\n")
	r.installUnits()
	r.write("systemctl", slowSystemctl)
	r.sh("a1", "cp /mnt/systemctl /usr/sbin")
	const (
		look    = "echo $(systemctl is-active till@1) $(pgrep -cf '^sleep 4321')"
		stopped = "^(inactive|failed) 0$"
	)
	onlyOn := func(active, other string) {
		t.Helper()
		r.plays(active, "active", "till")
		r.sh(other, "! pgrep -f '^sleep 4321'")
		r.sees(active, look, "^active 1$")
		r.sees(other, look, stopped)
	}
	r.start("a1", "b1", "w1")
	r.complains("broken.service is failed (exit-code): see journalctl")
	r.complains("absent.service cannot be started: its load state is not-found")
	r.complains("deaf.service is not started: with RefuseManualStop=yes and Restart=always")
	onlyOn("a1", "b1")

	t.Log("a unit that was started by hand on the standby is stopped")
	r.plays("b1", "standby", "till")
	r.sh("b1", "systemctl start till@1")
	r.sees("b1", look, stopped)

	t.Log("a switchover stops it in order")
	r.switchOver("till")
	onlyOn("b1", "a1")
	r.sh("a1", "grep stopped /run/acts")

	t.Log("gendac counts a crash, and starts it anew")
	tether := r.sh("b1", "systemctl show --value -p InvocationID gendac-lease-till:1")
	r.sh("b1", "systemctl kill -s KILL till@1")
	r.sees("b1", "id=$(systemctl show --value -p InvocationID gendac-lease-till:1); test -n \"$id\" -a \"$id\" != "+tether+" && "+look, "^active 1$")

	t.Log("the lease ends")
	onlyOn("b1", "a1")
	r.plays("a1", "standby", "till")
	r.sh("b1", "kill -STOP $(cat /run/member)")
	onlyOn("a1", "b1")

	t.Log("the member and all its guards are killed at once")
	acts := r.sh("a1", "cat /run/acts")
	r.sh("a1", "all=\"$(cat /run/member) $(pgrep -P $(cat /run/member))\"; kill -STOP $all || true; kill -KILL $all || true")
	r.sees("a1", look, stopped)
	r.sees("a1", "systemctl is-active client", "^inactive$")
	if now := r.sh("a1", "cat /run/acts"); now != acts {
		t.Errorf("the unit has started without a lease, or its client has found it frozen: %q", strings.TrimPrefix(now, acts))
	}
}
