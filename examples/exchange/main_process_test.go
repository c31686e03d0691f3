//go:build process

package main

import (
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/consultest"
	"github.com/gendac/gendac/bench/rig/netnstest"
)

var patience = rig.Patience{Within: time.Minute, Every: 100 * time.Millisecond}

// An act is one line of a meter.
type act struct {
	member, since string
	epoch         uint64
	seconds       int
}

// A site is the example's processes. They append their output to one file, which so has all acts in their order.
type site struct {
	t       *testing.T
	home    string
	net     *netnstest.Network
	running map[string]*rig.Process
}

// machines has the --type of each member.
var machines = map[string]string{"bill-a": "server,bill", "bill-b": "server,bill", "routing-a": "server,route-a", "routing-b": "route-b"}

func (e *site) start(names ...string) {
	out := rig.Must(os.OpenFile(filepath.Join(e.home, "acts"), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600))
	defer out.Close()
	for _, name := range names {
		consul, _, _ := strings.Cut(e.net.JudgeAddr(name), ":")
		self := rig.Self(memberVariable+"=1", rig.SecretVariable)
		argv := e.net.Command(name, self.Path, "--discovery", "consul", "--consul", consul+":8500", "--type", machines[name], "--name", name,
			"--bind", e.net.Addr(name), "--data", name, "--admin", "unix:"+name+".sock")
		cmd := exec.Command(argv[0], argv[1:]...)
		cmd.Env = self.Env
		cmd.Dir, cmd.Stdout = e.home, out
		e.running[name] = rig.Start(e.t, cmd)
	}
	for _, name := range names {
		e.shows(name, ": ready", "ready")
	}
}

// serveConsul passes requests from the members' namespaces on to the test's Consul, over the links that are never cut.
func (e *site) serveConsul() {
	var listener net.Listener
	rig.Check(e.t, e.net.AtJudge(func() (err error) {
		listener, err = net.Listen("tcp", ":8500")
		return err
	}))
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: consultest.Start(e.t).Addr()})
	proxy.ErrorLog = log.New(io.Discard, "", 0) // killed members drop their requests
	server := &http.Server{Handler: proxy}
	go func() { _ = server.Serve(listener) }()
	e.t.Cleanup(func() { _ = server.Close() })
}

// awaitCharges waits until both callers are served again.
func (e *site) awaitCharges() {
	e.t.Helper()
	from := len(rig.Read(e.t, e.home, "acts"))
	for _, caller := range []string{"routing-a", "routing-b"} {
		patience.Matches(e.t, "acknowledged "+caller, func() (string, error) { return rig.Read(e.t, e.home, "acts")[from:], nil })
	}
}

// auditCharges wants each acknowledged charge to have been stored once.
func (e *site) auditCharges() {
	e.t.Helper()
	acknowledged := regexp.MustCompile(`acknowledged (.*\n)`).FindAllStringSubmatch(rig.Read(e.t, e.home, "acts"), -1)
	patience.Await(e.t, "one write of each charge", func() (any, bool) {
		text := rig.Read(e.t, e.home, "acts")
		for _, call := range acknowledged {
			if n := strings.Count(text, "stored charges/"+call[1]); n != 1 {
				return fmt.Sprint(n, " of ", call[1]), false
			}
		}
		return nil, true
	})
	e.t.Logf("%d charges", len(acknowledged))
}

func (e *site) gendac(member string, args ...string) *exec.Cmd {
	cmd := exec.Command(rig.Program(e.t, rig.Command), append(args, "--admin", "unix:"+member+".sock")...)
	cmd.Dir = e.home
	return cmd
}

func (e *site) shows(member, pattern string, args ...string) {
	e.t.Helper()
	patience.Matches(e.t, pattern, func() (string, error) {
		out, err := e.gendac(member, args...).CombinedOutput()
		return string(out), err
	})
}

// acts returns those of a group. It fails if one follows an act of a later epoch, or if two members share an epoch.
func (e *site) acts(group string) []act {
	e.t.Helper()
	all, text := []act{{}}, rig.Read(e.t, e.home, "acts")
	for line := range strings.Lines(text) {
		var a act
		if _, err := fmt.Sscanf(line, group+"/meter on %s in epoch %d has %d since %s", &a.member, &a.epoch, &a.seconds, &a.since); err != nil {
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
func (e *site) successor(group string, above uint64) (first, before act) {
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
	names := slices.Sorted(maps.Keys(machines))
	e := &site{t: t, home: t.TempDir(), net: rig.Network(t, names...), running: map[string]*rig.Process{}}
	e.serveConsul()
	e.start(names...)
	routing, _ := e.successor("routing", 0)
	now, _ := e.successor("billing", 0)
	// moves does something to the active member of billing, and judges the next activation.
	moves := func(since string, handsOver bool, do func(member string)) {
		t.Helper()
		former := now.member
		e.shows("routing-a", "ok to stop", "ok-to-stop", former)
		do(former)
		var before act
		now, before = e.successor("billing", now.epoch)
		if !strings.HasPrefix(now.member, "bill-") || !strings.HasPrefix(now.since, since) || handsOver != (now.seconds == before.seconds+1) {
			t.Fatalf("%+v follows %+v, want a %s with handover %t", now, before, since, handsOver)
		}
		e.awaitCharges()
		rig.Check(t, e.net.Heal())
		if e.running[former].HasEnded() {
			e.start(former)
		}
	}
	moves("failover", false, func(member string) { e.running[member].Kill() })
	moves("takeover", true, func(string) { rig.Output(t, e.gendac("routing-b", "switchover", "billing")) })
	moves("", true, func(string) { rig.Output(t, e.gendac("routing-a", "restart", "billing")) })
	moves("takeover", true, func(member string) {
		e.running[member].Signal(syscall.SIGTERM)
		rig.Check(t, e.running[member].Wait())
	})
	moves("failover", false, func(member string) { rig.Check(t, e.net.Isolate(member)) })
	moves("failover", false, func(member string) { e.running[member].Kill() })
	moves("takeover", true, func(string) { rig.Check(t, os.WriteFile(filepath.Join(e.home, "hang"), nil, 0o600)) })
	e.shows("routing-b", `billing: actor-hung: actor billing hangs, in .* at callers_process_test.go:`, "status", "--alarms")
	e.auditCharges()
	if !regexp.MustCompile(`takes over with \d\d+ charges`).MatchString(rig.Read(t, e.home, "acts")) {
		t.Error("no standby has followed the charges")
	}
	e.shows("routing-a", `-> running.*\(on `+now.member, "journal", "billing")
	if still, _ := e.successor("routing", 0); still != routing || still.member != "routing-a" {
		t.Errorf("routing began as %+v, and is %+v", routing, still)
	}
}
