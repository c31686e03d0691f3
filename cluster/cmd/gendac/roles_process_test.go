//go:build process && linux

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
)

// A twins is a pair of services. Each keeps its role, its process id and whom it follows in files of dir.
type twins struct {
	*site
	dir string
}

func newTwins(t *testing.T) twins {
	t.Helper()
	t.Parallel()
	w := twins{site: newSite(t, "safe"), dir: t.TempDir()}
	w.edit(t, regexp.MustCompile(`    command: .*`).FindString(rig.Read(t, w.file)), `    dir: `+w.dir+`
    command: [sh, -c, 'echo standby > $GENDAC_MEMBER.role; echo $$ > $GENDAC_MEMBER.pid; exec sleep 1000']
    promote: [sh, -c, 'if grep -l active *.role | grep -v $GENDAC_MEMBER; then touch twice; fi; echo active > $GENDAC_MEMBER.role; echo promote >> $GENDAC_MEMBER.hooks']
    demote: [sh, -c, 'echo standby > $GENDAC_MEMBER.role; echo demote >> $GENDAC_MEMBER.hooks']
    follow: [sh, -c, 'echo $GENDAC_ACTIVE $GENDAC_ACTIVE_ADDR > $GENDAC_MEMBER.follows']
    probe: {command: [sh, -c, 'printf . >> $GENDAC_MEMBER.probes; if kill -0 $(cat $GENDAC_MEMBER.pid); then echo role=$(cat $GENDAC_MEMBER.role) position=1; else echo role=stopped position=1; fi']}`)
	w.edit(t, "members:\n", "timing: {lease: 5s, start_after: 6s, settle: 20s}\nmembers:\n")
	w.startPair(t)
	t.Cleanup(func() {
		if _, err := os.Stat(filepath.Join(w.dir, "twice")); err == nil {
			t.Error("a service was promoted beside an active one")
		}
		for _, name := range []string{"a1", "b1"} {
			w.running[name].Kill()
			if pid := w.pid(name); pid > 1 { // it may be in maintenance
				_ = syscall.Kill(pid, syscall.SIGKILL)
			}
		}
	})
	w.paired(t, "a1", "b1")
	return w
}

func (w twins) read(name string) string {
	text, _ := os.ReadFile(filepath.Join(w.dir, name))
	return strings.Join(strings.Fields(string(text)), " ")
}

func (w twins) pid(member string) int {
	pid, _ := strconv.Atoi(w.read(member + ".pid"))
	return pid
}

func (w twins) says(t *testing.T, name, want string) {
	t.Helper()
	ample.Await(t, name+" is "+want, func() (any, bool) { return w.read(name), w.read(name) == want })
}

func (w twins) paired(t *testing.T, active, standby string) {
	t.Helper()
	w.says(t, active+".role", "active")
	w.says(t, standby+".follows", active+" 127.0.0.1")
	w.await(t, "w1", active+" active", func(st admin.Status) bool {
		a, _ := st.Instance("pair/daemon", active)
		return pair(active, standby, a.Start)(st)
	})
}

// trusts waits for probes of a standby that follows. The cluster has heard of the first when the last begins.
func (w twins) trusts(t *testing.T, standby string) {
	t.Helper()
	before := len(w.read(standby + ".probes"))
	ample.Until(t, "three probes of "+standby, func() bool { return len(w.read(standby+".probes")) >= before+3 })
}

func (w twins) keeps(t *testing.T, member string, pid int) {
	t.Helper()
	if w.pid(member) != pid || syscall.Kill(pid, 0) != nil {
		t.Fatalf("the process of %s has not lived on", member)
	}
}

func TestServicesChangeRolesWithoutARestart(t *testing.T) {
	w := newTwins(t)
	a, b := w.pid("a1"), w.pid("b1")
	w.must(t, "w1", "switchover", "pair")
	w.paired(t, "b1", "a1")

	w.trusts(t, "a1")
	w.running["b1"].Pause()
	w.says(t, "a1.role", "active")
	w.keeps(t, "a1", a)
	w.keeps(t, "b1", b)
	w.running["b1"].Signal(syscall.SIGCONT)
	w.paired(t, "a1", "b1")

	w.trusts(t, "b1")
	w.running["a1"].Signal(syscall.SIGKILL)
	w.says(t, "b1.role", "active")
	gone(t, a, "of a dead member")
}

func TestAStandbyThatIsPromotedByHandIsDemoted(t *testing.T) {
	w := newTwins(t)
	rig.Check(t, os.WriteFile(filepath.Join(w.dir, "b1.role"), []byte("active\n"), 0o600))
	w.says(t, "b1.role", "standby")
	w.paired(t, "a1", "b1")
	w.says(t, "a1.hooks", "promote")
}

func TestReplicasRunOnWithoutAMajority(t *testing.T) {
	w := newTwins(t)
	a, b := w.pid("a1"), w.pid("b1")
	w.running["b1"].Pause()
	w.running["w1"].Pause()
	w.says(t, "a1.hooks", "promote demote")
	w.running["b1"].Signal(syscall.SIGCONT)
	w.running["w1"].Signal(syscall.SIGCONT)
	ample.Until(t, "an active", func() bool { return w.read("a1.role") == "active" || w.read("b1.role") == "active" })
	w.keeps(t, "a1", a)
	w.keeps(t, "b1", b)
}

func TestAServiceInMaintenanceOutlivesItsMember(t *testing.T) {
	w := newTwins(t)
	a, b := w.pid("a1"), w.pid("b1")
	w.must(t, "w1", "maintain", "pair")
	for _, end := range []struct {
		member string
		signal syscall.Signal
	}{{"b1", syscall.SIGTERM}, {"a1", syscall.SIGTERM}, {"a1", syscall.SIGKILL}} {
		w.running[end.member].Signal(end.signal)
		_ = w.running[end.member].Wait()
		w.start(t, end.member)
		ample.Until(t, end.member+" adopts its process", func() bool { return strings.Contains(w.running[end.member].Log.String(), "process adopted") })
		w.ready(t, end.member) // until the member votes again, the kill of another would cost the majority
		w.must(t, "w1", "unmaintain", "pair")
		w.paired(t, "a1", "b1")
		w.must(t, "w1", "maintain", "pair")
	}
	w.keeps(t, "a1", a)
	w.keeps(t, "b1", b)
	w.says(t, "a1.hooks", "promote")
	w.must(t, "w1", "unmaintain", "pair")
	w.trusts(t, "b1")
	w.running["a1"].Pause()
	w.says(t, "b1.role", "active")
	w.says(t, "a1.hooks", "promote demote")
}
