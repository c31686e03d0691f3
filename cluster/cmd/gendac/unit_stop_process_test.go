//go:build process && linux

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/gendac/gendac/cluster/admin"
)

// installUnits gives both machines the files in units.
func (r *rack) installUnits() {
	r.t.Helper()
	for _, name := range []string{"a1", "b1"} {
		r.sh(name, "install -m 644 /mnt/units/* /etc/systemd/system; systemctl daemon-reload")
	}
}

func TestAHungDaemonIsNoFailedStop(t *testing.T) {
	t.Parallel()
	needSystemd(t)
	const (
		daemon = "ExecStart=/bin/sleep 4321\n"
		deaf   = "ExecStart=/bin/sh -c 'trap \"\" TERM; exec sleep 4321'\n"
		waits  = "ExecStop=/bin/sleep 1234\n"
	)
	cases := map[string]struct{ service, timeout, held string }{
		"killed":  {service: deaf + waits + "TimeoutStopSec=1s"},
		"termed":  {service: daemon + waits + "ExecStop=/bin/true\nTimeoutStopSec=1s"},
		"givesup": {service: deaf + "ExecStop=/bin/false\nTimeoutStopSec=1s"},
		"forks": {service: "Type=forking\nPIDFile=/run/forks.pid\nExecStart=/bin/sh -c 'sleep 4321 & echo $! >/run/forks.pid'\n" +
			waits + "TimeoutStopSec=1s"},
		"tether":   {service: deaf + waits + "TimeoutStopSec=infinity", timeout: ", stop_timeout: 8s"},
		"watchdog": {service: "ExecStart=/bin/sh -c 'while [ ! -e /run/hang ]; do systemd-notify --no-block WATCHDOG=1; sleep 1; done; exec sleep 4321'\n" + waits + "WatchdogSec=10s\nNotifyAccess=all"},

		"cleanup": {service: daemon + "ExecStop=/bin/false", held: "ExecStop= has exited with status 1"},
		"slow":    {service: daemon + "ExecStop=/bin/kill $MAINPID\n" + waits + "TimeoutStopSec=3s", held: "ExecStop= has killed"},
		"brutal":  {service: daemon + "ExecStop=/bin/sh -c 'kill -KILL $MAINPID; sleep 1; false'", held: "ExecStop= has exited with status 1"},
		"post":    {service: deaf + waits + "ExecStopPost=/bin/false\nTimeoutStopSec=1s", held: "ExecStopPost= has exited with status 1"},
	}
	names, applications := slices.Sorted(maps.Keys(cases)), "applications:\n"
	for _, name := range names {
		applications += fmt.Sprintf("  %s: {<<: *slow, systemd: %[1]s.service, restarts: 0%s}\n", name, cases[name].timeout)
	}
	r := newRack(t, true, applications+pairsOf(names...))
	for name, c := range cases {
		r.write("units/"+name+".service", "[Service]\n"+c.service+"\n")
	}
	r.installUnits()
	r.start("a1", "b1", "w1")
	r.plays("a1", "active", names...)
	r.plays("b1", "standby", names...)
	r.sh("a1", "touch /run/hang")
	for _, name := range slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "watchdog" }) {
		r.sh("w1", "/mnt/gendac move "+name+" b1 --admin unix:/mnt/w1.sock --wait 100ms || true")
	}
	for name, c := range cases {
		if c.held == "" {
			r.plays("b1", "active", name)
			continue
		}
		r.complains(name + ".service: " + c.held)
		r.sh("b1", "! systemctl is-active "+name)
	}
	r.complains("stop-unclean: givesup has stopped at a1, and may have left something behind: givesup.service: ExecStop= has exited with status 1")
	r.sh("a1", "systemctl reset-failed")
	r.running["w1"].Await(r.t, rackWait, "the end of stop-unclean", func(s admin.Status) bool { return !strings.Contains(fmt.Sprint(s.Alarms), "stop-unclean") })
}

func TestAMoveWaitsForAllThatStopsWithAUnit(t *testing.T) {
	t.Parallel()
	needSystemd(t)
	// Each holder has a directory that both machines see, and takes a while to give it back.
	const holder = "[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -c 'mkdir /mnt/%N || touch /mnt/twice.%N'\n" +
		"ExecStop=/bin/sh -c 'sleep 4; rmdir /mnt/%N'\n"
	cases := map[string]struct{ own, holder string }{
		"binds":      {holder: "BindsTo=binds.service"},
		"requires":   {holder: "Requires=requires.service"},
		"requisite":  {holder: "Requisite=requisite.service"},
		"propagates": {own: "PropagatesStopTo=propagates-holder.service"},
		"target":     {own: "Wants=between.target", holder: "PartOf=between.target"},
		"mount":      {own: "Requires=run-data.mount", holder: "PartOf=mount.service"},
		"unneeded":   {holder: "StopWhenUnneeded=yes"},
	}
	names, applications := slices.Sorted(maps.Keys(cases)), "applications:\n"
	for _, name := range names {
		applications += fmt.Sprintf("  %s: {<<: *slow, systemd: %[1]s.service, restarts: 0}\n", name)
	}
	r := newRack(t, true, applications+pairsOf(names...))
	for name, c := range cases {
		r.write("units/"+name+".service", fmt.Sprintf("[Unit]\nWants=%s-holder.service shared.service\n%s\n[Service]\nExecStart=/bin/sleep 4321\n", name, c.own))
		r.write("units/"+name+"-holder.service", "[Unit]\n"+c.holder+"\n"+holder)
	}
	r.write("units/run-data.mount", "[Unit]\nStopWhenUnneeded=yes\n[Mount]\nWhat=disk\nWhere=/run/data\nType=tmpfs\n")
	r.write("units/between.target", "[Unit]\nBindsTo=target.service\n")
	r.write("units/shared.service", "[Unit]\nStopWhenUnneeded=yes\n[Service]\nExecStart=/bin/sleep 1234\n")
	r.write("units/bystander.service", "[Unit]\nRequires=shared.service\n[Service]\nExecStart=/bin/sleep 1234\n")
	r.write("units/report.service", "[Unit]\nRequires=requires.service\n[Service]\nType=oneshot\nExecStart=/bin/false\n")
	r.installUnits()
	neverBoth(r)
	r.start("a1", "b1", "w1")
	r.plays("a1", "active", names...)
	r.plays("b1", "standby", names...)
	holders := strings.Join(names, "-holder ") + "-holder"
	allHold := fmt.Sprintf(`^(active\s*){%d}$`, len(names))
	r.sees("a1", "systemctl is-active "+holders, allHold)

	t.Log("the failure of a unit that only depends on it is no crash")
	r.sh("a1", "systemctl start bystander; ! systemctl start report; sleep 2; systemctl is-active requires")

	t.Log("a move, while the mount is busy")
	busy := r.sitsInMount("a1")
	for _, name := range names {
		r.sh("w1", "/mnt/gendac move "+name+" b1 --admin unix:/mnt/w1.sock --wait 100ms || true")
	}
	r.complains("run-data.mount is active")
	busy.Close()
	r.sh("a1", "systemctl stop run-data.mount")
	r.sees("b1", "systemctl is-active "+holders, allHold)
	r.sh("a1", "! ls /mnt/twice.*")
	r.sh("a1", "systemctl is-active bystander")

	t.Log("a crash, at which systemd begins the holder's stop by itself")
	r.plays("a1", "standby", "binds")
	r.plays("b1", "active", "binds")
	r.sh("b1", "systemctl kill -s KILL binds")
	r.sees("a1", "systemctl is-active binds-holder", "^active$")
	r.sh("a1", "! ls /mnt/twice.*")
}
