package ocf

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/gendac/gendac/cluster/spec"
)

// A state is the directory that the driver's processes of one resource share. It does not outlive a boot.
type state string

// A lock is a file there. Agents expect one action at a time, but a stop cannot wait for a monitor that hangs. So changes exclude each
// other, monitors exclude each other, and a monitor gives way to a change.
type lock string

const (
	changing   lock = "change"  // has a new text for each change
	observing  lock = "monitor" // has the latest observation
	inspecting lock = "preflight"
	holding    lock = "hold" // for as long as an instance has the resource
)

// startedIn is the file with the epoch of the latest start.
const startedIn = "epoch"

const poll = 10 * time.Millisecond

func (s state) path(name string) string { return filepath.Join(string(s), name) }

func (s state) read(name string) string {
	text, _ := os.ReadFile(s.path(name)) // a missing file is an empty one
	return string(text)
}

func (s state) score() string { return s.read("score") }

func (s state) setScore(score string) error {
	next := s.path(fmt.Sprint("score.", os.Getpid()))
	if err := os.WriteFile(next, []byte(score), 0o600); err != nil {
		return err
	}
	return os.Rename(next, s.path("score"))
}

// take returns the locked file. Closing it releases the lock.
func (s state) take(ctx context.Context, l lock) (*os.File, error) {
	file, err := os.OpenFile(s.path(string(l)), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	for !tryLock(file) {
		select {
		case <-ctx.Done():
			file.Close()
			return nil, errors.New("another action of the agent has not ended")
		case <-time.After(poll):
		}
	}
	return file, nil
}

// change runs actions that change the resource.
func (r *resource) change(timeout spec.Duration, actions func(context.Context) error) error {
	ctx, cancel := within(timeout)
	defer cancel()
	file, err := r.state.take(ctx, changing)
	if err != nil {
		return err
	}
	defer file.Close()
	_, _ = file.WriteString(rand.Text()) // a full disk must not prevent a stop
	return actions(ctx)
}

// An observation is the result of a monitor action.
type observation struct {
	ID       string
	Change   string // the latest before it
	Interval time.Duration
	Result   result
}

// observe monitors the resource between two changes. If it has to wait for another monitor it takes that one's result, or two slow ones
// would exceed the timeout. A bad result of a probe is not taken: agents answer these less exactly.
func (r *resource) observe(timeout spec.Duration, interval time.Duration) (result, error) {
	ctx, cancel := within(timeout)
	defer cancel()
	before := r.state.read(string(observing))
	file, err := r.state.take(ctx, observing)
	if err != nil {
		return result{}, err
	}
	defer file.Close()
	for {
		idle, err := r.state.take(ctx, changing)
		if err != nil {
			return result{}, err
		}
		change := r.state.read(string(changing))
		idle.Close()

		var o observation
		if text := r.state.read(string(observing)); text != before && json.Unmarshal([]byte(text), &o) == nil && o.Change == change &&
			(o.Interval == interval || o.Result.Code.unpromoted() || o.Result.Code.promoted()) {
			return o.Result, nil
		}
		unchanged, stop := r.state.while(ctx, change)
		found, err := r.monitor(unchanged, observing, interval)
		if stop(); r.state.read(string(changing)) != change {
			continue
		}
		if text, bad := json.Marshal(observation{rand.Text(), change, interval, found}); err == nil && bad == nil {
			_ = os.WriteFile(file.Name(), text, 0o600) // or the next one asks again
		}
		return found, err
	}
}

// while returns a context that ends when another change begins.
func (s state) while(ctx context.Context, change string) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		for ctx.Err() == nil && s.read(string(changing)) == change {
			time.Sleep(poll)
		}
	}()
	return ctx, cancel
}
