//go:build process && linux

package compat

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
)

// A queueMember runs testdata/waiters.
type queueMember struct {
	*rig.Process
	t *testing.T
}

// queuePrograms returns that program of the latest release and of today.
func queuePrograms(t *testing.T) (old, current string) {
	t.Helper()
	return program(t, latest, "waiters"), program(t, head, "waiters")
}

func startQueue(t *testing.T, dir, program string, args ...string) queueMember {
	t.Helper()
	return queueMember{rig.Talk(t, command(t, dir, program, append([]string{"cluster.yaml"}, args...)...)), t}
}

func (m queueMember) ask(words ...any) string {
	m.t.Helper()
	rig.Must(fmt.Fprintln(m.In, words...))
	return m.Line(2 * patience)
}

// await repeats a command until its answer has a part.
func (m queueMember) await(verb, part string) (answer string) {
	m.t.Helper()
	rig.Patience{Within: patience, Every: 50 * time.Millisecond}.Until(m.t, verb+" has "+part, func() bool {
		answer = m.ask(verb)
		return strings.Contains(answer, part)
	})
	return answer
}

// pass has a timer put a job, and waits for that job.
func (m queueMember) pass(job int) string {
	m.t.Helper()
	contains(m.t, m.ask("call", job, int64(100*time.Millisecond)), "<nil>")
	return m.ask("call")
}

// TestStoredWaitersAndTimersOpenInBothReleases leaves a timer, a collected answer and a waiter whose process then ends.
func TestStoredWaitersAndTimersOpenInBothReleases(t *testing.T) {
	t.Parallel()
	old, current := queuePrograms(t)
	for way, programs := range map[string][2]string{"upgrade": {old, current}, "rollback": {current, old}} {
		for _, from := range []string{"log", "stop", "backup"} { // a stop stores a snapshot
			t.Run(way+" from "+from, func(t *testing.T) {
				dir, args := t.TempDir(), []string{"a"}
				rig.Write(t, dir, "cluster.yaml", fmt.Sprintf("{cluster: queue, members: {a: {addr: %q}}}", rig.Addr(t)), 0o600)
				m := startQueue(t, dir, programs[0], args...)
				contains(t, m.ask("call", 7, int64(time.Hour)), "<nil>")
				contains(t, m.pass(1), "1 <nil>")
				m.ask("wait")
				_, timers, _ := strings.Cut(m.await("image", `"}},"timers"`), `"timers"`)
				m.await(from, "done <nil>")
				m.Kill()
				if from == "backup" {
					args = append(args, "backup")
				}
				m = startQueue(t, dir, programs[1], args...)
				contains(t, m.await("image", `"Idle":[],"GivenUp":1,`), timers)
				contains(t, m.pass(2), "2 <nil>")
			})
		}
	}
}

// TestWaitersAndTimersOfARelease opens an archive with a waiter whose process has ended, timers for the jobs 8 and 9 that are due by now, and
// one for job 7 that is due in a century. In 0.7 these are times of the leader's clock, and in 0.8 of the group's.
// The archives are made with -record RELEASE.
func TestWaitersAndTimersOfARelease(t *testing.T) {
	t.Parallel()
	for release, addr := range map[string]string{seventh: "127.0.23.13:7231", eighth: "127.0.23.14:7231"} {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			archive := abs(t, "testdata", release+"-waiters.tar.gz")
			if *recorded == release {
				recordWaiters(t, program(t, release, "waiters"), addr, archive)
			}
			openWaiters(t, archive)
		})
	}
}

func openWaiters(t *testing.T, archive string) {
	for from, args := range map[string][]string{"log": {"a"}, "stop": {"a"}, "backup": {"a", "backup"}} {
		t.Run(from, func(t *testing.T) { // not in parallel: the address is part of the data
			dir := t.TempDir()
			run(t, dir, "tar", "-xzf", archive, "--strip-components=1", from)
			m := startQueue(t, dir, program(t, head, "waiters"), args...)
			m.await("image", `"Puts":[1,8,9],`)
			m.await("image", `"Idle":[],"GivenUp":1,`)
			if answer := m.ask("call"); answer != "8 <nil>" && answer != "9 <nil>" { // the waiter may have got 8 before it was given up
				t.Errorf("a new caller gets %q", answer)
			}
			contains(t, m.ask("image"), `"Puts":[1,8,9],`, `"GivenUp":1,`, rig.Read(t, dir, "far-timer")+"}")
		})
	}
}

// recordWaiters leaves one directory each after a kill, after a stop, and with only a backup.
func recordWaiters(t *testing.T, program, addr, archive string) {
	const soon, century = 5 * time.Second, 100 * 365 * 24 * time.Hour
	all := t.TempDir()
	for _, from := range []string{"log", "stop", "backup"} {
		run(t, all, "mkdir", from)
		dir := abs(t, all, from)
		rig.Write(t, dir, "cluster.yaml", "{cluster: queue, members: {a: {addr: '"+addr+"'}}}", 0o600)
		m := startQueue(t, dir, program, "a")
		contains(t, m.ask("call", 7, int64(century)), "<nil>")
		contains(t, m.pass(1), "1 <nil>")
		m.ask("wait")
		image := m.await("image", `"}},"timers"`)
		rig.Write(t, dir, "far-timer", regexp.MustCompile(`"timers":\{"7":.*?\}`).FindStringSubmatch(image)[0], 0o600)
		due := time.Now().Add(soon)
		contains(t, m.ask("call", 8, int64(soon)), "<nil>")
		contains(t, m.ask("call", 9, int64(soon)), "<nil>")
		m.await(from, "done <nil>")
		m.Kill()
		if time.Now().After(due) {
			t.Fatal("the timers were due before the member had ended")
		}
	}
	run(t, all, "tar", "--owner=0", "--group=0", "-czf", archive, "log", "stop", "backup/backup", "backup/cluster.yaml", "backup/far-timer")
}

// TestAStoredTimerServesAWaiterAfterAnUpgrade keeps the caller's process of the latest release alive, which an archive cannot. The other two members are
// upgraded at once.
func TestAStoredTimerServesAWaiterAfterAnUpgrade(t *testing.T) {
	t.Parallel()
	const delay = 10 * time.Second
	old, current := queuePrograms(t)
	dir, members := startReplicas(t, old)
	rig.Must(fmt.Fprintln(members["c"].In, "call"))
	members["a"].await("image", `"waiters"`)
	set := time.Now()
	contains(t, members["a"].ask("call", 8, int64(delay)), "<nil>")
	members["a"].Kill()
	members["b"].Kill()
	a := startQueue(t, dir, current, "a")
	startQueue(t, dir, current, "b")
	a.await("lead", "<nil>")
	contains(t, members["c"].Line(patience), "8 <nil>")
	if took := time.Since(set); took < delay-delay/50 { // a group's time may run a hundredth fast
		t.Errorf("a timer of %v has fired after %v", delay, took)
	}
	contains(t, a.ask("image"), `"Puts":[8],"Jobs":[],"Idle":[],"GivenUp":0,`)
}

// startReplicas starts three voters, of which a leads, and sets a timer for job 7 in an hour.
func startReplicas(t *testing.T, program string) (string, map[string]queueMember) {
	t.Helper()
	dir, members := t.TempDir(), map[string]queueMember{}
	const file = "{cluster: queue, members: {a: {addr: %q}, b: {addr: %q}, c: {addr: %q}}}"
	rig.Write(t, dir, "cluster.yaml", fmt.Sprintf(file, rig.Addr(t), rig.Addr(t), rig.Addr(t)), 0o600)
	for _, name := range names {
		members[name] = startQueue(t, dir, program, name)
	}
	contains(t, members["a"].ask("call", 7, int64(time.Hour)), "<nil>")
	for _, name := range []string{"c", "b", "a"} {
		members[name].await("lead", "<nil>") // so it votes
	}
	return dir, members
}

// TestReplicasWithWaitersAgreeInAnUpgradeAndItsRollback relies on digests: a replica that differs fails every command.
func TestReplicasWithWaitersAgreeInAnUpgradeAndItsRollback(t *testing.T) {
	t.Parallel()
	old, current := queuePrograms(t)
	dir, members := startReplicas(t, old)
	givenUp := 0
	for _, program := range []string{current, old} {
		for _, name := range names {
			members[name].Kill()
			members[name] = startQueue(t, dir, program, name)
			members[name].await("image", "<nil>")
			members[name].await("lead", "<nil>")
			if program == current {
				contains(t, members[name].pass(-1), "cannot read its reply")
				givenUp++
			}
			for _, m := range members {
				contains(t, m.pass(1), "1 <nil>")
				contains(t, m.await("image", fmt.Sprintf(`"GivenUp":%d,`, givenUp)), `"timers":{"7":`)
			}
		}
	}
}
