//go:build process && linux

package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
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
	m.running["a1"].Pause()
	m.alarm(t, `(fence-failed).*fence-required|fence-required.*fence-failed`)
	m.acts(t, "the successor", "failover a1 ")
	m.want(t, "b1")
}
