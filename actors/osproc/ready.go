package osproc

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/gendac/gendac/actors/app"
)

const (
	askAgain    = 100 * time.Millisecond // between two questions whether a process is ready
	readyWithin = 2 * time.Second        // for the first answer; twice as long after each that was late
)

// ready returns when the process says that it is ready, or with what it said last. One with roles is not before its probe finds it running.
func (a *application) ready(ctx *app.Context, e entry) (found app.Found, err error) {
	if a.cfg.Ready != nil {
		within := readyWithin
		err = a.await(ctx, func() error {
			once, cancel := context.WithTimeout(ctx, within)
			defer cancel()
			err := a.cfg.ask(once, *a.cfg.Ready, e)
			if end, _ := once.Deadline(); !time.Now().Before(end) {
				within *= 2
			}
			return err
		})
		if err == nil {
			e.sockets.answered(a.cfg.Ready)
		}
	}
	if err == nil && a.cfg.hasRoles() && len(a.cfg.Probe) > 0 {
		err = a.await(ctx, func() (err error) {
			if found, err = a.running.probe(ctx); found == app.FoundStopped {
				return errors.New("the probe says role=stopped")
			}
			return err
		})
	}
	return found, err
}

func (a *application) await(ctx *app.Context, ask func() error) error {
	for {
		err := ask()
		if err == nil {
			return nil
		}
		select {
		case <-a.running.gone():
			return fmt.Errorf("osproc: %s has ended before it was ready", a.cfg.name())
		case <-ctx.Done():
			return fmt.Errorf("osproc: %s is not ready: %w", a.cfg.name(), err)
		case <-time.After(askAgain):
		}
	}
}

const (
	firstPause = 100 * time.Millisecond
	maxPause   = 2 * time.Second
	forgetful  = 10 * time.Second // since the latest start: the process ran well, or nobody has tried
)

// tries are the latest starts of one instance, whose values come and go.
type tries struct {
	mu    sync.Mutex
	epoch uint64
	at    time.Time
	again int // starts in a row under that epoch, without the first
}

// pause waits before a process is started that was started under the same epoch lately: not before the first time, and then longer each time.
func (t *tries) pause(ctx context.Context, epoch uint64) error {
	wait := t.next(time.Now(), epoch)
	if wait == 0 {
		return nil
	}
	select {
	case <-time.After(wait):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (t *tries) next(now time.Time, epoch uint64) (wait time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if epoch == t.epoch && now.Sub(t.at) < forgetful {
		if t.again++; t.again > 1 {
			wait = min(firstPause<<min(t.again-2, 10), maxPause)
		}
	} else {
		t.again = 0
	}
	t.epoch, t.at = epoch, now.Add(wait)
	return wait
}
