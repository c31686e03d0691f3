package stage

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"strings"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/spec"
	"github.com/gendac/gendac/examples/internal/observer"
)

// runMember is one member's process. It ends when ctx or stdin does: the story is over then.
func runMember(ctx context.Context, args []string, stdin io.Reader) error {
	if len(args) != 4 {
		return fmt.Errorf("member: want NAME SPEC JUDGE EVERY, got %q", args)
	}
	what, err := spec.Load(args[1])
	if err != nil {
		return err
	}
	every, err := time.ParseDuration(args[3])
	if err != nil {
		return err
	}
	conn, err := net.Dial("udp", args[2])
	if err != nil {
		return err
	}
	apps := app.Registry{}
	for name := range what.Applications {
		apps[name] = func() app.App { return &worker{judge: conn, every: every} }
	}
	n, err := node.Start(node.Config{
		Name: args[0], Spec: what, Apps: apps, InMemory: true, Logger: slog.New(slog.NewTextHandler(os.Stderr, nil)),
	})
	if err != nil {
		return err
	}
	over := make(chan struct{})
	go func() {
		defer close(over)
		_, _ = io.Copy(io.Discard, stdin)
	}()
	select {
	case <-ctx.Done():
	case <-over:
	case <-n.Done():
		return n.Err()
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	return n.Stop(ctx, node.Force())
}

// A worker tells the judge that it is active, again and again, as long as it is.
type worker struct {
	app.Defaults
	judge net.Conn
	every time.Duration
}

// Start begins to act. A standby waits.
func (w *worker) Start(ctx *app.Context, s app.Start) error {
	if s.Role == app.Active {
		ctx.Go(func() error { return w.act(ctx, s) })
	}
	return nil
}

func (w *worker) act(ctx *app.Context, s app.Start) error {
	unit := ctx.Instance()[:strings.LastIndexByte(ctx.Instance(), '/')]
	tick := time.NewTicker(w.every)
	defer tick.Stop()
	for n := uint64(1); ; n++ {
		until := ctx.ActiveUntil()
		if ctx.Active() { // asked right before every act
			act := observer.Act{Unit: unit, Member: ctx.Member(), PID: os.Getpid(), Epoch: s.Epoch, Start: s.String(), N: n}
			act.Left = time.Until(until).Microseconds()
			_ = json.NewEncoder(w.judge).Encode(act) // the judge takes silence for what it is
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil
		}
	}
}
