package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/bench/internal/piped"
	"github.com/gendac/gendac/bench/rig/porttest"
)

var names = []string{"a1", "b1", "c1"}

const within = 20 * time.Second // for a cluster to have a leader

// A cluster is the three members as processes of this very binary.
type cluster struct {
	dir     string
	durable bool
	members map[string]*piped.Member
}

func startCluster(ctx context.Context, dir string, durable bool) (*cluster, error) {
	c := &cluster{dir: dir, durable: durable, members: map[string]*piped.Member{}}
	addrs, err := freePorts(len(names))
	if err != nil {
		return nil, err
	}
	var text strings.Builder
	text.WriteString("cluster: figures\nmembers:\n")
	for i, name := range names {
		fmt.Fprintf(&text, "  %s: {addr: %q}\n", name, addrs[i])
	}
	if err := os.WriteFile(c.spec(), []byte(text.String()), 0o600); err != nil {
		return nil, err
	}
	for _, name := range names {
		if err := c.start(name); err != nil {
			c.stop()
			return nil, err
		}
	}
	if _, err := c.leader(ctx); err != nil {
		c.stop()
		return nil, err
	}
	return c, nil
}

func (c *cluster) spec() string { return filepath.Join(c.dir, "cluster.yaml") }

// kept says where the members keep what they have.
func (c *cluster) kept() string {
	if c.durable {
		return "on disk"
	}
	return "in memory"
}

func (c *cluster) start(name string) error {
	args := []string{"member", "-name", name, "-spec", c.spec()}
	if c.durable {
		args = append(args, "-data", filepath.Join(c.dir, name))
	}
	m, err := piped.Self(args...)
	if err != nil {
		return err
	}
	c.members[name] = m
	return nil
}

// ask gives one member an order and waits for its answer.
func (c *cluster) ask(name string, o order) (result, error) {
	if err := c.tell(name, o); err != nil {
		return result{}, err
	}
	return c.hear(name)
}

func (c *cluster) tell(name string, o order) error {
	if err := c.members[name].Tell(o); err != nil {
		return fmt.Errorf("member %s: %w", name, err)
	}
	return nil
}

func (c *cluster) hear(name string) (result, error) {
	r := result{}
	if err := c.members[name].Hear(&r); err != nil {
		return r, fmt.Errorf("member %s: %w", name, err)
	}
	if err := r.problem(); err != nil {
		return r, fmt.Errorf("member %s: %w", name, err)
	}
	return r, nil
}

// leader waits until all members that run name the same one.
func (c *cluster) leader(ctx context.Context) (string, error) {
	deadline := time.Now().Add(within)
	for time.Now().Before(deadline) && ctx.Err() == nil {
		seen := map[string]int{}
		for name := range c.members {
			r, err := c.ask(name, order{Do: "role"})
			if err != nil {
				return "", err
			}
			seen[r.Leader]++
		}
		for name, voices := range seen {
			if name != "" && voices == len(c.members) {
				return name, nil
			}
		}
		time.Sleep(20 * time.Millisecond)
	}
	return "", errors.Join(fmt.Errorf("no leader within %v", within), ctx.Err())
}

// follower is a member that does not lead.
func (c *cluster) follower(leader string) string {
	for _, name := range names {
		if name != leader && c.members[name] != nil {
			return name
		}
	}
	return ""
}

func (c *cluster) kill(name string) time.Time {
	at := time.Now()
	c.members[name].Kill()
	delete(c.members, name)
	return at
}

func (c *cluster) signal(name string, sig syscall.Signal) (time.Time, error) {
	at := time.Now()
	return at, c.members[name].Process.Signal(sig)
}

func (c *cluster) stop() {
	for name := range c.members {
		c.kill(name)
	}
}

// freePorts picks addresses on loopback that a killed member finds free again.
func freePorts(n int) (addrs []string, err error) {
	ports, err := porttest.Free(n)
	for _, port := range ports {
		addrs = append(addrs, fmt.Sprint("127.0.0.1:", port))
	}
	return addrs, err
}
