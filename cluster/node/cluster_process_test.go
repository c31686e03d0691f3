//go:build process && linux

package node_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gendac/gendac/bench/rig"
	"github.com/gendac/gendac/bench/rig/netnstest"
	"github.com/gendac/gendac/cluster/admin"
)

// The timing that all clusters here use: the defaults.
const (
	leaseLength = time.Second
	startAfter  = 1300 * time.Millisecond
	election    = 500 * time.Millisecond
	margin      = startAfter - leaseLength
	patience    = 30 * time.Second // for whatever has to happen some time
	recently    = 100 * time.Millisecond
	stillFor    = 3 * time.Second // long enough for anything that must not happen: a lease and two elections
)

var names = []string{"a1", "b1", "w1"}

var closely = rig.Patience{Within: patience, Every: 5 * time.Millisecond}

// A layout is what a test chooses of its cluster.
type layout struct {
	*netnstest.Network        // nil: all members are on loopback, and nothing is ever cut
	app, group         string // further fields of the application and of the group
	timing             string // a line of the specification
	data               string // directory of the members' directories; empty: in memory
}

const fast, safe = "failover: fast", "failover: safe"

// A process is one incarnation of a member.
type process struct {
	*rig.Process
	status atomic.Pointer[admin.Status] // the latest it said
}

// A cluster is three members as processes, and the judge.
type cluster struct {
	layout
	t       *testing.T
	addrs   map[string]string // where the others reach a member
	judge   *judge
	spec    string
	logs    map[string]*rig.Log // what all incarnations of a member wrote
	running map[string]*process

	deceived bool // the test gives false proof of a death, so overlaps are its own affair
}

// newCluster starts a1, b1 and the witness w1, and waits until a1 acts and b1 stands by.
func newCluster(t *testing.T, l layout) *cluster {
	t.Helper()
	c := &cluster{layout: l, t: t, addrs: map[string]string{}, logs: map[string]*rig.Log{}, running: map[string]*process{}}
	for _, name := range names {
		c.logs[name] = &rig.Log{}
		if l.Network != nil {
			c.addrs[name] = l.Addr(name)
		} else {
			c.addrs[name] = rig.Addr(t)
		}
	}
	c.judge = newJudge(t, l.Network)
	c.spec = fmt.Sprintf(`cluster: test
members:
  a1: {addr: %q}
  b1: {addr: %q}
  w1: {addr: %q, witness: true}
groups:
  - {name: pair, members: [a1, b1], pair: {active: [switch], standby: [switch]}, %s}
applications: {switch: {%s}}
%s
`, c.addrs["a1"], c.addrs["b1"], c.addrs["w1"], l.group, l.app, l.timing)
	t.Cleanup(c.end)
	c.start(names...)
	c.settle("a1")
	return c
}

// end stops everything and passes the sentence.
func (c *cluster) end() {
	c.kill(names...)
	all := c.judge.spells()
	if err := judged(all); err != nil && !c.deceived {
		c.t.Error(err)
	}
	for _, s := range all[:min(len(all), 20)] {
		c.t.Log(s)
	}
	if c.t.Failed() {
		for name, log := range c.logs {
			c.t.Logf("%s wrote:\n%s", name, log)
		}
	}
}

func (c *cluster) start(members ...string) {
	c.t.Helper()
	for _, name := range members {
		cfg := memberConfig{Name: name}
		if c.data != "" {
			cfg.Data = filepath.Join(c.data, name)
		}
		c.running[name] = c.spawn(cfg)
	}
}

// spawn runs this test binary as a member.
func (c *cluster) spawn(cfg memberConfig) *process {
	c.t.Helper()
	argv := []string{rig.Self().Path}
	cfg.Spec, cfg.Judge = c.spec, c.judge.conn.LocalAddr().String()
	if c.Network != nil {
		argv, cfg.Judge = c.Command(cfg.Name, argv...), c.JudgeAddr(cfg.Name)
	}
	p, cmd := &process{}, exec.Command(argv[0], argv[1:]...)
	cmd.Env = append(os.Environ(), memberVariable+"="+string(rig.Must(json.Marshal(cfg))))
	if c.Network != nil {
		cmd.Env = append(cmd.Env, rig.SecretVariable)
	}
	cmd.Stderr = c.logs[cfg.Name]
	cmd.Stdout = rig.EachLine(func(line string) {
		if s := new(admin.Status); json.Unmarshal([]byte(line), s) == nil {
			p.status.Store(s)
		}
	})
	p.Process = rig.Talk(c.t, cmd)
	return p
}

// kill ends a member without a goodbye and returns when the process is gone.
func (c *cluster) kill(members ...string) {
	for _, name := range members {
		if p := c.running[name]; p != nil {
			_ = p.Cmd.Process.Kill() // fails only when it has ended
		}
	}
	for _, name := range members {
		if p := c.running[name]; p != nil {
			<-p.Ended
			delete(c.running, name)
		}
	}
}

// says is the latest status of a member; zero of one that is not running or has not said anything.
func (c *cluster) says(name string) admin.Status {
	if p := c.running[name]; p != nil {
		if s := p.status.Load(); s != nil {
			return *s
		}
	}
	return admin.Status{}
}

// leader is whom all running members agree on, or empty.
func (c *cluster) leader() string {
	leader := ""
	for name := range c.running {
		s := c.says(name)
		if s.Leader == "" || leader != "" && s.Leader != leader {
			return ""
		}
		leader = s.Leader
	}
	return leader
}

// absent says who keeps the members from being complete: all agree on a leader, and each takes all present processes for voters
// and up. So each has applied what was written before the latest start, and no former process is needed for a majority.
func (c *cluster) absent() string {
	leader := c.leader()
	if leader == "" {
		return "agreement on a leader"
	}
	for name := range c.running {
		s := c.says(name)
		if s.Changing {
			return "the end of a change of voters at " + name
		}
		for _, m := range s.Members {
			if m.State != "up" || !m.Voter || m.Incarnation != c.says(m.Name).Incarnation {
				return fmt.Sprintf("member %s at %s: %s, voter %t", m.Name, name, m.State, m.Voter)
			}
		}
	}
	return ""
}

// missing says what keeps the cluster from being settled, with any active or with a given one.
func (c *cluster) missing(active string) string {
	if m := c.absent(); m != "" {
		return m
	}
	leader := c.leader()
	g, _ := c.says(leader).Group("pair")
	if active != "" && g.Active != active || g.Active == "" {
		return fmt.Sprintf("active %q, is %q", active, g.Active)
	}
	for name, role := range map[string]string{g.Active: "active", other(g.Active): "standby"} {
		i, _ := c.says(leader).Instance("pair/switch", name)
		if i.Role != role || i.Phase != "running" {
			return fmt.Sprintf("%s running at %s, is %s and %s", role, name, i.Role, i.Phase)
		}
	}
	if h := c.judge.holds(); h.Member != g.Active || h.Epoch != g.Epoch || now()-h.last > recently {
		return fmt.Sprintf("acts of %s in epoch %d", g.Active, g.Epoch)
	}
	return ""
}

func other(member string) string {
	if member == "a1" {
		return "b1"
	}
	return "a1"
}

// settle waits until everybody is up, one of the pair acts (that one, unless empty) and the other one stands by.
func (c *cluster) settle(active string) {
	c.t.Helper()
	c.await("settled", func() string { return c.missing(active) })
}

// await waits until nothing is missing any more.
func (c *cluster) await(what string, missing func() string) {
	c.t.Helper()
	closely.Await(c.t, what, func() (any, bool) {
		m := missing()
		return []any{"missing:", m, c}, m == ""
	})
}

// String has the latest status of each member.
func (c *cluster) String() (text string) {
	for _, name := range names {
		text += fmt.Sprintf("\n%s %s", name, rig.Must(json.Marshal(c.says(name))))
	}
	return text
}

// awaitActs waits until the latest act is that member's.
func (c *cluster) awaitActs(member string) {
	c.t.Helper()
	closely.Await(c.t, "acts of "+member, func() (any, bool) { return c, c.judge.holds().Member == member })
}

// leads moves leadership and activity until the active leads, or until it does not. The witness cannot be active, so it
// is restarted while it leads and must not.
func (c *cluster) leads(active bool) {
	c.t.Helper()
	c.await(fmt.Sprintf("led by the active: %t", active), func() string {
		c.settle("")
		leader, holder := c.leader(), c.judge.holds().Member
		switch {
		case leader == "":
			return "a leader"
		case (leader == holder) == active:
			return ""
		case leader == "w1":
			c.kill("w1")
			c.start("w1")
		default:
			c.switchover(holder)
		}
		return "another leader than " + leader + " for " + holder
	})
}

// switchover orders one and waits until the other one acts. It is ordered again when it was refused.
func (c *cluster) switchover(from string) {
	c.t.Helper()
	c.await("switched over", func() string {
		c.tell("w1", wordSwitchover)
		for begin := time.Now(); time.Since(begin) < 2*time.Second; time.Sleep(5 * time.Millisecond) {
			if c.judge.holds().Member == other(from) {
				return ""
			}
		}
		return "acts of " + other(from)
	})
	c.settle(other(from))
}
