package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/gendac/gendac/behaviours/plumbing/shape"
	"github.com/gendac/gendac/cluster/model"
	"github.com/gendac/gendac/cluster/node"
	"github.com/gendac/gendac/cluster/roles"
	"github.com/gendac/gendac/cluster/spec"
)

const (
	returnWithin  = 10 * time.Second // for Program.Run, once its context has ended
	askEvery      = 250 * time.Millisecond
	unitsWithin   = 5 * time.Second
	complainEvery = 10 * time.Second
)

// serve returns when the member is to stop or has ended, and the program's own function has returned. The error is that function's.
func (f nodeFlags) serve(ctx context.Context, n *node.Node, log *slog.Logger, stderr io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-n.Done():
			cancel()
		case <-ctx.Done():
		}
	}()
	if f.program != nil {
		go f.sayReady(ctx, n, log, stderr)
	}
	if f.shared != "" && len(f.program.Shown) > 0 {
		go sayRoles(n.WatchRoles(), f.program.Shown, log.With(slog.String("member", f.name)))
	}
	var err error
	if f.program != nil && f.program.Run != nil {
		err = runUntil(ctx, func() error { return f.program.Run(ctx, n) })
	}
	if err == nil {
		<-ctx.Done()
	}
	return err
}

// runUntil returns what run does, but waits only returnWithin after the end of ctx. That end is no failure of run.
func runUntil(ctx context.Context, run func() error) error {
	returned := make(chan error, 1)
	go func() { returned <- run() }()
	var err error
	select {
	case err = <-returned:
	case <-ctx.Done():
		select {
		case err = <-returned:
		case <-time.After(returnWithin):
			return fmt.Errorf("the function Run has not returned within %v after the end of its context", returnWithin)
		}
	}
	if ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}

// greeter is the log for sayReady. A member for development logs only warnings by default, and still says where it is.
func (f nodeFlags) greeter(log *slog.Logger, stderr io.Writer) *slog.Logger {
	if f.shared == "" || f.logLevel != "warn" {
		return log
	}
	f.logLevel = "info"
	log, _ = f.logger(stderr) // the format has been checked
	return log
}

// sayReady logs where the member can be called once it is in service, and until then what it waits for.
func (f nodeFlags) sayReady(ctx context.Context, n *node.Node, log *slog.Logger, stderr io.Writer) {
	if f.shared != "" {
		log.Info("starting, for development on this machine; for production give --discovery consul",
			slog.String("member", f.name), slog.String("directory", n.DataDir()))
	}
	complainAt, hasToldOfTypes := time.Now().Add(complainEvery), false
	for err := n.Ready(ctx); err != nil; err = n.Ready(ctx) {
		switch {
		case ctx.Err() != nil || hasToldOfTypes:
		case errors.Is(err, shape.ErrChanged):
			f.sayChanged(log, err)
			hasToldOfTypes = true
		case time.Now().After(complainAt):
			f.sayNotReady(log, err, n.Status().Leader != "")
			complainAt = time.Now().Add(complainEvery)
		}
		select {
		case <-time.After(askEvery):
		case <-ctx.Done():
			return
		}
	}
	if stored := n.Specification().Spec.Declared(); f.shared != "" && f.mayReplace != nil {
		isMissing := func(g spec.Group) bool {
			_, has := stored.Group(g.Name)
			return !has
		}
		if err := f.mayReplace(stored); err != nil && slices.ContainsFunc(f.loaded.Groups, isMissing) {
			f.sayChanged(log, err)
			return
		}
	}
	if isServer := f.shared != "" && !f.loaded.MemberTypes[f.open.openType].Thin; isServer {
		awaitUnits(ctx, n)
	}
	attrs := []any{slog.String("member", f.name), slog.String("admin", n.Admin())}
	if strings.HasPrefix(n.Admin(), loopback+":") {
		attrs = append(attrs, slog.String("page", "http://"+n.Admin()))
	}
	log.Info("ready", attrs...)
	isAtTerminal := f.shared != "" && f.logFormat == "text" && strings.HasPrefix(n.Admin(), loopback+":")
	if call := f.program.FirstCall(n.Admin()); isAtTerminal && call != "" {
		fmt.Fprintln(stderr, "try:", call) // the log would escape its quotes
	}
}

// sayNotReady logs what the member waits for. A leader shows that a majority runs, and then neither further processes nor a fresh start help.
func (f nodeFlags) sayNotReady(log *slog.Logger, reason error, hasLeader bool) {
	if hasLeader {
		log.Warn("not ready", slog.String("member", f.name), slog.Any("reason", reason))
		return
	}
	var advice slog.Attr
	if f.shared != "" {
		advice = slog.String("do", "start the program again in further terminals; or, to start afresh, stop it and remove "+string(f.shared))
	}
	log.Warn("not ready; a majority of the servers must run", slog.String("member", f.name), slog.Any("reason", reason), advice)
}

// sayChanged logs that the program does not fit the stored state. Only in development may that simply be removed.
func (f nodeFlags) sayChanged(log *slog.Logger, how error) {
	var advice slog.Attr
	if f.shared != "" {
		advice = slog.String("do", "undo the change; or, to start afresh, stop the program and remove "+string(f.shared))
	}
	log.Error("the program has changed, and cannot serve with the stored state", slog.String("member", f.name), slog.Any("reason", how), advice)
}

// sayRoles logs each change of the member's roles in some groups, so that a failover shows in a developer's terminal.
func sayRoles(w *roles.Watch, groups []string, log *slog.Logger) {
	defer w.Close()
	for range w.Changed() {
		for _, s := range w.Take() {
			if slices.Contains(groups, s.Unit.Group) {
				log.Info("role changed", slog.String("to", s.String()))
			}
		}
	}
}

// awaitUnits gives the units of a cluster that has just begun some time to start, since calls over HTTP do not wait for that.
func awaitUnits(ctx context.Context, n *node.Node) {
	ctx, cancel := context.WithTimeout(ctx, unitsWithin)
	defer cancel()
	_ = n.Control().AwaitActive(ctx, model.Unit{}) // the member serves all the same, and has alarms for units that cannot run
}
