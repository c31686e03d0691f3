//go:build process

package node

import (
	"fmt"
	"net"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/internal/operate/adminserver"
	"github.com/gendac/gendac/cluster/spec"
)

// A site is a cluster whose members are found by the addresses in their files.
type site struct {
	*cluster
	addrs map[string]string
}

func newSite(t *testing.T) *site { return &site{newClusterOnDisk(t), map[string]string{}} }

// file is a specification of these members.
func (s *site) file(members ...string) *spec.Spec {
	s.t.Helper()
	text := "cluster: test\napplications: {switch: {}}\ngroups: [{name: one, run: [switch]}]\nmembers:\n"
	for _, name := range members {
		if s.addrs[name] == "" {
			s.addrs[name] = rig.Addr(s.t)
		}
		text += fmt.Sprintf("  %s: {addr: %q}\n", name, s.addrs[name])
	}
	file, err := spec.Parse([]byte(text))
	rig.Check(s.t, err)
	return file
}

// run starts members, each with a file of the listed ones.
func (s *site) run(listed []string, members ...string) {
	s.t.Helper()
	s.startWith(func(cfg *Config) { cfg.Spec, cfg.Bind, cfg.Discovery = s.file(listed...), "", nil }, members...)
}

func (s *site) list(at string, members ...string) {
	s.t.Helper()
	_, err := s.nodes[at].Control().Apply(amply(s.t), s.file(members...), admin.ApplyOptions{})
	rig.Check(s.t, err)
}

// whole waits until all running members have a version, and see each other up and voting.
func (s *site) whole(version uint64) {
	s.t.Helper()
	s.eventually(fmt.Sprint("all vote and have version ", version), func() bool {
		for _, n := range s.nodes {
			status, well := n.Status(), 0
			for _, m := range status.Members {
				if other := s.nodes[m.Name]; other != nil && m.Voter && m.State == "up" && m.Incarnation == other.Self().Incarnation {
					well++
				}
			}
			if well != len(s.nodes) || status.Changing || status.Leader == "" || n.Specification().Number != version {
				return false
			}
		}
		return true
	})
}

var one, three = []string{"a1"}, []string{"a1", "b1", "c1"}

// grown is a cluster that a1 has begun alone, and that has three members now.
func grown(t *testing.T) *site {
	s := newSite(t)
	s.run(one, "a1")
	s.whole(1)
	s.list("a1", three...)
	s.run(three, "b1", "c1")
	s.whole(2)
	return s
}

func TestAFounderWithAnOldFileAndNoStateJoins(t *testing.T) {
	t.Parallel()
	s := grown(t)
	s.kill("a1")
	s.data = ""
	s.run(one, "a1")
	s.whole(2)
}

// TestAFounderThatHasMetItsClusterNeverBootstraps, also if that has no leader to admit it, and is then lost from sight.
func TestAFounderThatHasMetItsClusterNeverBootstraps(t *testing.T) {
	t.Parallel()
	s := grown(t)
	s.kill("a1")
	s.kill("c1")
	s.data = ""
	s.run(one, "a1")
	a1 := s.nodes["a1"].core.Group()
	s.eventually("a1 says why it waits", func() bool { return strings.Contains(a1.View().Problem, "existing group of b1") })
	s.kill("b1")
	time.Sleep(time.Second)
	if view := a1.View(); len(view.Voters) > 0 {
		t.Errorf("a1 has bootstrapped: %v", view)
	}
}

func TestTwoClustersOfOneNameRaiseACriticalAlarm(t *testing.T) {
	t.Parallel()
	s := grown(t)
	for _, name := range three {
		s.kill(name)
	}
	kept := s.data
	s.data = ""
	s.run(one, "a1") // nobody can tell it
	s.whole(1)
	s.data = kept
	s.run(three, "b1", "c1")
	for _, name := range three {
		s.eventually(name+" has the alarm", func() bool {
			o, err := s.nodes[name].core.Overview(admin.Selection{})
			return err == nil && slices.ContainsFunc(o.Alarms, func(a admin.Alarm) bool { return a.Name == "second-cluster" && a.Severity == admin.Critical })
		})
	}
}

func TestAMemberHearsALeaderThatWasAddedWhileItWasAway(t *testing.T) {
	t.Parallel()
	s, four := newSite(t), []string{"a0", "a1", "b1", "c1"} // a0 has the best rank, so it keeps the lead
	s.run(three, three...)
	s.whole(1)
	s.kill("c1")
	s.list("a1", four...)
	s.run(four, "a0")
	s.whole(2)
	s.eventually("a0 leads", func() bool { return s.nodes["a0"].core.Group().TransferLeadership(amply(t), "a0") == nil })
	s.run(three, "c1")
	s.whole(2)
	for _, c := range (backend{s.nodes["c1"]}).Examine(amply(t), []string{"a0"}) {
		if c.Err != "" {
			t.Errorf("c1 cannot ask %s, which its file does not name: %s", c.Member, c.Err)
		}
	}
}

func TestAllMembersRestartAtNewAddresses(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.run(three, three...)
	s.whole(1)
	s.eventually("the unit runs", func() bool { g, _ := s.nodes["c1"].Status().Group("one"); return g.Phase == "running" })
	for _, name := range three {
		s.kill(name)
	}
	clear(s.addrs)
	s.run(three, "a1")
	s.eventually("a1 has had the old addresses for a while", func() bool {
		return s.nodes["a1"].Specification().Number == 1 && s.nodes["a1"].core.Group().View().Problem != ""
	})
	port, err := net.Listen("tcp", s.addrs["b1"])
	if err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(patience, func() { port.Close() }).Stop()
	conn, err := port.Accept()
	if err != nil {
		t.Fatalf("a1 does not dial the address in its file: %v", err)
	}
	conn.Close()
	port.Close()
	s.run(three, "b1", "c1")
	s.whole(1)
	s.list("b1", three...)
	s.whole(2)
}

// TestAMemberJoinsAClusterThatHasOutgrownItsExpect: the first version had one member, and an edit of it keeps the default that was filled in.
func TestAMemberJoinsAClusterThatHasOutgrownItsExpect(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.run(one, "a1")
	s.whole(1)
	api := httptest.NewServer(adminserver.Handler(backend{s.nodes["a1"]}))
	defer api.Close()
	next := s.changed("a1", func(next *spec.Spec) { next.Members = s.file(three...).Members })
	if _, err := (admin.Client{Addr: api.Listener.Addr().String()}).Specifications().Apply(amply(t), next, admin.ApplyOptions{}); err != nil {
		t.Fatal(err)
	}
	s.allRunBy(2)
	cfg := s.config("b1")
	cfg.Spec, cfg.Bind, cfg.Discovery, cfg.Cluster, cfg.Join = nil, "", nil, "test", []string{s.addrs["a1"]}
	b1, err := Start(cfg)
	if err != nil {
		t.Fatal(err)
	}
	s.nodes["b1"] = b1
	s.whole(2)
}
