//go:build process && linux

package node_test

import (
	"flag"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

var leaderFaults = flag.Int("leader-faults", 0, "how many rounds TestAnActiveOutlastsItsLeaderOnSlowLinks makes with the default timing")

func TestAMemberRestartedWithALongerLeaseDoesNotOverlap(t *testing.T) {
	t.Parallel()
	c := newCluster(t, layout{app: safe, data: t.TempDir()})
	c.kill("b1")
	c.spec += "timing: {lease: 10s, start_after: 13s}\n"
	c.start("b1")
	c.settle("a1")
	c.switchover("a1")
	c.running["b1"].Pause()
	before := c.judge.holds()
	c.awaitActs("a1")
	if after := c.judge.holds(); before.Member != "b1" || after.At < before.until {
		t.Errorf("a1 acted %v before the lease of %s had ended", ms(before.until-after.At), before.Member)
	}
}

// A slowPort forwards connections to a member with a delay each way. While it is deaf, it holds all bytes back.
type slowPort struct {
	delay *atomic.Int64
	deaf  atomic.Bool
}

func (p *slowPort) serve(l net.Listener, to string) {
	for {
		in, err := l.Accept()
		if err != nil {
			return
		}
		out, err := net.Dial("tcp", to)
		if err != nil {
			in.Close()
			continue
		}
		go p.forward(out, in)
		go p.forward(in, out)
	}
}

func (p *slowPort) forward(to io.WriteCloser, from io.Reader) {
	type piece struct {
		due  time.Time
		data string
	}
	pieces := make(chan piece, 4096)
	defer close(pieces)
	go func() {
		defer to.Close()
		for next := range pieces {
			for time.Sleep(time.Until(next.due)); p.deaf.Load(); {
				time.Sleep(10 * time.Millisecond)
			}
			_, _ = io.WriteString(to, next.data) // the other direction notices the end
		}
	}()
	for buffer := make([]byte, 32<<10); ; {
		n, err := from.Read(buffer)
		if err != nil {
			return
		}
		pieces <- piece{time.Now().Add(time.Duration(p.delay.Load())), string(buffer[:n])}
	}
}

// The leader is frozen or deaf in turn, at a round trip of 80 ms. Without -leader-faults all times are three times as long,
// so that the result does not depend on the speed of the machine.
//
//check:alone an election over slow links must end within the lease
func TestAnActiveOutlastsItsLeaderOnSlowLinks(t *testing.T) {
	t.Parallel()
	rounds, scale, timing := *leaderFaults, time.Duration(1), ""
	if rounds == 0 {
		rounds, scale, timing = 2, 3, "timing: {heartbeat: 300ms, election: 1500ms, lease: 3s, start_after: 3900ms}"
	}
	c := newCluster(t, layout{timing: timing})
	c.kill(names...)
	c.judge.begin()
	var delay atomic.Int64
	ports, addrs := map[string]*slowPort{}, map[string]string{}
	for _, name := range names {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		ports[name], addrs[name] = &slowPort{delay: &delay}, l.Addr().String()
		c.spec = strings.Replace(c.spec, c.addrs[name], addrs[name], 1)
		go ports[name].serve(l, c.addrs[name])
	}
	for _, name := range names {
		c.running[name] = c.spawn(memberConfig{
			Name: name, Bind: c.addrs[name], Advertise: addrs[name], Data: t.TempDir(),
		})
	}
	defer c.kill(names...) // before their directories go
	for round := range rounds {
		delay.Store(0) // the orders of these tests have short deadlines
		c.leads(false)
		delay.Store(int64(scale * 40 * time.Millisecond))
		time.Sleep(scale * 1500 * time.Millisecond) // until the leader has measured it
		leader, before := c.leader(), c.judge.holds()
		if round%2 == 0 {
			c.running[leader].Pause()
		}
		ports[leader].deaf.Store(round%2 == 1)
		time.Sleep(scale * 1600 * time.Millisecond)
		ports[leader].deaf.Store(false)
		c.running[leader].Signal(syscall.SIGCONT)
		c.await("led by another", func() string {
			if now := c.leader(); now == "" || now == leader {
				return "another leader than " + leader
			}
			return ""
		})
		c.settle("")
		if after := c.judge.holds(); after.At != before.At {
			t.Errorf("round %d: %s led, and %v became %v", round, leader, before, after)
		}
	}
}
