package stage

import (
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/gendac/gendac/examples/internal/observer"
)

const readBuffer = 4 << 20 // bytes; seconds of a busy machine

// A Court hears every act, with one judge for each unit.
type Court struct {
	zero   time.Time
	conn   *net.UDPConn
	heard  chan struct{} // closed when nothing is heard any more
	mu     sync.Mutex
	judges map[string]observer.Judge
	acts   int
}

func openCourt() (*Court, error) {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, err
	}
	_ = conn.SetReadBuffer(readBuffer) // the kernel may grant less
	c := &Court{zero: time.Now(), conn: conn, heard: make(chan struct{}), judges: map[string]observer.Judge{}}
	go c.listen()
	return c, nil
}

func (c *Court) close() {
	_ = c.conn.Close() // ends listen; nothing was written, so nothing can be lost
	<-c.heard
}

// Addr is where acts are sent to.
func (c *Court) Addr() string { return c.conn.LocalAddr().String() }

func (c *Court) listen() {
	defer close(c.heard)
	buf := make([]byte, 2048)
	for {
		n, err := c.conn.Read(buf)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		at := time.Now()
		if act, bad := observer.Decode(buf[:n]); err == nil && bad == nil {
			c.hear(at, act)
		}
	}
}

func (c *Court) hear(at time.Time, act observer.Act) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.judges[act.Unit], _ = observer.Step(c.judges[act.Unit], observer.Micros(at.Sub(c.zero).Microseconds()), act)
	c.acts++
}

// An Acting is who acts for a unit, as far as was heard.
type Acting struct {
	Member, Start string        // Start is why it began: normal, failover(m1), takeover(m1)
	Since         time.Time     // of its first act
	Outage        time.Duration // from the last act of the one before to its first
}

// Acting returns who acted last for each unit.
func (c *Court) Acting() map[string]Acting {
	c.mu.Lock()
	defer c.mu.Unlock()
	acting := map[string]Acting{}
	for unit, j := range c.judges {
		last := j.Spells[len(j.Spells)-1]
		acting[unit] = Acting{last.Member, last.Start, c.zero.Add(micros(last.First)), micros(last.Outage)}
	}
	return acting
}

func micros(m observer.Micros) time.Duration { return time.Duration(m) * time.Microsecond }

func (c *Court) heardActs() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.acts
}

// verdict is an error if two members acted for one unit: in one epoch, or one after its successor had begun.
func (c *Court) verdict() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for unit, j := range c.judges {
		if j.Fenced+j.Overlaps > 0 {
			return fmt.Errorf("two members acted for %s: %d acts in one epoch, %d after the next had begun", unit, j.Overlaps, j.Fenced)
		}
	}
	return nil
}
