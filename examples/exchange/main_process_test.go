//go:build process

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/member/consul/consultest"
)

var patience = rig.Patience{Within: time.Minute, Every: 100 * time.Millisecond}

// An act is one line of a meter.
type act struct {
	member, since string
	epoch         uint64
	seconds       int
}

// An exchange is the example's processes. They append their output to one file, which so has all acts in their order.
type exchange struct {
	t            *testing.T
	home, consul string
	running      map[string]*rig.Process
}

// start takes the type of a member from its name.
func (e *exchange) start(names ...string) {
	out := rig.Must(os.OpenFile(filepath.Join(e.home, "acts"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600))
	defer out.Close()
	for _, name := range names {
		kind, _, _ := strings.Cut(name, "-")
		cmd := exec.Command(rig.Program(e.t, "."), "--discovery", "consul", "--consul", e.consul, "--type", kind, "--name", name,
			"--bind", e.addr(name), "--data", name, "--admin", "unix:"+name+".sock")
		cmd.Dir, cmd.Stdout = e.home, out
		e.running[name] = rig.Start(e.t, cmd)
	}
	for _, name := range names {
		e.shows(name, ": ready", "ready")
	}
}

// addr returns the address that a member has had, or a new one.
func (e *exchange) addr(name string) string {
	if p := e.running[name]; p != nil {
		return p.Args[slices.Index(p.Args, "--bind")+1]
	}
	return rig.Addr(e.t)
}

func (e *exchange) gendac(member string, args ...string) *exec.Cmd {
	cmd := exec.Command(rig.Program(e.t, rig.Command), append(args, "--admin", "unix:"+member+".sock")...)
	cmd.Dir = e.home
	return cmd
}

func (e *exchange) shows(member, pattern string, args ...string) {
	e.t.Helper()
	patience.Matches(e.t, pattern, func() (string, error) {
		out, err := e.gendac(member, args...).CombinedOutput()
		return string(out), err
	})
}

// acts returns those of a group. It fails if one follows an act of a later epoch, or if two members share an epoch.
func (e *exchange) acts(group string) []act {
	e.t.Helper()
	all, text := []act{{}}, rig.Read(e.t, e.home, "acts")
	for line := range strings.Lines(text) {
		var a act
		if _, err := fmt.Sscanf(line, group+"/"+group+" on %s in epoch %d has %d since %s", &a.member, &a.epoch, &a.seconds, &a.since); err != nil {
			continue
		}
		if before := all[len(all)-1]; a.epoch < before.epoch || (a.epoch == before.epoch && a.member != before.member) {
			e.t.Fatalf("%+v acts after %+v:\n%s", a, before, text)
		}
		all = append(all, a)
	}
	return all
}

// successor waits until an activation above an epoch has counted twice. It returns that one's first act, and the act before it.
func (e *exchange) successor(group string, above uint64) (first, before act) {
	e.t.Helper()
	patience.Await(e.t, "a new activation of "+group, func() (any, bool) {
		all := e.acts(group)
		last := all[len(all)-1]
		if last.epoch <= above {
			return all, false
		}
		i := slices.IndexFunc(all, func(a act) bool { return a.epoch == last.epoch })
		first, before = all[i], all[i-1]
		return all, last.seconds >= first.seconds+2
	})
	return first, before
}

func TestPairsOfTreesFailOverAndHandOverThroughConsul(t *testing.T) {
	t.Parallel()
	rig.Program(t, rig.Command) // not while members run
	e := &exchange{t: t, home: t.TempDir(), consul: consultest.Start(t).Addr(), running: map[string]*rig.Process{}}
	e.start("server-1", "server-2", "server-3")
	e.start("bill-a", "bill-b", "route-a", "route-b")
	routing, _ := e.successor("routing", 0)
	now, _ := e.successor("billing", 0)
	// moves does something to the active member of billing, and judges the next activation.
	moves := func(since string, handsOver bool, do func(member string)) {
		t.Helper()
		former := now.member
		e.shows("server-1", "ok to stop", "ok-to-stop", former)
		do(former)
		var before act
		now, before = e.successor("billing", now.epoch)
		if !strings.HasPrefix(now.member, "bill-") || !strings.HasPrefix(now.since, since) || handsOver != (now.seconds == before.seconds+1) {
			t.Fatalf("%+v follows %+v, want a %s with handover %t", now, before, since, handsOver)
		}
		if e.running[former].HasEnded() {
			e.start(former)
		}
	}
	moves("failover", false, func(member string) { e.running[member].Kill() })
	moves("takeover", true, func(string) { rig.Output(t, e.gendac("route-a", "switchover", "billing")) })
	moves("", true, func(string) { rig.Output(t, e.gendac("server-2", "restart", "billing")) })
	moves("takeover", true, func(member string) {
		e.running[member].Signal(syscall.SIGTERM)
		rig.Check(t, e.running[member].Wait())
	})
	e.shows("route-a", `-> running.*\(on `+now.member, "journal", "billing")
	if still, _ := e.successor("routing", 0); still != routing || !strings.HasPrefix(still.member, "route-") {
		t.Errorf("routing began as %+v, and is %+v", routing, still)
	}
}
