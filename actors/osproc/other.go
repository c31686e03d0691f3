//go:build !linux

package osproc

import (
	"context"
	"io"
	"log/slog"
	"os"
	"time"

	"github.com/gendac/gendac/actors/app"
	"github.com/gendac/gendac/actors/plumbing/procguard"
)

type child struct{}

func launch(*app.Context, Config, procguard.Settings, *configFile, []string) (*child, error) {
	return nil, ErrUnsupported
}

func (Config) run(context.Context, []string, procguard.Settings, []string) error {
	return ErrUnsupported
}

func (*child) reload(string, func() error) error { return ErrUnsupported }

func (*child) signs() *procguard.Signs { return &procguard.Signs{} }

func (*child) guardPID() int { return 0 }

func (*child) gone() <-chan struct{} { return nil }

func (*child) stop(time.Duration) error { return ErrUnsupported }

func (Config) runTo(context.Context, []string, procguard.Settings, []string, io.Writer) error {
	return ErrUnsupported
}

func (Config) visit(string) (*os.Process, bool) { return nil, false }

func adopt(context.Context, *app.Context, Config, procguard.Settings, []string) (*child, procguard.Legacy, error) {
	return nil, procguard.Legacy{}, nil
}

func (*child) send(procguard.Request) func(context.Context) (string, error) {
	return func(context.Context) (string, error) { return "", ErrUnsupported }
}

func (*child) enter(*app.Context, []string) error                    { return ErrUnsupported }
func (*child) promote(context.Context, *app.Context, []string) error { return ErrUnsupported }
func (*child) demote(bool) error                                     { return ErrUnsupported }
func (*child) open(procguard.Verb, procguard.Doorway) error          { return ErrUnsupported }
func (*child) resume(*app.Context) error                             { return ErrUnsupported }
func (*child) explain(err error) error                               { return err }
func (*child) mayBeActive() bool                                     { return false }
func (*child) lapses() <-chan struct{}                               { return nil }
func (*child) part(*slog.Logger)                                     {}
func (*child) settle()                                               {}
func (*child) kill()                                                 {}

func (Config) canHold(bool) error { return ErrUnsupported }
