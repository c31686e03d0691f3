package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/gendac/gendac/actors/entity"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/examples/stage"
)

const patience = 40 * time.Second // for whatever should happen soon

// A story starts and stops workers, and watches the cluster from a front end in its own process.
type story struct {
	how     options
	dir     string // of the logs
	began   time.Time
	started int
	workers []worker // that run, the oldest first
	teller  *node.Node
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
		for _, w := range s.workers {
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
	if err := s.grow(3); err != nil {
		return err
	}
	if s.teller, err = start("teller", options{cluster: s.how.cluster, bind: "127.0.0.1:0", consul: s.how.consul, join: s.addrs()}, log); err != nil {
		return err
	}
	defer func() { _ = s.teller.Stop(context.Background(), node.Force()) }() // if the story goes wrong
	if err := s.settle(ctx, "three processes start"); err != nil {
		return err
	}
	l := &ledger{accounts: entity.In("accounts", s.teller.Active), balances: map[string]int64{}}
	loaded, unload := context.WithCancel(ctx)
	unloaded := make(chan struct{})
	go func() {
		defer close(unloaded)
		l.deposit(loaded)
	}()
	err = s.resize(ctx)
	unload()
	<-unloaded
	if err := errors.Join(err, l.audit()); err != nil {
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
	if err := s.grow(5); err != nil {
		return err
	}
	if err := s.settle(ctx, "five more start"); err != nil {
		return err
	}
	if err := s.shrink(ctx, 5); err != nil {
		return err
	}
	if err := s.settle(ctx, "the five oldest stop at once"); err != nil {
		return err
	}
	for _, old := range slices.Clone(s.workers) {
		if err := s.grow(1); err != nil {
			return err
		}
		if err := s.shrink(ctx, 1); err != nil {
			return err
		}
		if err := s.settle(ctx, old.name+" is replaced"); err != nil {
			return err
		}
	}
	return nil
}

// grow starts workers.
func (s *story) grow(n int) error {
	addrs, err := stage.FreePorts(n)
	if err != nil {
		return err
	}
	for _, addr := range addrs {
		s.started++
		w := worker{name: fmt.Sprintf("w%d", s.started), addr: addr}
		founds := s.started == 1 && s.how.consul == ""
		w.Process, err = stage.Spawn(w.name, filepath.Join(s.dir, w.name+".log"), nil,
			"-worker", w.name, "-bind", addr, "-cluster", s.how.cluster, "-consul", s.how.consul, "-join", s.addrs(), fmt.Sprint("-found=", founds))
		if err != nil {
			return err
		}
		s.workers = append(s.workers, w)
	}
	return nil
}

// addrs are where a new process finds the others without Consul, the youngest first.
func (s *story) addrs() string {
	if s.how.consul != "" {
		return ""
	}
	var addrs []string
	for _, w := range slices.Backward(s.workers) {
		addrs = append(addrs, w.addr)
	}
	return strings.Join(addrs, ",")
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

// shares says how many units run on each worker, and how many workers vote.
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
	settled = running == len(status.Groups) && len(status.Members) == len(s.workers)+1 && voters == min(len(s.workers), 5) && !status.Changing
	for _, w := range s.workers {
		text += fmt.Sprintf("%s has %d, ", w.name, units[w.name])
		settled = settled && units[w.name] >= running/len(s.workers)
	}
	return fmt.Sprintf("%sand %d vote", text, voters), settled
}

func (s *story) say(format string, args ...any) {
	fmt.Printf("%6.2f s  %s\n", time.Since(s.began).Seconds(), fmt.Sprintf(format, args...))
}
