package main

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/admin"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/examples/internal/stage"
)

const (
	patience  = 40 * time.Second // for whatever should happen soon
	servers   = 3
	processes = servers + 12 // that the story starts
	founder   = "s1"         // the server that is told to found the cluster
)

//go:embed cluster.yaml
var specification string

// options are the flags of the story.
type options struct {
	cluster string
	consul  string // if it is empty, processes join the servers by their addresses
}

// A story starts and stops workers, and watches the cluster from a front end in its own process.
type story struct {
	how     options
	dir     string // of the logs and the specification
	began   time.Time
	started int
	ports   []string // free addresses
	servers []worker
	workers []worker // that run, the oldest first
	teller  *node.Node

	serverAddrs  []string // where a process finds the servers without Consul
	founderAdmin string   // the address of the founder's admin API
}

type worker struct {
	*stage.Process
	name, addr string
}

// tell leaves the logs behind if the story goes wrong.
func tell(ctx context.Context, how options) error {
	dir, err := os.MkdirTemp("", "gendac-elastic-")
	if err != nil {
		return err
	}
	s := &story{how: how, dir: dir, began: time.Now()}
	defer func() {
		for _, w := range slices.Concat(s.workers, s.servers) {
			w.Kill()
		}
	}()
	if err := s.play(ctx); err != nil {
		return fmt.Errorf("%w (logs are in %s)", err, dir)
	}
	return os.RemoveAll(dir)
}

func (s *story) play(ctx context.Context) error {
	log, err := os.Create(filepath.Join(s.dir, "teller.log"))
	if err != nil {
		return err
	}
	defer log.Close()
	text := strings.Replace(specification, "cluster: bank", fmt.Sprintf("cluster: %q", s.how.cluster), 1)
	if err := os.WriteFile(s.file(), []byte(text), 0o600); err != nil {
		return err
	}
	if s.ports, err = stage.FreePorts(processes + 1); err != nil {
		return err
	}
	s.serverAddrs, s.founderAdmin = s.ports[:servers], s.ports[processes]
	for i := range servers {
		if err := s.spawn(&s.servers, "server", fmt.Sprintf("s%d", i+1)); err != nil {
			return err
		}
	}
	if s.how.consul == "" {
		if err := s.bootstrap(ctx); err != nil {
			return err
		}
	}
	if s.teller, err = s.startTeller(log); err != nil {
		return err
	}
	defer func() { _ = s.teller.Stop(context.Background(), node.Force()) }() // if the story goes wrong
	if err := s.settle(ctx, "three servers start"); err != nil {
		return err
	}
	if err := s.change(ctx, 3, 0, "three workers start"); err != nil {
		return err
	}
	l := &ledger{accounts: entity.In(accounts.Group(), s.teller.Active), balances: map[string]int64{}}
	loaded, unload := context.WithCancel(ctx)
	unloaded := make(chan struct{})
	go func() {
		defer close(unloaded)
		l.deposit(loaded)
	}()
	err = s.resize(ctx)
	unload()
	<-unloaded
	if err != nil {
		return err
	}
	if err := s.change(ctx, 0, len(s.workers), "all workers stop"); err != nil {
		return err
	}
	if err := s.change(ctx, 1, 0, "one starts for the audit"); err != nil {
		return err
	}
	if err := l.audit(); err != nil {
		return err
	}
	s.say("%d deposits, none failed and none is lost; the slowest took %v", l.deposits, l.slowest.Round(time.Millisecond))
	if err := s.teller.Stop(ctx); err != nil {
		return err
	}
	return s.shrink(ctx, len(s.workers))
}

// resize is what happens under load.
func (s *story) resize(ctx context.Context) error {
	if err := s.change(ctx, 5, 0, "five more start"); err != nil {
		return err
	}
	if err := s.change(ctx, 0, 5, "the five oldest stop at once"); err != nil {
		return err
	}
	for _, old := range slices.Clone(s.workers) {
		if err := s.change(ctx, 1, 1, old.name+" is replaced"); err != nil {
			return err
		}
	}
	return nil
}

// change starts some workers, stops the oldest, and waits until the cluster has settled.
func (s *story) change(ctx context.Context, more, fewer int, what string) error {
	for range more {
		s.started++
		if err := s.spawn(&s.workers, "worker", fmt.Sprintf("w%d", s.started)); err != nil {
			return err
		}
	}
	if err := s.shrink(ctx, fewer); err != nil {
		return err
	}
	return s.settle(ctx, what)
}

// spawn starts a process, and adds it to a list.
func (s *story) spawn(to *[]worker, openType, name string) (err error) {
	w := worker{name: name, addr: s.ports[0]}
	s.ports = s.ports[1:]
	args := []string{"member", "-f", s.file(), "--type", openType, "--name", name, "--bind", w.addr, "--memory"}
	if name == founder {
		args = append(args, "--admin", s.founderAdmin)
	} else {
		args = append(args, "--admin", "")
	}
	if s.how.consul != "" {
		args = append(args, "--discovery", "consul", "--consul", s.how.consul)
	} else {
		args = append(args, "--join", strings.Join(s.serverAddrs, ","))
	}
	w.Process, err = stage.Spawn(name, filepath.Join(s.dir, name+".log"), nil, args...)
	if err == nil {
		*to = append(*to, w)
	}
	return err
}

// file is the specification of all processes.
func (s *story) file() string { return filepath.Join(s.dir, "cluster.yaml") }

// bootstrap does what an operator does with "gendac bootstrap", once in the life of a cluster without Consul. No process has a flag that
// lets it found a cluster, so none can found a second one after a restart. The order is refused until all servers answer.
func (s *story) bootstrap(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		_, err := admin.Client{Addr: s.founderAdmin}.Bootstrap(ctx)
		if err == nil {
			return nil
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			return fmt.Errorf("bootstrap of %s: %w", founder, err)
		}
	}
}

// shrink stops the oldest workers at once, and waits for their end.
func (s *story) shrink(ctx context.Context, n int) (err error) {
	for _, w := range s.workers[:n] {
		err = errors.Join(err, w.Signal(syscall.SIGTERM))
	}
	for _, w := range s.workers[:n] {
		if ended := w.Wait(ctx, patience); ended != nil {
			return fmt.Errorf("%s: %w", w.name, ended)
		}
	}
	s.workers = s.workers[n:]
	return err
}

// settle waits until the cluster has just the processes that run, and these have equal shares of the units.
func (s *story) settle(ctx context.Context, what string) error {
	for deadline := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		shares, settled := s.shares()
		switch {
		case settled:
			s.say("%s: %s", what, shares)
			return nil
		case ctx.Err() != nil:
			return ctx.Err()
		case time.Now().After(deadline):
			return fmt.Errorf("%v after %s: %s; %q", patience, what, shares, s.teller.Status().Alarms)
		}
	}
}

// shares says how many units run on each worker, and how many members vote.
func (s *story) shares() (text string, settled bool) {
	status, units, running, voters := s.teller.Status(), map[string]int{}, 0, 0
	for _, g := range status.Groups {
		if g.Phase == "running" {
			units[g.Active]++
			running++
		}
	}
	for _, m := range status.Members {
		if m.Voter {
			voters++
		}
	}
	complete := len(status.Members) == servers+len(s.workers)+1 && voters == servers && !status.Changing
	if len(s.workers) == 0 {
		return fmt.Sprintf("no worker runs, and %d vote", voters), complete && running == 0
	}
	settled = complete && running == len(status.Groups)
	for _, w := range s.workers {
		text += fmt.Sprintf("%s has %d, ", w.name, units[w.name])
		settled = settled && units[w.name] >= running/len(s.workers)
	}
	return fmt.Sprintf("%sand %d vote", text, voters), settled
}

func (s *story) say(format string, args ...any) {
	fmt.Printf("%6.2f s  %s\n", time.Since(s.began).Seconds(), fmt.Sprintf(format, args...))
}
