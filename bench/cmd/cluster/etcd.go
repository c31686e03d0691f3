package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/gendac/gendac/bench/rig/porttest"
)

// etcd holds a lock for each unit as the concurrency package of its client does: one lease for each process, one key for each
// unit and process, and whoever has the oldest key of a unit is active. There is no rank, so a member that is back gets nothing.
type etcd struct {
	tuning    tuning
	release   string
	dir       string
	units     int
	members   int
	endpoints []string
	servers   []*exec.Cmd
}

func (e *etcd) name() string { return strings.TrimSpace("etcd "+e.release) + string(e.tuning) }

// prepare starts three servers, which keep their data on tmpfs where there is one.
func (e *etcd) prepare(ctx context.Context, s size) error {
	text, err := exec.CommandContext(ctx, "etcd", "--version").Output()
	if err != nil {
		return fmt.Errorf("%w; Debian has it: apt-get install -y etcd-server", err)
	}
	_, after, _ := strings.Cut(string(text), "etcd Version: ")
	e.release, _, _ = strings.Cut(after, "\n")
	e.units, e.members = s.units, s.members
	if e.dir, err = os.MkdirTemp("/dev/shm", "gendac-etcd-"); err != nil {
		e.dir = filepath.Join(s.dir, "etcd")
	}
	names := memberNames(3)
	var clients, peers, initial []string
	for _, name := range names {
		client, err := porttest.Addr()
		if err != nil {
			return err
		}
		peer, err := porttest.Addr()
		if err != nil {
			return err
		}
		clients, peers = append(clients, "http://"+client), append(peers, "http://"+peer)
		initial = append(initial, name+"=http://"+peer)
	}
	for i, name := range names {
		cmd := exec.Command("etcd", "--name", name, "--data-dir", filepath.Join(e.dir, name),
			"--listen-client-urls", clients[i], "--advertise-client-urls", clients[i],
			"--listen-peer-urls", peers[i], "--initial-advertise-peer-urls", peers[i],
			"--initial-cluster", strings.Join(initial, ","), "--log-level", "error")
		cmd.SysProcAttr = dieWithParent()
		if err := cmd.Start(); err != nil {
			return fmt.Errorf("etcd: %w", err)
		}
		e.servers = append(e.servers, cmd)
	}
	e.endpoints = clients
	return e.answers(ctx, s.patience)
}

// answers waits until the servers take writes.
func (e *etcd) answers(ctx context.Context, patience time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		err := postJSON(ctx, e.endpoints[0]+"/v3/kv/put", map[string]any{"key": []byte("ready"), "value": []byte("yes")}, nil)
		if err == nil {
			return nil
		}
		if wait(ctx, 50*time.Millisecond) != nil {
			return fmt.Errorf("etcd takes no writes: %w", err)
		}
	}
}

func (e *etcd) command(member int) (*exec.Cmd, error) {
	return selfAs("etcd", "-endpoint", e.endpoints[member%len(e.endpoints)], "-member", strconv.Itoa(member),
		"-members", strconv.Itoa(e.members), "-units", strconv.Itoa(e.units), fmt.Sprint("-defaults=", e.tuning == untuned))
}

func (e *etcd) beside() (all []*os.Process) {
	for _, cmd := range e.servers {
		all = append(all, cmd.Process)
	}
	return all
}

func (e *etcd) close() {
	for _, cmd := range e.servers {
		_ = cmd.Process.Kill() // fails only when it has ended
		_ = cmd.Wait()
	}
	if e.servers = nil; e.dir != "" {
		_ = os.RemoveAll(e.dir) // on tmpfs; whoever cleans that up finds its name
	}
}
