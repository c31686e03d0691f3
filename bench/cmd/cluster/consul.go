package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"

	"github.com/gendac/gendac/bench/rig/consultest"
)

// consul holds a lock for each unit: a key that a session has acquired. It is one server that keeps all in memory, so no write
// waits for a disk or for another server. There is no rank, so a member that is back gets nothing.
type consul struct {
	tuning  tuning
	release string
	agent   *consultest.Agent
	size
}

func (c *consul) name() string { return strings.TrimSpace("Consul "+c.release) + string(c.tuning) }

func (c *consul) prepare(ctx context.Context, s size) error {
	binary, err := consultest.Find()
	if err != nil {
		return err
	}
	text, err := exec.CommandContext(ctx, binary, "version").Output()
	if err != nil {
		return fmt.Errorf("consul: %w", err)
	}
	_, after, _ := strings.Cut(string(text), "Consul v")
	c.release, _, _ = strings.Cut(after, "\n")
	c.size = s
	c.agent, err = consultest.Launch(binary)
	return err
}

func (c *consul) command(member int) (*exec.Cmd, error) {
	return selfAs("consul", "-agent", c.agent.Addr(), "-member", strconv.Itoa(member), "-members", strconv.Itoa(c.members), "-units", strconv.Itoa(c.units),
		fmt.Sprint("-defaults=", c.tuning == untuned))
}

func (c *consul) beside() []*os.Process { return []*os.Process{c.agent.Process()} }

func (c *consul) close() {
	if c.agent != nil {
		c.agent.Stop()
	}
}
