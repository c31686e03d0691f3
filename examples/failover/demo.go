package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/gendac/gendac/cluster/node"
)

const (
	members  = 3
	patience = 2 * time.Minute
	runs     = "billing runs on"
	complete = "knows of three voters"
)

// sayWhenComplete runs in each member. From its line on, the cluster survives a kill.
func sayWhenComplete(ctx context.Context, n *node.Node) error {
	for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		voters := 0
		for _, m := range n.Status().Members {
			if m.Voter {
				voters++
			}
		}
		if voters == members {
			fmt.Println(n.Self().Name, complete)
			break
		}
	}
	return nil
}

// A line is what one member has printed.
type line struct {
	from *os.Process
	text string
}

// demonstrate runs the members in a temporary directory, which stays with their log if something fails.
func demonstrate() error {
	dir, err := os.MkdirTemp("", "gendac-failover-")
	if err != nil {
		return err
	}
	log, err := os.CreateTemp(dir, "*.log")
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()
	if err := runMembers(dir, log); err != nil {
		return fmt.Errorf("%w; the members' log is %s", err, log.Name())
	}
	return os.RemoveAll(dir)
}

func runMembers(dir string, log *os.File) error {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	ctx, killAll := context.WithTimeout(ctx, patience)
	defer killAll()
	fmt.Println("starting three members")
	lines := make(chan line)
	for range members {
		member := exec.CommandContext(ctx, os.Args[0], "--data", dir, "--admin", "127.0.0.1:0")
		member.Stderr = log
		out, err := member.StdoutPipe()
		if err == nil {
			err = member.Start()
		}
		if err != nil {
			return err
		}
		running.Go(func() {
			for printed := bufio.NewScanner(out); printed.Scan(); {
				select {
				case lines <- line{member.Process, printed.Text()}:
				case <-ctx.Done():
				}
			}
			_ = member.Wait() // every member is killed
		})
	}
	return failOver(ctx, lines)
}

// failOver kills the active member once the cluster is complete, and returns when another has taken over.
func failOver(ctx context.Context, lines <-chan line) error {
	var active *os.Process
	var killed time.Time
	for awaited := members; ; {
		var next line
		select {
		case next = <-lines:
		case <-ctx.Done():
			return fmt.Errorf("no failover was seen: %w", context.Cause(ctx))
		}
		fmt.Println("  " + next.text)
		switch {
		case strings.HasSuffix(next.text, complete):
			awaited--
		case !strings.HasPrefix(next.text, runs):
		case killed.IsZero():
			active = next.from
		case next.from != active:
			fmt.Printf("billing was back %d ms after the kill\n", time.Since(killed).Milliseconds())
			return nil
		}
		if awaited == 0 && active != nil && killed.IsZero() {
			fmt.Printf("kill -9 %d, which runs billing\n", active.Pid)
			killed = time.Now()
			if err := active.Kill(); err != nil {
				return err
			}
		}
	}
}
