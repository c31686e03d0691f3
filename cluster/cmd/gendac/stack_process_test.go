//go:build process && linux

package main

import (
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// ledgerd notes its start and its end on the disk, and whether the address was there.
const ledgerd = `#!/bin/sh
cd "$1"
note() { echo "$(hostname) $1 $(ip -o addr | grep -c ' 10.77.0.7/')" >>acts; }
trap 'note stops; exit' TERM
note starts
sleep 1000 & wait
`

// guidesStack is the specification of the guide, with a directory for the disk. The agent kills nobody, so that the test says
// when the mount is free.
func guidesStack(t *testing.T) string {
	t.Helper()
	return strings.NewReplacer(
		"/dev/disk/by-label/data", "/mnt/disk", "fstype: ext4", "fstype: none, options: bind, force_unmount: false", "/srv/data", "/run/data",
		"/usr/local/bin/", "/mnt/", "10.0.0.7", "10.77.0.7",
		"]}\n  ip:", "], ready: {command: [sh, -c, 'tail -1 /run/data/acts | grep -q \"^$(hostname) starts\"']}}\n  ip:",
	).Replace(rig.Find(t, "../../../docs/services/stack.md", "(?s)```yaml\n(.*?)```"))
}

// hasMount looks from outside whether a machine has /run/data.
func (r *rack) hasMount(name string) bool {
	pid, _ := r.pids.Load(name)
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/mountinfo", pid)) // a machine that is off has none
	return strings.Contains(string(text), " /run/data ")
}

// neverBoth fails the test if a1 and b1 have /run/data at the same time.
func neverBoth(r *rack) {
	var watching sync.WaitGroup
	r.t.Cleanup(watching.Wait)
	watching.Go(func() {
		for ; r.t.Context().Err() == nil; time.Sleep(20 * time.Millisecond) {
			if r.hasMount("a1") && r.hasMount("b1") && r.hasMount("a1") {
				r.t.Error("both machines have the mount")
				return
			}
		}
	})
}

// powerCycle ends everything on a machine without systemd, and boots it again.
func (r *rack) powerCycle(name string) {
	r.t.Helper()
	r.first[name].Kill()
	_ = r.running[name].Wait()
	r.boot(name, false)
}

// sitsInMount keeps a machine's mount busy until the file is closed.
func (r *rack) sitsInMount(name string) *os.File {
	r.t.Helper()
	file, err := os.Open(fmt.Sprintf("/proc/%d/root/run/data", r.first[name].Process.Pid))
	rig.Check(r.t, err)
	r.t.Cleanup(func() { file.Close() })
	return file
}

func TestTheGuidesStackNeverHasTwoHolders(t *testing.T) {
	t.Parallel()
	needAgents(t)
	r := newRack(t, false, guidesStack(t))
	r.write("ledgerd", ledgerd)
	r.write("disk/acts", "")
	neverBoth(r)
	r.start("a1", "b1", "w1")
	r.plays("a1", "active", "stack/ip")

	t.Log("switchover")
	r.plays("b1", "standby", "stack/ip")
	if !strings.Contains(rig.Read(t, "../../../docs/services/stack.md"), "`gendac switchover stack`") {
		t.Error("the guide has another command")
	}
	r.switchOver("stack")
	r.plays("b1", "active", "stack/ip")
	if got := r.sh("w1", "echo $(cat /mnt/disk/acts)"); got != "a1 starts 0 a1 stops 0 b1 starts 0" {
		t.Errorf("the disk has %q: the daemon must run within the mount, and the address within the daemon", got)
	}

	t.Log("a reboot")
	r.powerCycle("b1")
	r.start("b1")
	r.plays("a1", "active", "stack/ip")

	t.Log("a partition, while a shell sits in the mount until after start_after")
	r.plays("b1", "standby", "stack/ip")
	shell := r.sitsInMount("a1")
	rig.Check(t, r.network.Isolate("a1"))
	r.complains("its stop may still be running")
	if !r.hasMount("a1") {
		t.Error("the mount was free all along")
	}
	shell.Close()
	r.plays("b1", "active", "stack/ip")
	rig.Check(t, r.network.Heal())

	t.Log("a busy mount")
	r.plays("a1", "standby", "stack/ip")
	busy := r.sitsInMount("b1")
	r.sh("w1", "/mnt/gendac move stack a1 --admin unix:/mnt/w1.sock --wait 1s || true")
	r.complains("stop-failed")
	if !r.hasMount("b1") || r.hasMount("a1") {
		t.Error("the mount has moved")
	}
	busy.Close()
	r.plays("a1", "active", "stack/ip")
}

// The agent notes its actions, and behaves as files in /run say.
const moody = `#!/bin/sh
[ $1 = meta-data ] || echo $1 >>/run/$OCF_RESOURCE_INSTANCE.calls
at=/run/$OCF_RESOURCE_INSTANCE
case $1 in
meta-data) echo '<resource-agent><version>1.1</version><actions><action name="stop" timeout="77s"/></actions></resource-agent>' ;;
start) touch $at.runs; exit $(cat $at.start 2>/dev/null) ;;
stop) echo $OCF_RESKEY_CRM_meta_timeout >$at.timeout; test ! -e $at.busy && rm -f $at.runs $at.pid ;;
monitor) test -e $at.runs && exit 0; test -e $at.pid && exit 1; exit 7 ;;
esac
`

func TestWhatAnAgentHasLeftIsStoppedBeforeAnybodyStarts(t *testing.T) {
	t.Parallel()
	r := newRack(t, false, `x-agent: &agent {<<: *slow, ocf: test:moody, env: {OCF_ROOT: /mnt}, probe: {interval: 2s}}
applications:
  half: {<<: *agent, restarts: 0}
  stale: *agent
  lacks: *agent
  advised: {ocf: test:moody, env: {OCF_ROOT: /mnt}}
`+pairsOf("half", "stale", "lacks", "advised"))
	r.write("resource.d/test/moody", moody)
	r.sh("a1", "echo 1 >/run/half_half.start; touch /run/half_half.busy /run/stale_stale.pid; echo 5 >/run/lacks_lacks.start")
	r.sh("b1", "touch /run/stale_stale.pid")
	r.start("a1", "b1", "w1")

	t.Log("a start fails halfway, and so does its stop")
	r.complains("half/half has failed to stop at a1")
	r.sh("b1", "! grep start /run/half_half.calls")
	r.sh("a1", "rm /run/half_half.busy")
	r.plays("b1", "active", "half")

	t.Log("the monitor fails on both machines, as after a power loss")
	r.sees("w1", "/mnt/gendac status --admin unix:/mnt/w1.sock", `stale +\S+ .*running`)
	r.sees("a1", "ls /run/stale_stale.pid || echo clean", "clean")
	r.sees("b1", "ls /run/stale_stale.pid || echo clean", "clean")

	t.Log("exit status 5 is not tried again in place")
	r.plays("b1", "active", "lacks")
	if starts := r.sh("a1", "grep -c start /run/lacks_lacks.calls"); starts != "1" {
		t.Errorf("%s starts on a1", starts)
	}

	t.Log("the agent's own timeout is the default")
	r.plays("a1", "active", "advised")
	r.plays("b1", "standby", "advised")
	r.switchOver("advised")
	r.sees("a1", "cat /run/advised_advised.timeout", `^7\d\d\d\d$`)
}

func TestAUnitIsStoppedOnlyWhenThatWasSeen(t *testing.T) {
	t.Parallel()
	needSystemd(t)
	r := newRack(t, true, `applications:
  disk: {<<: *slow, systemd: disk.service}
  db: {<<: *slow, systemd: db.service}
  web: {<<: *slow, systemd: web.service, probe: {interval: 2s}, on_stop_failure: continue}
`+pairsOf("disk", "db", "web"))
	r.write("units/disk.service", "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/mount -t tmpfs disk /run/data\nExecStop=/bin/umount /run/data\n")
	r.write("units/db.service", "[Unit]\nWants=db@main.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true\n")
	r.write("units/db@.service", "[Unit]\nPartOf=db.service\n[Service]\nExecStart=/bin/sh -c 'mkdir /mnt/db || touch /mnt/twice; exec sleep 4321'\n"+
		"ExecStop=/bin/sh -c 'sleep 2; rmdir /mnt/db'\n")
	r.write("units/web.service", "[Service]\nExecStart=/bin/sleep 1234\nExecStop=/bin/kill $MAINPID\n")
	for _, name := range []string{"a1", "b1"} {
		r.sh(name, "mkdir /run/data; install -m 644 /mnt/units/* /etc/systemd/system; systemctl daemon-reload")
	}
	neverBoth(r)
	r.start("a1", "b1", "w1")
	r.plays("a1", "active", "disk", "db", "web")
	r.plays("b1", "standby", "disk", "db", "web")

	t.Log("a unit that only stands for another")
	r.switchOver("db")
	r.sees("b1", "systemctl is-active db@main; ls -d /mnt/db", "^active\n/mnt/db$")
	r.sh("a1", "! pgrep -f '^sleep 4321'; test ! -e /mnt/twice")

	t.Log("ExecStop= fails on a busy mount")
	r.sh("a1", "cd /run/data; setsid sleep 999 >/dev/null 2>&1 &")
	r.sh("w1", "! /mnt/gendac move disk b1 --admin unix:/mnt/w1.sock --wait 3s")
	r.complains("disk.service: ExecStop= has exited with status 32")
	r.sh("a1", "systemctl daemon-reload")
	r.complains("disk.service: ExecStop= has not succeeded")
	if r.hasMount("b1") {
		t.Error("the unit has moved")
	}
	r.sh("a1", "pkill -f '^sleep 999'; until umount /run/data; do sleep 0.1; done; systemctl reset-failed disk")
	r.plays("b1", "active", "disk")

	t.Log("a member without a lease ends a unit that something else has started")
	rig.Check(t, r.network.Isolate("a1"))
	r.plays("b1", "active", "web")
	r.sh("a1", "! systemctl is-active web; systemctl start web")
	r.sees("a1", "systemctl is-active web", "^(inactive|failed)$")
}

// The stop of the unit takes longer than systemd allows the member by itself.
func TestAShutdownWaitsForTheHandover(t *testing.T) {
	t.Parallel()
	needSystemd(t)
	r := newRack(t, true, "applications: {db: {<<: *slow, systemd: db.service}}\n"+pairsOf("db"))
	r.write("units/db.service", "[Service]\nExecStart=/bin/sh -c 'echo starts >>/mnt/acts; exec sleep 4321'\n"+
		"ExecStop=/bin/sh -c 'systemctl show --value -p SubState gendac >>/mnt/acts; systemctl is-active gendac-lease-db >>/mnt/acts; sleep 6; echo stops >>/mnt/acts'\n")
	r.write("units/shutdown.target", "[Unit]\nDefaultDependencies=no\n")
	r.write("units/gendac.service", "[Service]\nType=notify\nEnvironment=GENDAC_CGROUP=off "+rig.SecretVariable+"\nKillMode=process\nTimeoutStopSec=4s\n"+
		"ExecStart=/mnt/gendac node -f /mnt/cluster.yaml --name a1 --admin unix:/mnt/a1.sock --data /run/a1\n"+
		"ExecStop=/bin/sh -c 'sleep 2; systemctl is-active db >>/mnt/acts'\nExecStopPost=/bin/sh -c 'echo $SERVICE_RESULT >/mnt/result'\n")
	r.installUnits()
	r.start("b1", "w1")
	r.sh("a1", "systemctl start gendac")
	r.plays("a1", "active", "db")
	r.plays("b1", "standby", "db")
	r.sh("a1", "systemctl start --no-block --job-mode=replace-irreversibly shutdown.target")
	r.plays("b1", "active", "db")
	r.sees("w1", "echo $(cat /mnt/acts /mnt/result)", "^starts active stop-sigterm \\w+ stops starts success$")
}
