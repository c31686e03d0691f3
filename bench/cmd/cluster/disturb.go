package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/gendac/gendac/gdict"
)

const (
	freezeFor   = 1600 * time.Millisecond
	stallFor    = 8 * time.Second
	burstWrites = 20
	burstBytes  = 900_000
)

// disturb does a fault of a fixed length to the leader. Its own units may move. Those of the other members should not notice.
func (r *run) disturb(ctx context.Context, cause string, leader int) error {
	if leader < 0 {
		return errors.New("nobody leads")
	}
	length, begin, end := r.disturbance(cause, leader)
	if err := r.strike(leader, cause, begin); err != nil {
		return err
	}
	if err := wait(ctx, length); err != nil {
		return err
	}
	seen, err := r.ask(ctx, r.replica(leader), wordLook)
	if err != nil {
		return err
	}
	r.say("%s, member %d: after %v the leader is member %d", cause, leader+1, length, seen.unit)
	p := r.running[leader]
	r.mu.Lock()
	r.activity.processes[p.number].lost = false
	r.mu.Unlock()
	if err := end(p); err != nil {
		return err
	}
	err = r.inPlace(ctx)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.activity.survived(p.number)
	return err
}

func (r *run) disturbance(cause string, member int) (length time.Duration, begin, end func(*process) error) {
	switch cause {
	case causeFreeze:
		return freezeFor, func(p *process) error { return p.cmd.Process.Signal(syscall.SIGSTOP) },
			func(p *process) error { return p.cmd.Process.Signal(syscall.SIGCONT) }
	case causeInbound:
		g := r.system.(*gendac)
		return silentFor, func(*process) error { return g.wires.Inbound(g.names[member]) }, func(*process) error { return g.wires.Heal() }
	default:
		return stallFor, telling(wordStall), telling(wordUnstall)
	}
}

func telling(word string) func(*process) error {
	return func(p *process) error {
		_, err := fmt.Fprintln(p.stdin, word)
		return err
	}
}

// burst has one member after the other write large values. That is no fault, so it excuses no outage.
func (r *run) burst(ctx context.Context) error {
	member, began := r.next(), clock()
	answer, err := r.ask(ctx, member, wordBurst)
	if err != nil {
		return err
	}
	r.say("%s, member %d: %d of %d writes succeeded in %.0f ms", causeBurst, member+1, answer.value, burstWrites, milliseconds(clock()-began))
	return r.inPlace(ctx)
}

// writeAtOnce stores values of a size concurrently, and returns how many writes succeeded.
func writeAtOnce(ctx context.Context, dict *gdict.Dict, writes, bytes int) uint64 {
	ctx, cancel := context.WithTimeout(ctx, answerWithin-time.Second)
	defer cancel()
	var succeeded atomic.Uint64
	var writers sync.WaitGroup
	for i := range writes {
		writers.Go(func() {
			if _, err := dict.Store(ctx, fmt.Sprint("bench/", i), make([]byte, bytes)); err != nil {
				slog.Warn("write failed", slog.Any("err", err))
				return
			}
			succeeded.Add(1)
		})
	}
	writers.Wait()
	return succeeded.Load()
}
