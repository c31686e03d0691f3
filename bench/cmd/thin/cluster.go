package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/bench/rig/porttest"
	"github.com/gendac/gendac/cluster/node"
)

const (
	servers  = 3
	patience = 2 * time.Minute
)

// A cluster is three servers and some thin members in processes of their own, and a thin front end in this one.
type cluster struct {
	options
	dir       string // of the logs
	processes map[string]*exec.Cmd
	driver    *node.Node
	cpuBefore time.Duration // of this process
}

// begin returns when all members are up, and all units run with equal shares.
func begin(hosts string, copies int, thinType string, thin int) (_ *cluster, err error) {
	c := &cluster{processes: map[string]*exec.Cmd{}, cpuBefore: cpuOf(os.Getpid())}
	c.options = options{Cluster: fmt.Sprintf("thin-%d", time.Now().UnixNano()), Hosts: hosts, Copies: copies, Entities: *row != "start", Consul: *agent}
	if c.dir, err = os.MkdirTemp("", "gendac-thin-"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			c.end()
		}
	}()
	for i := range servers + thin {
		openType := serverType
		if i >= servers {
			openType = thinType
		}
		if err := c.spawn(openType, nil); err != nil {
			return nil, err
		}
	}
	own := c.options
	own.Type, own.Name, own.Bind = frontType, "driver", "127.0.0.1:0"
	if c.driver, err = start(own, io.Discard); err != nil {
		return nil, err
	}
	for deadline := time.Now().Add(patience); !c.isSettled(); time.Sleep(250 * time.Millisecond) {
		if time.Now().After(deadline) {
			return nil, fmt.Errorf("not settled after %v: %q", patience, c.driver.Status().Alarms)
		}
	}
	return c, nil
}

func (c *cluster) spawn(openType string, stdout io.Writer) (err error) {
	o := c.options
	o.Type, o.Name = openType, openType+strconv.Itoa(len(c.processes))
	if o.Bind, err = porttest.Addr(); err != nil {
		return err
	}
	text, err := json.Marshal(o)
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	log, err := os.Create(filepath.Join(c.dir, o.Name))
	if err != nil {
		return err
	}
	defer log.Close()
	p := exec.Command(self, "-member", string(text))
	p.Stdout, p.Stderr = stdout, log
	if _, err := p.StdinPipe(); err != nil { // the child ends with this pipe
		return err
	}
	if err := p.Start(); err != nil {
		return err
	}
	c.processes[o.Name] = p
	if openType == serverType {
		c.Join = append(c.Join, o.Bind)
	}
	return nil
}

func (c *cluster) isSettled() bool {
	status, running, voters := c.driver.Status(), map[string]int{}, 0
	for _, g := range status.Groups {
		if g.Phase != "running" {
			return false
		}
		running[g.Active]++
	}
	var hosts []string
	for _, m := range status.Members {
		if m.State != "up" {
			return false
		}
		if m.Voter {
			voters++
		}
		if m.Type == c.Hosts {
			hosts = append(hosts, m.Name)
		}
	}
	for _, name := range hosts {
		if running[name] < c.Copies/len(hosts) {
			return false
		}
	}
	return voters == servers && len(status.Members) == len(c.processes)+1
}

// joinOne starts a thin worker, and returns what it says when it is ready.
func (c *cluster) joinOne() (said joined, err error) {
	from, to, err := os.Pipe()
	if err != nil {
		return said, err
	}
	defer from.Close()
	err = c.spawn(workerType, to)
	_ = to.Close() // the child has its own descriptor
	if err == nil {
		err = from.SetReadDeadline(time.Now().Add(patience))
	}
	if err == nil {
		err = json.NewDecoder(from).Decode(&said)
	}
	return said, err
}

// cpu is the processor time of a member so far; without a name, that of all, with the front end.
func (c *cluster) cpu(name string) time.Duration {
	if name != "" {
		return cpuOf(c.processes[name].Process.Pid)
	}
	sum := cpuOf(os.Getpid()) - c.cpuBefore
	for _, p := range c.processes {
		sum += cpuOf(p.Process.Pid)
	}
	return sum
}

// cpuOf reads the user and system time of a process, which Linux counts in hundredths of a second.
func cpuOf(pid int) (sum time.Duration) {
	const userField = 11 // after the name of the command
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	for _, field := range fields[min(userField, len(fields)):min(userField+2, len(fields))] {
		ticks, _ := strconv.Atoi(field)
		sum += time.Duration(ticks) * 10 * time.Millisecond
	}
	return sum
}

func (c *cluster) lostLeases() (n int) {
	for name := range c.processes {
		log, _ := os.ReadFile(filepath.Join(c.dir, name))
		n += bytes.Count(log, []byte(`msg="lease ended"`))
	}
	return n
}

func (c *cluster) end() {
	if c.driver != nil {
		_ = c.driver.Stop(context.Background(), node.Force())
	}
	for _, p := range c.processes {
		_ = p.Process.Kill() // it may have ended
		_ = p.Wait()
	}
	_ = os.RemoveAll(c.dir)
}
