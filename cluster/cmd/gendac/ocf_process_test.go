//go:build process && linux

package main

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/gendac/gendac/bench/rig"
)

func needAgents(t *testing.T) {
	t.Helper()
	rig.Need(t, "Debian's resource-agents, kmod and nginx", exec.Command("ls", "/sbin/modprobe", "/usr/lib/ocf/resource.d/heartbeat/Stateful", "/usr/sbin/nginx").Run())
}

// pairsOf is for applications without roles. Their max_lag is how long a switchover waits for the probes.
func pairsOf(names ...string) string {
	text := "groups:\n"
	for _, name := range names {
		text += "  - {name: " + name + ", members: [a1, b1], pair: {active: [" + name + "]}, max_lag: 30s}\n"
	}
	return text
}

func TestDebiansAgentsRunUnchanged(t *testing.T) {
	t.Parallel()
	needAgents(t)
	units := []string{"dummy", "ip", "fs", "web"}
	r := newRack(t, false, `applications:
  dummy: {<<: *slow, ocf: heartbeat:Dummy, config: {state: "/run/dummy.${member}"}, probe: {interval: 2s}}
  ip: {<<: *slow, ocf: heartbeat:IPaddr2, config: {ip: 10.77.0.7, cidr_netmask: 24}}
  fs: {<<: *slow, ocf: heartbeat:Filesystem, config: {device: /mnt/disk, directory: /run/data, fstype: none, options: bind}}
  web: {<<: *slow, ocf: heartbeat:nginx, config: {configfile: /mnt/nginx.conf, status10url: "http://127.0.0.1:8080/"}}
`+pairsOf(units...))
	r.write("disk/file", "fs\n")
	r.write("nginx.conf", "pid /run/nginx.pid;\nerror_log /run/nginx.log;\nevents {}\n"+
		"http {\n access_log off;\n client_body_temp_path /run/t; proxy_temp_path /run/t; fastcgi_temp_path /run/t; uwsgi_temp_path /run/t; scgi_temp_path /run/t;\n"+
		" server {\n  listen 8080;\n  return 200 web;\n }\n}\n")
	// The look must not open the mount: the agent kills every process on a file system that is busy at its stop.
	const look = `exec 2>/dev/null; set +e
		test -e /run/dummy.$(hostname) && echo dummy
		ip -o addr | grep -q ' 10.77.0.7/24' && echo ip
		grep -q ' /run/data ' /proc/self/mounts && echo fs
		bash -c 'exec 3<>/dev/tcp/127.0.0.1/8080; printf "GET /\r\n" >&3; cat <&3'; true`
	onlyOn := func(active, other string) {
		t.Helper()
		r.plays(active, "active", units...)
		if here, there := r.sh(active, look), r.sh(other, look); here != strings.Join(units, "\n") || there != "" {
			t.Fatalf("%s has %q, and %s has %q", active, here, other, there)
		}
	}
	r.start("a1", "b1", "w1")
	onlyOn("a1", "b1")

	t.Log("a resource that has stopped is restarted")
	r.sh("a1", "rm /run/dummy.a1")
	r.sees("a1", look, "^dummy")

	t.Log("a resource that was started by hand on the standby is stopped")
	r.plays("b1", "standby", units...)
	r.sh("b1", "touch /run/dummy.b1")
	r.sees("b1", look, "^$")

	t.Log("switchover")
	for _, unit := range units {
		r.switchOver(unit)
	}
	onlyOn("b1", "a1")

	t.Log("the lease ends")
	r.plays("a1", "standby", units...)
	r.sh("b1", "kill -STOP $(cat /run/member)")
	r.sees("b1", look, "^$")
	r.confirmStops("b1", units...)
	onlyOn("a1", "b1")
}

func TestAPromotableAgentIsPromotedByItsScore(t *testing.T) {
	t.Parallel()
	needAgents(t)
	r := newRack(t, false, `applications:
  db: {<<: *slow, ocf: heartbeat:Stateful, promotable: true, config: {state: /run/state}, probe: {interval: 2s}}
groups: [{name: db, members: [a1, b1], pair: {active: [db]}}]
`)
	roles := func(active, standby string) {
		t.Helper()
		r.plays(active, "active", "db")
		r.plays(standby, "standby", "db")
		if a, b := r.sh(active, "cat /run/state"), r.sh(standby, "cat /run/state"); a != "master" || b != "slave" {
			t.Fatalf("%s is %s, and %s is %s", active, a, standby, b)
		}
	}
	r.start("a1", "b1", "w1")
	roles("a1", "b1")
	r.switchOver("db")
	roles("b1", "a1")

	t.Log("the lease ends")
	r.sees("w1", "/mnt/gendac plan --admin unix:/mnt/w1.sock --if 'kill b1'", `db +b1 +a1 +failover`)
	r.sh("b1", "kill -STOP $(cat /run/member)")
	r.confirmStops("b1", "db")
	r.plays("a1", "active", "db")
	if a, b := r.sh("a1", "cat /run/state"), r.sh("b1", "cat /run/state || true"); a != "master" || b == "master" {
		t.Fatalf("a1 is %s, and b1 is %s", a, b)
	}
	r.sh("b1", "kill -CONT $(cat /run/member)")
	r.sees("w1", "/mnt/gendac plan --admin unix:/mnt/w1.sock --if 'kill a1'", `db +a1 +b1 +failover`)
	roles("a1", "b1")

	t.Log("a standby that was promoted by hand is demoted")
	r.sh("b1", "echo master >/run/state")
	r.sees("b1", "cat /run/state", "^slave$")
}

// The agent's stop hangs, so only the guard can end its daemon.
const stubborn = `#!/bin/sh
case $1 in
meta-data) echo '<resource-agent><version>1.1</version></resource-agent>' ;;
start) setsid sleep 4321 >/dev/null 2>&1 & until pgrep -f '^sleep 4321' >/dev/null; do sleep 0.1; done ;;
stop) exec sleep 1000 ;;
monitor) pgrep -f '^sleep 4321' >/dev/null || exit 7 ;;
esac
`

func TestAnAgentsDaemonIsKilledWhenTheLeaseEnds(t *testing.T) {
	t.Parallel()
	r := newRack(t, false, "applications: {d: {<<: *slow, ocf: test:stubborn, env: {OCF_ROOT: /mnt}, stop_timeout: 5m}}\n"+pairsOf("d"))
	r.write("resource.d/test/stubborn", stubborn)
	r.start("a1", "b1", "w1")
	r.plays("a1", "active", "d")
	r.plays("b1", "standby", "d")
	r.sh("a1", "pgrep -f '^sleep 4321'; kill -STOP $(cat /run/member)")
	r.complains("its stop may still be running")
	r.sh("a1", "pgrep -f '^sleep 1000'; ! pgrep -f '^sleep 4321'")
	r.sh("b1", "! pgrep -f '^sleep 4321'")
}

func TestTheStatusSaysWhyAnAgentCannotRun(t *testing.T) {
	t.Parallel()
	needAgents(t)
	r := newRack(t, false, `applications:
  pg: {<<: *slow, ocf: heartbeat:pgsql, promotable: true, restarts: 0}
  typo: {<<: *slow, ocf: heartbeat:Dummy, config: {stat: /run/x}, restarts: 0}
  invalid: {<<: *slow, ocf: heartbeat:IPaddr2, restarts: 0}
  absent: {<<: *slow, ocf: heartbeat:Absent, restarts: 0}
groups: [{name: pg, on: [a1], run: [pg]}, {name: typo, on: [a1], run: [typo]}, {name: invalid, on: [a1], run: [invalid]}, {name: absent, on: [a1], run: [absent]}]
`)
	r.start("a1", "b1", "w1")
	r.complains("heartbeat:pgsql needs Pacemaker's crm_mon")
	r.complains("config.stat: heartbeat:Dummy has no such parameter")
	r.complains("exit status 6 (not configured): IP address (the ip parameter) is mandatory")
	r.complains("there is no /usr/lib/ocf/resource.d/heartbeat/Absent")
}
