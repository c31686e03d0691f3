//go:build process && linux

package main

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/noderig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/control/laststop"
)

// A mounted is a pair whose active has a file in dir. Its on_stop fails until the file "free" exists.
type mounted struct {
	*site
	dir string
}

func newMounted(t *testing.T, application, group string) mounted {
	t.Helper()
	t.Parallel()
	m := mounted{newSite(t, "safe"), t.TempDir()}
	m.edit(t, "    env:", `    dir: `+m.dir+`
    on_start: [sh, -c, 'touch $GENDAC_MEMBER.mount']
    on_stop: [sh, -c, '[ -e free ] || exit 32; sleep $(cat free); rm -f $GENDAC_MEMBER.mount']
    `+application+"\n    env:")
	m.edit(t, "standby: [daemon]}", "standby: [daemon]}"+strings.ReplaceAll(group, "DIR", m.dir))
	m.edit(t, "members:\n", "timing: {lease: 2s, start_after: 2500ms, settle: 20s}\nmembers:\n")
	m.startPair(t)
	m.await(t, "w1", "a1 active", pair("a1", "b1", "normal"))
	return m
}

func (m mounted) free(t *testing.T, seconds string) {
	t.Helper()
	rig.Write(t, m.dir, "free", seconds, 0o600)
}

func (m mounted) want(t *testing.T, members string) {
	t.Helper()
	found, err := filepath.Glob(m.dir + "/*.mount")
	if got := strings.NewReplacer(m.dir+"/", "", ".mount", "").Replace(strings.Join(found, " ")); got != members {
		t.Fatalf("mounted at %q, want %q (%v)", got, members, err)
	}
}

// alarm waits for one, and returns what the pattern's parenthesis matches.
func (m mounted) alarm(t *testing.T, pattern string) string {
	t.Helper()
	var found []string
	m.await(t, "w1", pattern, func(st admin.Status) bool {
		found = regexp.MustCompile(pattern).FindStringSubmatch(fmt.Sprint(st.Alarms))
		return found != nil
	})
	return found[1]
}

// stuck orders a move that the failing hook holds up, and returns the command in the alarm.
func (m mounted) stuck(t *testing.T) string {
	t.Helper()
	if status, said := m.do(t, "move pair b1 --wait 500ms"); status == exitOK {
		t.Fatalf("the move reports success: %s", said)
	}
	command := m.alarm(t, `stop-failed.*exit status 32.*gendac (confirm-stopped pair a1)`)
	if _, said := m.do(t, "doctor"); !regexp.MustCompile(`critical.*has failed to stop`).MatchString(said) {
		t.Errorf("no critical alarm in\n%s", said)
	}
	m.want(t, "a1")
	return command
}

func TestAFailedStopHoldsTheUnit(t *testing.T) {
	t.Parallel()
	t.Run("until a retry succeeds, which takes 2 s", func(t *testing.T) {
		m := newMounted(t, "", "")
		m.stuck(t)
		m.free(t, "2")
		m.await(t, "w1", "b1 active", pair("b1", "a1", "takeover(a1)"))
		m.want(t, "b1")
		m.free(t, "0")
	})
	t.Run("until an operator confirms", func(t *testing.T) {
		m := newMounted(t, "", "")
		command := m.stuck(t)
		if status, said := m.do(t, "confirm-stopped pair b1"); status == exitOK || !strings.Contains(said, "no failed stop at b1") {
			t.Errorf("for another member: %s", said)
		}
		if status, said := m.do(t, command); status != exitOK {
			t.Fatal(said)
		}
		m.await(t, "w1", "b1 active", pair("b1", "a1", "takeover(a1)"))
	})
	t.Run("beyond the death of its member", func(t *testing.T) {
		m := newMounted(t, "", "")
		command := m.stuck(t)
		m.running["a1"].Signal(syscall.SIGKILL)
		time.Sleep(3500 * time.Millisecond) // beyond the lease
		m.want(t, "a1")
		if status, said := m.do(t, command); status != exitOK {
			t.Fatal(said)
		}
		m.acts(t, "the successor", "failover a1 ")
	})
	t.Run("until its fence succeeds", func(t *testing.T) {
		m := newMounted(t, "", `, fence: [sh, -c, 'rm DIR/$GENDAC_FENCE_MEMBER.mount']`)
		m.stuck(t)
		m.acts(t, "the successor", "takeover a1 ")
		m.want(t, "b1")
	})
	t.Run("unless it says continue", func(t *testing.T) {
		m := newMounted(t, "on_stop_failure: continue", "")
		m.must(t, "w1", "switchover", "pair")
		m.want(t, "a1 b1")
	})
}

// The first run of the fence hangs. Its timeout and the pause before the second run outlast the lease.
func TestARequiredFenceIsRetriedUntilItSucceeds(t *testing.T) {
	m := newMounted(t, "", `, fence_required: true, fence_timeout: 1s, fence: [sh, -c, 'cd DIR; mkdir tried && sleep 100; rm a1.mount']`)
	m.silence(t, "a1")
	m.alarm(t, `(fence-failed).*fence-required|fence-required.*fence-failed`)
	m.acts(t, "the successor", "failover a1 ")
	m.want(t, "b1")
}

// outsiders are the fields of services that no kill ends. Each is active while its file
// MEMBER.mount exists, and nothing removes that until the file "free" exists.
var outsiders = map[string]string{
	"on_stop": `
    command: [sleep, "1000"]
    on_start: [sh, -c, 'touch $GENDAC_MEMBER.mount']
    on_stop: [sh, release]`,
	"on_lost": `
    command: [sleep, "1000"]
    on_start: [sh, -c, 'touch $GENDAC_MEMBER.mount']
    on_lost: [sh, release]`,
	"demote": `
    command: [sleep, "1000"]
    promote: [sh, -c, 'touch $GENDAC_MEMBER.mount']
    demote: [sh, release]
    probe: {command: [sh, -c, '[ -e $GENDAC_MEMBER.mount ] && echo role=active || echo role=standby']}`,
	"probe": `
    command: [sh, -c, 'touch $GENDAC_MEMBER.mount; exec sleep 1000']
    stop: {command: [sh, release]}
    probe: {command: [sh, -c, '[ -e $GENDAC_MEMBER.mount ] && echo role=active || echo role=stopped']}`,
	"ocf": `
    ocf: test:Mount
    env: {OCF_ROOT: "DIR", HA_RSCTMP: "DIR"}`,
}

const mountAgent = `#!/bin/sh
cd "$OCF_ROOT"
case $1 in
meta-data) echo '<resource-agent name="Mount"><parameters/><actions/></resource-agent>' ;;
start) touch $GENDAC_MEMBER.mount ;;
stop) sh release ;;
monitor) [ -e $GENDAC_MEMBER.mount ] || exit 7 ;;
esac
`

// afterRelease is when a successor of an outsider would have started at the latest, counted from the loss of its member.
const afterRelease = 4500 * time.Millisecond

func newOutsider(t *testing.T, fields string) mounted {
	t.Helper()
	t.Parallel()
	m := mounted{newSite(t, "safe"), t.TempDir()}
	rig.Write(t, m.dir, "release", "[ -e free ] || exit 32; rm -f $GENDAC_MEMBER.mount", 0o600)
	rig.Check(t, os.MkdirAll(m.dir+"/resource.d/test", 0o700))
	rig.Write(t, m.dir+"/resource.d/test", "Mount", mountAgent, 0o700)
	daemon := regexp.MustCompile(`\n    command: .*\n    env: .*`).FindString(rig.Read(t, m.file))
	if !strings.Contains(fields, "stop_timeout") {
		fields += "\n    stop_timeout: 1s"
	}
	m.edit(t, daemon, strings.ReplaceAll("\n    dir: DIR"+fields, "DIR", m.dir))
	m.edit(t, ", standby: [daemon]", "")
	m.edit(t, "members:\n", "timing: {lease: 2s, start_after: 2500ms, settle: 20s}\nmembers:\n")
	m.startPair(t)
	m.awaitActive(t, "a1")
	if strings.Contains(fields, "promote:") { // a standby is promoted only if it has followed the active
		usual.Until(t, "b1 follows a1", func() bool {
			return strings.Contains(m.running["a1"].Log.String()+m.running["b1"].Log.String()+m.running["w1"].Log.String(), "count on the data of b1")
		})
	}
	m.ready(t, "a1", "b1", "w1")
	m.want(t, "a1")
	return m
}

func (m mounted) awaitActive(t *testing.T, member string) {
	t.Helper()
	m.await(t, "w1", member+" active", func(st admin.Status) bool { return runsAs(st, "pair/daemon", member, "active") })
	usual.Until(t, "the service of "+member, func() bool { return fileExists(m.dir + "/" + member + ".mount") })
}

func (m mounted) awaitNoFailedStop(t *testing.T) {
	t.Helper()
	m.await(t, "w1", "no failed stop", func(st admin.Status) bool { return !strings.Contains(fmt.Sprint(st.Alarms), "stop-failed") })
}

func fileExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// guardOf returns the process of a member's guard.
func (m mounted) guardOf(t *testing.T, member string) (pid int) {
	t.Helper()
	usual.Until(t, "the guard of "+member, func() bool { // at its low priority, it may start late
		found, _ := exec.Command("pgrep", "-x", "member-guard", "-P", strconv.Itoa(m.running[member].Cmd.Process.Pid)).Output()
		pid, _ = strconv.Atoi(strings.TrimSpace(string(found)))
		return pid > 0
	})
	return pid
}

// silence pauses a member and its guard, and returns the guard's process. To the others, that machine is cut off.
func (m mounted) silence(t *testing.T, member string) (guard int) {
	t.Helper()
	guard = m.guardOf(t, member)
	rig.Check(t, syscall.Kill(guard, syscall.SIGSTOP))
	m.running[member].Pause()
	return guard
}

// holds sends a1 a signal, and checks that b1 does not start.
func (m mounted) holds(t *testing.T, signal syscall.Signal) {
	t.Helper()
	m.running["a1"].Signal(signal)
	time.Sleep(afterRelease)
	m.want(t, "a1")
	m.alarm(t, `stop-failed.*gendac (confirm-stopped pair a1)`)
}

// recovers lets the stop succeed.
func (m mounted) recovers(t *testing.T) {
	t.Helper()
	m.free(t, "")
	m.awaitActive(t, "b1")
	m.awaitNoFailedStop(t)
	m.want(t, "b1")
}

func TestAStopThatFailsWithoutItsMemberHoldsTheUnit(t *testing.T) {
	t.Parallel()
	for kind, fields := range outsiders {
		t.Run("killed, with "+kind, func(t *testing.T) {
			m := newOutsider(t, fields)
			guard := m.guardOf(t, "a1")
			m.holds(t, syscall.SIGKILL)
			m.recovers(t)
			gone(t, guard, "the guard, after the stop")
		})
	}
	t.Run("paused, and then killed", func(t *testing.T) {
		m := newOutsider(t, outsiders["on_stop"])
		m.holds(t, syscall.SIGSTOP)
		m.running["a1"].Signal(syscall.SIGKILL)
		m.recovers(t)
	})
	t.Run("restarted, and confirmed", func(t *testing.T) {
		m := newOutsider(t, outsiders["on_stop"])
		guard := m.guardOf(t, "a1")
		m.running["a1"].Kill()
		m.start(t, "a1")
		time.Sleep(afterRelease)
		m.must(t, "w1", strings.Fields(m.alarm(t, `stop-failed.*exit status 32.*gendac (confirm-stopped pair a1)`))...)
		gone(t, guard, "the guard, whose next retry could hit a new service")
	})
	t.Run("restarted, and then without a majority", func(t *testing.T) {
		m := newOutsider(t, outsiders["on_stop"])
		m.running["b1"].Kill()
		m.running["w1"].Kill()
		m.guardOf(t, "a1")
		m.running["a1"].Kill()
		m.start(t, "a1")
		usual.Until(t, "the restarted member", func() bool {
			_, err := m.running["a1"].Status(t)
			return err == nil
		})
		time.Sleep(1500 * time.Millisecond) // beyond the timeout of a hook that began before the restart
		m.free(t, "")
		time.Sleep(afterRelease) // for the next retry, which could not know whose service it ends
		m.want(t, "a1")
	})
	t.Run("and SIGTERM ends the retries", func(t *testing.T) {
		m := newOutsider(t, outsiders["on_stop"])
		guard := m.guardOf(t, "a1")
		m.running["a1"].Kill()
		usual.Until(t, "member-cleanup", func() bool { return rig.Read(t, fmt.Sprintf("/proc/%d/comm", guard)) == "member-cleanup\n" })
		rig.Check(t, syscall.Kill(guard, syscall.SIGTERM))
		gone(t, guard, "the guard, after SIGTERM")
		m.alarm(t, `stop-failed.*gendac (confirm-stopped pair a1)`)
	})
	t.Run("unless it says continue", func(t *testing.T) {
		m := newOutsider(t, outsiders["on_stop"]+"\n    on_stop_failure: continue")
		m.running["a1"].Signal(syscall.SIGKILL)
		m.awaitActive(t, "b1")
	})
}

func TestAProbeEndsTheServiceOfAPausedMember(t *testing.T) {
	t.Parallel()
	for _, kind := range []string{"probe", "demote", "on_stop"} {
		t.Run("before the successor starts, with "+kind, func(t *testing.T) {
			m := newOutsider(t, outsiders[kind])
			m.free(t, "")
			m.running["a1"].Pause()
			m.awaitActive(t, "b1")
			m.want(t, "b1")
			m.awaitNoFailedStop(t)
		})
	}
	t.Run("or holds the unit", func(t *testing.T) {
		m := newOutsider(t, outsiders["probe"])
		m.holds(t, syscall.SIGSTOP)
		m.running["a1"].Signal(syscall.SIGCONT)
		m.recovers(t)
	})
}

// The hook hangs until the file "free" exists, and then succeeds within its timeout.
func TestASuccessorWaitsForAStopThatOutlastsTheLease(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		kind   string
		signal syscall.Signal
		then   syscall.Signal // is sent while the hook hangs; zero: none
	}{
		"paused, with stop.command": {kind: "probe", signal: syscall.SIGSTOP},
		"killed, with stop.command": {kind: "probe", signal: syscall.SIGKILL},
		"paused, with demote":       {kind: "demote", signal: syscall.SIGSTOP},
		"killed, with demote":       {kind: "demote", signal: syscall.SIGKILL},
		"paused, and then killed":   {kind: "demote", signal: syscall.SIGSTOP, then: syscall.SIGKILL},
	} {
		t.Run(name, func(t *testing.T) {
			m := newOutsider(t, outsiders[c.kind]+"\n    stop_timeout: 1m")
			rig.Write(t, m.dir, "release", "until [ -e free ]; do sleep 0.1; done; rm -f $GENDAC_MEMBER.mount", 0o600)
			m.holds(t, c.signal)
			if c.then != 0 {
				m.running["a1"].Signal(c.then)
			}
			m.recovers(t)
		})
	}
}

func TestASilentMachineFailsOverAndItsFailedStopIsHeardOfLater(t *testing.T) {
	t.Parallel()
	for name, restarts := range map[string]bool{"its member returns": false, "its member was restarted": true} {
		t.Run(name, func(t *testing.T) {
			m := newOutsider(t, outsiders["on_stop"])
			guard := m.silence(t, "a1")
			m.awaitActive(t, "b1")
			if restarts {
				m.running["a1"].Kill()
				m.start(t, "a1")
				m.ready(t, "a1")
			} else {
				m.running["a1"].Signal(syscall.SIGCONT)
			}
			rig.Check(t, syscall.Kill(guard, syscall.SIGCONT))
			m.alarm(t, `stop-failed.*gendac (confirm-stopped pair a1)`)
			time.Sleep(300 * time.Millisecond) // for the leader to forget what a former process has reported
			if st := rig.Must(m.running["w1"].Status(t)); !strings.Contains(fmt.Sprint(st.Alarms), "stop-failed") {
				t.Errorf("the alarm has not lasted: %v", st.Alarms)
			}
			m.recovers(t)
		})
	}
}

func TestAMemberWithAnotherDirectoryStartsNothingThatItLeftInMaintenance(t *testing.T) {
	t.Parallel()
	s, data := newSite(t, "safe"), t.TempDir()
	s.edit(t, ", standby: [daemon]", "")
	s.edit(t, "members:\n", "timing: {lease: 2s, start_after: 2500ms, settle: 20s}\nmembers:\n")
	s.start(t, "b1")
	s.start(t, "w1")
	restart := func(dir string) {
		if a1 := s.running["a1"]; a1 != nil {
			a1.Signal(syscall.SIGKILL)
			_ = a1.Wait()
		}
		s.running["a1"] = noderig.Start(t, "a1", "-f", s.file, "--data", filepath.Join(data, dir))
	}
	restart("first")
	service, _ := s.acts(t, "the first process", "normal ")
	s.ready(t, "a1", "b1", "w1")
	s.must(t, "w1", "maintain", "--member", "a1")

	restart("second")
	s.await(t, "w1", "the alarm, or a second process", func(st admin.Status) bool {
		return strings.Count(rig.Read(t, s.diary), "active") > 1 || regexp.MustCompile(`unguarded.*/first/`).MatchString(fmt.Sprint(st.Alarms))
	})
	s.ready(t, "a1")
	if last, _ := s.acts(t, "the only process", "normal "); last != service {
		t.Fatalf("the service runs twice:\n%s", rig.Read(t, s.diary))
	}

	rig.Check(t, syscall.Kill(service, syscall.SIGKILL))
	s.must(t, "w1", "confirm-stopped", "pair", "a1")
	usual.Until(t, "another process", func() bool { return strings.Count(rig.Read(t, s.diary), "active") == 2 })
	s.must(t, "w1", "unmaintain", "--member", "a1")
}

// The test itself listens in place of a container, or of a proxy.
func TestAServiceThatStillListensIsAnAlarm(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		field              string
		listensFirst, anew bool
		restarts, adopts   bool
		loses              syscall.Signal // takes the member away for good
	}{
		"found by ready":             {field: "ready: {connect: ADDR}"},
		"found by check":             {field: "check: {get: 'http://ADDR/', interval: 100ms, grace: 1m}"},
		"not an earlier socket":      {field: "ready: {connect: ADDR}", listensFirst: true},
		"not the socket of its heir": {field: "ready: {connect: ADDR}", anew: true},
		"after its member's death":   {field: "ready: {connect: ADDR}", restarts: true},
		"after a slow end":           {field: "ready: {connect: ADDR}\n    on_stop: [sleep, '2']\n    on_lost: [sleep, '2']", restarts: true},
		"of an adopted command":      {field: "ready: {connect: ADDR}", restarts: true, adopts: true},
		"while its member is dead":   {field: "ready: {connect: ADDR}", loses: syscall.SIGKILL},
		"while its member is paused": {field: "ready: {connect: ADDR}", loses: syscall.SIGSTOP},
		"after its member has left":  {field: "ready: {connect: ADDR}", loses: syscall.SIGTERM},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, addr := newSite(t, "safe"), rig.Addr(t)
			var asked atomic.Int64
			listen := func() *http.Server {
				socket := rig.Must(net.Listen("tcp", addr))
				server := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { asked.Add(1) })}
				go func() { _ = server.Serve(socket) }()
				t.Cleanup(func() { _ = server.Close() })
				return server
			}
			s.edit(t, "    env:", "    "+strings.ReplaceAll(c.field, "ADDR", addr)+"\n    env:")
			s.edit(t, ", standby: [daemon]", "")
			s.edit(t, "members:\n", "timing: {lease: 2s, start_after: 2500ms, settle: 20s}\nmembers:\n")
			if c.listensFirst {
				listen()
			}
			s.startPair(t)
			s.acts(t, "the first process", "normal ")
			var server *http.Server
			if !c.listensFirst {
				server = listen()
			}
			s.await(t, "w1", "a1 active and checked", func(st admin.Status) bool {
				return runsAs(st, "pair/daemon", "a1", "active") && (strings.HasPrefix(c.field, "ready") || asked.Load() > 1)
			})
			if c.anew {
				rig.Check(t, server.Close())
				listen()
			}
			s.ready(t, "a1", "b1", "w1")
			alarmed := func(st admin.Status) bool { return strings.Contains(fmt.Sprint(st.Alarms), "still listens at "+addr) }
			guard := mounted{site: s}.guardOf(t, "a1")
			if c.adopts {
				s.must(t, "w1", "maintain", "--member", "a1")
			}
			if c.restarts {
				s.running["a1"].Signal(syscall.SIGKILL)
				_ = s.running["a1"].Wait()
				s.start(t, "a1")
				s.ready(t, "a1")
			}
			if c.adopts {
				s.await(t, "a1", "the adoption", func(st admin.Status) bool { return runsAs(st, "pair/daemon", "a1", "active") })
				if st := rig.Must(s.running["a1"].Status(t)); alarmed(st) {
					t.Errorf("alarms while the command runs: %v", st.Alarms)
				}
				s.must(t, "w1", "unmaintain", "--member", "a1")
			}
			switch {
			case c.loses != 0:
				s.running["a1"].Signal(c.loses)
				s.await(t, "w1", "the successor", func(st admin.Status) bool { return runsAs(st, "pair/daemon", "b1", "active") })
				usual.Until(t, "the guard's report in the doctor's answer", func() bool {
					_, said := s.do(t, "doctor")
					return strings.Contains(said, "the command of pair/daemon on a1 has ended")
				})
			case c.adopts || !c.restarts:
				s.must(t, "w1", "move", "pair", "b1")
			}
			if c.listensFirst || c.anew {
				if st := rig.Must(s.running["a1"].Status(t)); alarmed(st) {
					t.Errorf("alarms: %v", st.Alarms)
				}
				return
			}
			s.await(t, "w1", "the alarm", alarmed)
			switch {
			case c.restarts:
				gone(t, guard, "the former guard, since the member is back")
			case c.loses == 0:
				time.Sleep(laststop.ListeningEvery + time.Second)
				if st := rig.Must(s.running["w1"].Status(t)); strings.Count(fmt.Sprint(st.Alarms), "still listens") != 1 {
					t.Errorf("both the member and its guard raise the alarm: %v", st.Alarms)
				}
			}
			rig.Check(t, server.Close())
			s.await(t, "w1", "the end of the alarm", func(st admin.Status) bool { return !alarmed(st) })
			if c.loses == syscall.SIGKILL || c.loses == syscall.SIGTERM {
				gone(t, guard, "the guard, after the socket has closed")
			}
		})
	}
}
